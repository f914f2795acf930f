package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The client of a transaction, as far as the leaseholders on its executor's own node know it.
 *
 * @param origin see {@link Transaction#origin}
 * @param turn see {@link Transaction#turn}
 * @param fence the fence that a direct write must check
 */
record TransactionClient(long origin, WriteOrder.@Nullable Turn turn, Fence fence) {
  static final TransactionClient NONE = new TransactionClient(0, null, Fence.NONE);

  TransactionClient withFence(Fence other) {
    return new TransactionClient(origin, turn, other);
  }

  /** Lets the client's later writes run. */
  void endTurn() {
    if (turn != null) {
      turn.end();
    }
  }
}
