package dev.rondo.cluster.data.replication;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A callback that is completed once, by its work or by its deadline, whichever is first.
 * Thread-safe.
 */
final class Waiter<T> {
  private final AtomicReference<@Nullable T> open;

  Waiter(T callback) {
    this.open = new AtomicReference<>(callback);
  }

  /** Gives the callback its result, unless it has one. */
  void end(Consumer<T> result) {
    T callback = open.getAndSet(null);
    if (callback != null) {
      result.accept(callback);
    }
  }
}
