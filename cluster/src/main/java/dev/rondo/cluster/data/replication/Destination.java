package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.WriteMessages;
import org.jspecify.annotations.Nullable;

/**
 * Where a write goes.
 *
 * @param hintFor the replica for which the node keeps the write as a hint; null when it is a
 *     replica itself
 * @param lease as in {@link dev.rondo.cluster.network.transport.WriteMessages.Write}
 */
public record Destination(NodeId node, @Nullable NodeId hintFor, long lease, long deadlineNanos) {

  /** Creates the destination of a write that no client waits for, such as a repair. */
  public Destination(NodeId node, long deadlineNanos) {
    this(node, null, WriteMessages.Write.NO_CLIENT, deadlineNanos);
  }
}
