package dev.rondo.cluster.async;

import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A loop over asynchronous steps. A step may end at once or later, on any thread; steps that end at
 * once do not deepen the stack. Thread-safe.
 */
public final class Loop {

  private final Consumer<Loop> turn;

  /** The number of turns that are due. Only the thread that raises it from 0 runs them. */
  private final AtomicInteger due = new AtomicInteger();

  /**
   * Creates a loop.
   *
   * @param turn never runs concurrently with itself, and sees what the earlier turns did
   */
  public Loop(Consumer<Loop> turn) {
    this.turn = turn;
  }

  /** Runs one more turn: at once, or after the one that is running. */
  public void next() {
    if (due.getAndIncrement() == 0) {
      do {
        turn.accept(this);
      } while (due.decrementAndGet() > 0);
    }
  }

  /**
   * Runs a step for each item, in their order.
   *
   * @param width how many steps may be in flight at a time
   * @param done completes after all steps, or with the first failure; no step starts after that
   */
  public static <T> void forEach(
      Collection<T> items, int width, BiConsumer<T, Completion<Done>> step, Completion<Done> done) {
    if (items.size() == 1) {
      step.accept(items.iterator().next(), done);
      return;
    }
    Iterator<T> rest = List.copyOf(items).iterator();
    AtomicBoolean hasFailed = new AtomicBoolean();
    Consumer<Throwable> failed =
        cause -> {
          if (!hasFailed.getAndSet(true)) {
            done.failure(cause);
          }
        };
    int lanes = Math.min(width, items.size());
    AllOf<Done> all = new AllOf<>(lanes, Done.DONE, done); // never completes after a failure
    Loop loop =
        new Loop(self -> {
          if (hasFailed.get()) {
            return;
          }
          if (rest.hasNext()) {
            step.accept(rest.next(), Completions.of(_ -> self.next(), failed));
          } else {
            all.success(Done.DONE);
          }
        });
    for (int i = 0; i < lanes; i++) {
      loop.next();
    }
  }

  /**
   * Runs a step that cannot fail for one item after the other. The step receives a task that it
   * must run when it ends.
   */
  public static <T> void forEach(Collection<T> items, BiConsumer<T, Runnable> step, Runnable done) {
    forEach(
        items,
        1,
        (item, ended) -> step.accept(item, () -> ended.success(Done.DONE)),
        Completions.always(done));
  }
}
