package dev.rondo.server.edge.net;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;
import java.util.stream.StreamSupport;

/**
 * Measures the CPU usage of the event loops. The time that a loop waits for a CPU does not count,
 * because more loops would not shorten it. Used by one thread at a time.
 */
final class LoopLoads {
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final LongSupplier nanoClock;
  private final long[] threadIds;
  private final long[] cpuNanos;
  private long measuredNanos;

  LoopLoads(EventLoopGroup loops, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.threadIds =
        StreamSupport.stream(loops.spliterator(), false)
            .mapToLong(loop -> ((SingleThreadEventExecutor) loop).threadProperties().id())
            .toArray();
    this.cpuNanos = new long[threadIds.length];
    this.measuredNanos = nanoClock.getAsLong();
  }

  /** The share of a CPU that each loop has used; 1 if the system does not report it. */
  double[] sinceLastCall() {
    long nowNanos = nanoClock.getAsLong();
    double[] loads = new double[threadIds.length];
    for (int i = 0; i < loads.length; i++) {
      long used = threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(threadIds[i]) : -1;
      loads[i] = used < 0 ? 1 : (double) (used - cpuNanos[i]) / (nowNanos - measuredNanos);
      cpuNanos[i] = used;
    }
    measuredNanos = nowNanos;
    return loads;
  }
}
