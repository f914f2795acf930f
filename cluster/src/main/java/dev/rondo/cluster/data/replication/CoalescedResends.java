package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces the transfers of one key's current entry to one node. While a transfer is in progress,
 * others wait, and then one more serves all of them. So ten writes that a replica cannot use
 * without the whole entry need two transfers, not ten. Thread-safe.
 */
final class CoalescedResends {
  private final Map<Target, Waiting> inFlight = new ConcurrentHashMap<>();

  private final Timers timers;

  CoalescedResends(Timers timers) {
    this.timers = timers;
  }

  /**
   * Identifies transfers that can be shared. It includes the lease, because the replica checks only
   * the lease that a transfer names.
   */
  private record Target(NodeId node, Key key, long lease) {}

  /** The writes that need a transfer which begins later than the present one. */
  private static final class Waiting {
    List<Waiter<Consumer<ReplicaAck>>> waiters = new ArrayList<>();
    @Nullable Consumer<Consumer<ReplicaAck>> transfer;
  }

  /**
   * Transfers the entry, or waits for another transfer that begins after this call.
   *
   * @param to the destination, at whose deadline the outcome fails. A shared transfer may run until
   *     the later deadline of another write
   * @param transfer sends the current entry
   */
  void write(
      Destination to,
      Key key,
      Consumer<Consumer<ReplicaAck>> transfer,
      Consumer<ReplicaAck> outcome) {
    Waiter<Consumer<ReplicaAck>> waiter = new Waiter<>(outcome);
    timers.at(to.deadlineNanos(), () -> waiter.end(open -> open.accept(ReplicaAck.FAILED)));
    Target target = new Target(to.node(), key, to.lease());
    boolean[] isFirst = {false};
    inFlight.compute(
        target,
        (_, waiting) -> {
          if (waiting == null) {
            isFirst[0] = true;
            return new Waiting();
          }
          waiting.waiters.add(waiter);
          waiting.transfer = transfer;
          return waiting;
        });
    if (isFirst[0]) {
      transfer.accept(shared(target, List.of(waiter)));
    }
  }

  private void ended(Target target) {
    Waiting next = new Waiting();
    inFlight.computeIfPresent(
        target,
        (_, waiting) -> {
          next.waiters = waiting.waiters;
          next.transfer = waiting.transfer;
          return waiting.waiters.isEmpty() ? null : new Waiting();
        });
    if (next.transfer != null) {
      next.transfer.accept(shared(target, next.waiters));
    }
  }

  /** Passes the result of a transfer to all writes that need it. */
  private Consumer<ReplicaAck> shared(Target target, List<Waiter<Consumer<ReplicaAck>>> waiters) {
    return result -> {
      ended(target);
      waiters.forEach(waiter -> waiter.end(open -> open.accept(result)));
    };
  }
}
