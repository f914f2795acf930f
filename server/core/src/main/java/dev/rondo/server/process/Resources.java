package dev.rondo.server.process;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * What a node has opened. All of it is closed in reverse order, at the end or when the start fails.
 */
public final class Resources implements AutoCloseable {
  @GuardedBy("this")
  private final Deque<Runnable> closers = new ArrayDeque<>();

  /** Remembers how to close a resource that was just opened, and returns the resource. */
  public synchronized <T> T add(T resource, Consumer<T> close) {
    closers.push(() -> close.accept(resource));
    return resource;
  }

  /**
   * Closes everything, also after a failure, because the store comes last. Throws the first
   * failure.
   */
  @Override
  public synchronized void close() {
    RuntimeException first = null;
    while (!closers.isEmpty()) {
      try {
        closers.pop().run();
      } catch (RuntimeException e) {
        if (first == null) {
          first = e;
        } else {
          first.addSuppressed(e);
        }
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
