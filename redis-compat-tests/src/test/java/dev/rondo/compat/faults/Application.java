package dev.rondo.compat.faults;

import dev.rondo.storage.Effort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** Writes sessions and reads them back with one client library, and records what happened. */
final class Application implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(Effort.of(200, 20));

  /** On a busy machine, a library may need several attempts to connect within its timeout. */
  private static final Duration CONNECT_LIMIT = Duration.ofMinutes(1);

  /** A client library in this process. */
  interface Library extends AutoCloseable {
    /** Writes a session and reads it; returns "ok KEY", or "lost KEY" if it was not read. */
    String visit(String key);

    @Override
    void close();
  }

  private final String name;
  private final Queue<String> sessions = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Queue<String> lost = new ConcurrentLinkedQueue<>();
  private final AtomicLong longestWaitNanos = new AtomicLong();
  private volatile long lastNanos;
  private volatile boolean isOver;
  private Runnable end = () -> {};

  private Application(String name) {
    this.name = name;
  }

  static Application of(String name, String prefix, Supplier<Library> connect) {
    Application application = new Application(name);
    inBackground(() -> application.visit(prefix, connect));
    return application;
  }

  /** Runs a program that prints what {@code sessions.js} does. */
  static Application ofProgram(String name, List<String> command) {
    Application application = new Application(name);
    try {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      application.end = process.toHandle()::destroyForcibly;
      BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
      inBackground(() -> output.lines().forEach(application::record));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return application;
  }

  private static void inBackground(Runnable task) {
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
  }

  private void visit(String prefix, Supplier<Library> connect) {
    try (Library library =
        Awaitility.await(name + " connects")
            .pollDelay(Duration.ZERO)
            .pollInSameThread()
            .dontCatchUncaughtExceptions()
            .atMost(CONNECT_LIMIT)
            .ignoreExceptions()
            .until(connect::get, _ -> true)) {
      for (int i = 0; !isOver; i++) {
        try {
          record(library.visit(prefix + ":" + i));
        } catch (RuntimeException e) {
          record("failed " + e);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private void record(String line) {
    if (line.startsWith("ok ")) {
      long now = System.nanoTime();
      longestWaitNanos.accumulateAndGet(now - lastNanos, Math::max);
      lastNanos = now;
      sessions.add(line.substring("ok ".length()));
    } else if (line.startsWith("lost ")) {
      lost.add(line);
    } else if (line.startsWith("failed ")) {
      failures.add(line);
    } else {
      System.out.println(name + ": " + line);
    }
  }

  /** Forgets the waits and failures of the start. */
  void beginMeasuring() {
    longestWaitNanos.set(0);
    failures.clear();
  }

  String name() {
    return name;
  }

  /** The keys of the sessions that were written and read. */
  List<String> sessions() {
    return List.copyOf(sessions);
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  /** The sessions that were written, but not found. */
  List<String> lost() {
    return List.copyOf(lost);
  }

  @Override
  public String toString() {
    return "%-22s longest wait %5d ms, %4d sessions, %3d failures %s"
        .formatted(
            name,
            Math.max(longestWaitNanos.get(), System.nanoTime() - lastNanos) / 1_000_000,
            sessions.size(),
            failures.size(),
            failures.stream().distinct().limit(2).toList());
  }

  @Override
  public void close() {
    isOver = true;
    end.run();
  }
}
