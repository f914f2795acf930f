package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.storage.Completion;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A hedged request. It takes the first answer, and asks a second source if the first is slow or
 * fails. Thread-safe.
 *
 * @param <T> the type of the answer
 */
final class Hedge<T> implements Completion<T> {
  private final Completion<T> done;
  private final Consumer<T> unused;
  private final Consumer<Completion<T>> other;
  private final AtomicBoolean hasAskedOther = new AtomicBoolean();
  private final AtomicBoolean isAnswered = new AtomicBoolean();
  private final AtomicInteger failures = new AtomicInteger();

  /**
   * Creates a hedge.
   *
   * @param unused receives the later of two answers
   */
  Hedge(Completion<T> done, Consumer<T> unused, Consumer<Completion<T>> other) {
    this.done = done;
    this.unused = unused;
    this.other = other;
  }

  void askOther() {
    if (!isAnswered.get() && !hasAskedOther.getAndSet(true)) {
      other.accept(this);
    }
  }

  @Override
  public void success(T answer) {
    if (isAnswered.getAndSet(true)) {
      unused.accept(answer);
    } else {
      done.success(answer);
    }
  }

  @Override
  public void failure(Throwable cause) {
    if (cause instanceof LargeCommandException) { // the other source would wait too
      if (!isAnswered.getAndSet(true)) {
        done.failure(cause);
      }
    } else if (failures.incrementAndGet() == 2) {
      done.failure(cause);
    } else {
      askOther();
    }
  }
}
