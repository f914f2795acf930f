package dev.rondo.server.process;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nanoseconds that a thread could not spare: its CPU time, and its weighted time in the run
 * queue. Without Linux's scheduler statistics, it is only the CPU time.
 */
public final class BusyTime implements LongSupplier {
  private static final Logger LOG = LoggerFactory.getLogger(BusyTime.class);
  private static final Path PROC = Path.of("/proc");

  /**
   * Time in the run queue counts more. While CPUs are short, a thread also sleeps for the other
   * threads of its requests, so event loops run or wait for only two thirds of the time.
   */
  private static final double WAIT_WEIGHT = 1.5;

  private final long threadId;
  private final Path statistics;
  private volatile long waitedNanos;
  private volatile boolean hasStatistics = true;

  BusyTime(long threadId, Path statistics) {
    this.threadId = threadId;
    this.statistics = statistics;
  }

  /** Waits for a task of an executor with one thread, and returns the time of that thread. */
  public static BusyTime of(Executor thread) {
    return CompletableFuture.supplyAsync(
            () -> new BusyTime(Thread.currentThread().threadId(), ownStatistics()), thread)
        .join();
  }

  private static Path ownStatistics() {
    Path self = PROC.resolve("thread-self");
    try {
      return PROC.resolve(Files.readSymbolicLink(self)).resolve("schedstat");
    } catch (IOException notLinux) {
      return self; // reading it fails, too
    }
  }

  @Override
  public long getAsLong() {
    if (hasStatistics) {
      try {
        waitedNanos = Long.parseLong(Files.readString(statistics).split(" ", -1)[1]);
      } catch (IOException e) {
        hasStatistics = Files.isRegularFile(statistics); // the process may lack file descriptors
        LOG.debug("a thread's time in the run queue is unknown", e);
      }
    }
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(threadId)
        + (long) (WAIT_WEIGHT * waitedNanos);
  }
}
