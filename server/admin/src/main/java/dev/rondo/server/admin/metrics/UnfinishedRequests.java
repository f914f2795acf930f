package dev.rondo.server.admin.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.net.httpserver.HttpExchange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the threads that wait for the rest of a request. Java's HTTP server reads with blocking
 * calls, so stalled connections would occupy all threads. A new request displaces the oldest: the
 * interrupt closes its connection. Thread-safe.
 */
final class UnfinishedRequests {
  /** A browser opens six connections, and with TLS each holds a thread until its first request. */
  static final int MAX = 48;

  private static final int MAX_BODY_BYTES = 8192;

  @GuardedBy("this")
  private final Set<Thread> readers = new LinkedHashSet<>();

  /** Runs a task of the server, which reads one request and calls its handler. */
  void run(Runnable task) {
    enter();
    try {
      task.run();
    } finally {
      exit();
    }
  }

  /** Reads the body in advance. Afterwards this thread is safe from displacement. */
  void finish(HttpExchange exchange) throws IOException {
    try (InputStream body = exchange.getRequestBody()) {
      exchange.setStreams(new ByteArrayInputStream(body.readNBytes(MAX_BODY_BYTES)), null);
    }
    exit();
  }

  private synchronized void enter() {
    if (readers.size() == MAX) {
      Thread oldest = readers.iterator().next();
      readers.remove(oldest);
      oldest.interrupt();
    }
    readers.add(Thread.currentThread());
  }

  private synchronized void exit() {
    readers.remove(Thread.currentThread());
    var _ = Thread.interrupted(); // a late interrupt must not close a file of the handler
  }
}
