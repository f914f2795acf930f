package dev.rondo.cluster.transaction;
import java.util.ArrayList;
import dev.rondo.storage.Done;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import java.util.function.BiConsumer;
import dev.rondo.storage.key.Key;
import java.util.function.Function;
import java.time.Duration;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.keyspace.KeyLocks;
import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Divides a step on many keys of one leaseholder into short requests. Only a few are in flight, and
 * each begins in an iteration of its own, so that event loops, replicas and connections serve other
 * clients between them. Thread-safe.
 */
final class Parts {
  private static final int IN_FLIGHT = 4;

  /** What the failure of a part means for those that have not begun. */
  enum AfterFailure {
    SKIP,
    CONTINUE
  }

  private final ClusterState state;
  private final Iterations iterations;

  Parts(ClusterState state, Iterations iterations) {
    this.state = state;
    this.iterations = iterations;
  }

  /**
   * Runs a step for each part of some items.
   *
   * @param done completes when no part is in flight any more, with the first failure
   */
  <I> void forEach(
      List<I> items,
      Function<I, Key> key,
      AfterFailure afterFailure,
      BiConsumer<List<I>, Completion<Done>> step,
      Completion<Done> done) {
    if (items.size() <= KeyLocks.MANY_KEYS) {
      step.accept(items, done);
      return;
    }
    List<List<I>> parts = divide(items, key);
    AllOf<Done> all = new AllOf<>(parts.size(), Done.DONE, done);
    AtomicBoolean skipsRest = new AtomicBoolean();
    Loop.forEach(
        parts,
        IN_FLIGHT,
        (part, next) -> {
          Runnable goOn = () -> next.success(Done.DONE);
          if (skipsRest.get()) {
            all.success(Done.DONE);
            goOn.run();
          } else {
            Completion<Done> answered =
                Completions.of(
                    result -> {
                      all.success(result);
                      goOn.run();
                    },
                    cause -> {
                      skipsRest.set(afterFailure == AfterFailure.SKIP);
                      all.failure(cause);
                      goOn.run();
                    });
            soon(() -> step.accept(part, answered));
          }
        },
        Completions.always(() -> {}));
  }

  /** Keys that one write can take stay together, because a replica applies them atomically. */
  private <I> List<List<I>> divide(List<I> items, Function<I, Key> key) {
    List<List<I>> parts = new ArrayList<>();
    List<I> part = new ArrayList<>();
    for (List<I> group : KeyGroups.byCoordinator(state, items, key)) {
      if (!part.isEmpty() && part.size() + group.size() > KeyLocks.MANY_KEYS) {
        parts.add(part);
        part = new ArrayList<>();
      }
      part.addAll(group);
    }
    parts.add(part);
    return parts;
  }

  private void soon(Runnable task) {
    if (iterations.currentLoop() == Iterations.NO_LOOP) {
      iterations.execute(task);
    } else {
      iterations.later(Duration.ZERO, task);
    }
  }
}
