package dev.rondo.server.config;

import java.util.OptionalInt;

/** How many threads a node has for clients and for the disk. */
public final class ThreadPlan {
  /** The most event loops that a node has by default. */
  public static final int MAX_LOOPS = 8;

  /** The most event loops that tests have run. */
  private static final int MAX_ADVISED_LOOPS = 16;

  /** A read thread mostly waits: with 1 ms for each read, it serves under 1,000 per second. */
  private static final int READ_THREADS_PER_LOOP = 4;

  /** Each read thread may be decoding a large value. A node with 1 GB has room for four. */
  private static final long HEAP_BYTES_PER_READ_THREAD = 192L << 20;

  private ThreadPlan() {}

  /** By default, one CPU is left to the table, the log and the system. */
  public static int eventLoops(Config config, int cpus) {
    int configured = config.get(NetworkSettings.IO_THREADS);
    return configured > 0 ? configured : Math.clamp(cpus - 1L, 1, MAX_LOOPS);
  }

  /**
   * The {@code io-threads} for a node whose CPUs the default leaves unused; empty for a smaller
   * node.
   */
  public static OptionalInt advisedLoops(int cpus) {
    int usable =
        Math.min(MAX_ADVISED_LOOPS, cpus - 2); // one each for the store and for garbage collection
    return usable > MAX_LOOPS ? OptionalInt.of(usable) : OptionalInt.empty();
  }

  /** Read threads follow the loops, with which reads from the page cache compete for the CPU. */
  public static int readThreads(Config config, int cpus, MemoryPlan memory) {
    int configured = config.get(StorageSettings.READ_THREADS);
    long affordable =
        Math.max(READ_THREADS_PER_LOOP, memory.heapBytes() / HEAP_BYTES_PER_READ_THREAD);
    int wanted = READ_THREADS_PER_LOOP * eventLoops(config, cpus);
    return configured > 0 ? configured : (int) Math.min(wanted, affordable);
  }
}
