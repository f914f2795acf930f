package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.replication.RowWriter.Outcome;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Joins the transfers of one key's present entry to one node. While a transfer is under way, others
 * wait, and then one more serves all of them. So ten writes that a replica cannot use without the
 * whole entry need two transfers, not ten. Thread-safe.
 */
final class SharedWrites {
  private final Map<Target, Waiting> underWay = new ConcurrentHashMap<>();

  private final Requests requests;

  SharedWrites(Requests requests) {
    this.requests = requests;
  }

  private record Target(NodeId node, Key key) {}

  /** The writes that need a transfer which begins later than the present one. */
  private static final class Waiting {
    List<Waiter<Outcome>> waiters = new ArrayList<>();
    @Nullable Consumer<Outcome> transfer;
  }

  /**
   * Transfers the entry, or waits for another transfer that begins after this call.
   *
   * @param deadlineNanos the outcome fails then; the transfer may have the later deadline of
   *     another write
   * @param transfer sends the present entry
   */
  void write(
      NodeId node, Key key, long deadlineNanos, Consumer<Outcome> transfer, Outcome outcome) {
    Waiter<Outcome> waiter = new Waiter<>(outcome);
    requests.at(deadlineNanos, () -> waiter.end(Outcome::failed));
    Target target = new Target(node, key);
    boolean[] isFirst = {false};
    underWay.compute(
        target,
        (same, waiting) -> {
          if (waiting == null) {
            isFirst[0] = true;
            return new Waiting();
          }
          waiting.waiters.add(waiter);
          waiting.transfer = transfer;
          return waiting;
        });
    if (isFirst[0]) {
      transfer.accept(new Shared(target, List.of(waiter)));
    }
  }

  private void ended(Target target) {
    Waiting next = new Waiting();
    underWay.computeIfPresent(
        target,
        (same, waiting) -> {
          next.waiters = waiting.waiters;
          next.transfer = waiting.transfer;
          return waiting.waiters.isEmpty() ? null : new Waiting();
        });
    if (next.transfer != null) {
      next.transfer.accept(new Shared(target, next.waiters));
    }
  }

  /** The outcome of a transfer for all writes that need it. */
  private final class Shared implements Outcome {
    private final Target target;
    private final List<Waiter<Outcome>> waiters;

    Shared(Target target, List<Waiter<Outcome>> waiters) {
      this.target = target;
      this.waiters = waiters;
    }

    @Override
    public void written() {
      end(Outcome::written);
    }

    @Override
    public void failed() {
      end(Outcome::failed);
    }

    @Override
    public void superseded() {
      end(Outcome::superseded);
    }

    @Override
    public void writtenBesideLease(boolean byHolder) {
      end(outcome -> outcome.writtenBesideLease(byHolder));
    }

    private void end(Consumer<Outcome> result) {
      ended(target);
      waiters.forEach(waiter -> waiter.end(result));
    }
  }
}
