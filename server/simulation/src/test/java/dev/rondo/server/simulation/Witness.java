package dev.rondo.server.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/** Sees what the nodes do for one connection, beyond what its client is told. */
interface Witness {
  /** Sees nothing. */
  Witness NONE = new Witness() {};

  /** A node has read a key for it; null if the key is absent. */
  default void read(NodeId node, @Nullable Entry entry) {}

  /** Its update is applied to a row, which is written right after if it changes. */
  default void applying(Change.Effect effect) {}
}
