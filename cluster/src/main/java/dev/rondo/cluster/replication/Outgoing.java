package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;

/** The record of a coordinated write, on its way to other nodes. */
public interface Outgoing {
  WriteRecord record();

  /** As in {@link dev.rondo.cluster.transport.Message.Write}. */
  long leaseNumber();

  /** Of the ring from which its replicas were taken. */
  long epoch();

  long deadlineNanos();

  /** Receives one result each time that the record was sent. */
  void answered(NodeId node, Written result);
}
