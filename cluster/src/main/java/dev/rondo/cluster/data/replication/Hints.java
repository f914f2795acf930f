package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * Stores the writes that a node is missing until they are delivered (Dynamo paper, section 4.6).
 * Hints are on the disk and limited in number: beyond the limit a hint is dropped and counted, and
 * anti-entropy has to repair the replica. Thread-safe; never blocks.
 */
public interface Hints {
  /**
   * Records that a node is missing a write.
   *
   * @param row the entry as {@link dev.rondo.storage.entry.EntryCodec} writes it, if this node is
   *     not a replica of the key; null when this node's own row can be sent
   * @return false if the hint was dropped
   */
  boolean add(NodeId target, Key key, byte @Nullable [] row);
}
