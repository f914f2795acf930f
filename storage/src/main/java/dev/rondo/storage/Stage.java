package dev.rondo.storage;

/** Where a request spends its time. Nodes send these in this order. */
public enum Stage {
  /** Behind other requests: of its event loop, its connection, or its keys. */
  QUEUE,
  /** On the way to another node and back, including attempts without a reply. */
  FORWARDING,
  /** Waiting until its node may coordinate the slot. */
  LEASE,
  /** Waiting for other replicas, or for the leaseholders of a transaction. */
  REPLICAS,
  /** Waiting for a read from the disk, or for a commit. */
  DISK,
  /** Running. */
  EXECUTION
}
