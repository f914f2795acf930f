package dev.rondo.server.config;

/** How many threads a node has for clients and for the disk. */
public final class ThreadPlan {
  /** The most event loops that a node has by default, and that tests have run. */
  public static final int MAX_LOOPS = 8;

  /** A read thread mostly waits: with 1 ms for each read, it serves under 1,000 per second. */
  private static final int READ_THREADS_PER_LOOP = 4;

  /** Each read thread may be decoding a large value. A node with 1 GB has room for four. */
  private static final long HEAP_BYTES_PER_READ_THREAD = 192L << 20;

  private ThreadPlan() {}

  /** By default, one CPU is left to the table, the log and the system. */
  public static int eventLoops(Config config, int cpus) {
    int configured = config.get(NetworkSettings.IO_THREADS);
    return configured > 0 ? configured : Math.max(1, Math.min(MAX_LOOPS, cpus - 1));
  }

  /** They follow the loops, because reads from the page cache compete with these for the CPU. */
  public static int readThreads(Config config, int cpus, MemoryPlan memory) {
    int configured = config.get(StorageSettings.READ_THREADS);
    long affordable =
        Math.max(READ_THREADS_PER_LOOP, memory.heapBytes() / HEAP_BYTES_PER_READ_THREAD);
    int wanted = READ_THREADS_PER_LOOP * eventLoops(config, cpus);
    return configured > 0 ? configured : (int) Math.min(wanted, affordable);
  }
}
