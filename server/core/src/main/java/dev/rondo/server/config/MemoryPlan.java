package dev.rondo.server.config;

/**
 * How the memory of a process is divided, all in bytes. {@code docs/operating/OPERATIONS.md},
 * "Memory", has the table.
 *
 * <p>Most of {@code node-memory} is heap, and most of the heap is for rows. A part of that belongs
 * to them. The rest is lent: it is reserved for large requests and for waiting replies, which are
 * rare, and the collector takes it back when it is needed.
 *
 * @param nodeBytes the bound of the whole process
 * @param heapBytes the Java heap, for {@code -Xmx}
 * @param directBytes network buffers, for {@code -XX:MaxDirectMemorySize}
 * @param blockCacheBytes RocksDB's block cache and write buffers
 * @param nativeBytes other native memory of RocksDB: batches, compactions and open files
 * @param scriptBytes for all interpreters together
 * @param runtimeBytes classes, compiled code, thread stacks, and the collector's own tables
 * @param clientBytes the limit of all that clients make the node hold; part of the heap. From a
 *     {@code node-memory} of 4 GB on, one argument of 512 MB fits, with its stored form
 */
public record MemoryPlan(
    long nodeBytes,
    long heapBytes,
    long directBytes,
    long blockCacheBytes,
    long nativeBytes,
    long scriptBytes,
    long runtimeBytes,
    long clientBytes) {
  private static final long MB = 1L << 20;
  private static final long GB = 1L << 30;

  /** The least {@code node-memory} that a node works with. */
  public static final long MIN_NODE_BYTES = 448 * MB;

  private static final long MIN_DEFAULT_BYTES = GB;
  private static final long MAX_DEFAULT_BYTES = 8 * GB;
  private static final long MIN_BLOCK_CACHE_BYTES = 64 * MB;
  private static final long FIXED_NATIVE_BYTES = 16 * MB;
  private static final long MIN_DIRECT_BYTES = 48 * MB;
  private static final long USUAL_DIRECT_BYTES = 64 * MB;
  private static final long MAX_DIRECT_BYTES = GB;
  private static final long FIXED_RUNTIME_BYTES = 144 * MB;

  /** The bytes of heap for which the collector's tables take one byte. */
  private static final long HEAP_PER_TABLE_BYTE = 25;

  private static final long MAX_SCRIPT_BYTES = 512 * MB;
  private static final int FEW_SCRIPT_THREADS = 2;
  private static final int MANY_SCRIPT_THREADS = 4;
  private static final long MAX_CLIENT_BYTES = 2 * GB;
  private static final long MIN_WORKING_BYTES = 96 * MB;
  private static final long MIN_KEPT_BYTES = 4 * MB;

  /** Never lent: what the node itself holds, and the collector's room to work in. */
  private static final long UNLENT_BYTES = 160 * MB;

  private static final long MIN_YOUNG_BYTES = 32 * MB;
  private static final long MAX_YOUNG_BYTES = 128 * MB;
  private static final int MIN_REGIONS = 128;
  private static final long MAX_REGION_BYTES = 16 * MB;

  /**
   * The plan for a config.
   *
   * @param machineBytes memory of the machine or container, for when the config leaves the choice
   *     to us
   */
  public static MemoryPlan of(Config config, long machineBytes) {
    long wanted = config.get(StorageSettings.NODE_MEMORY);
    return of(wanted == 0 ? defaultNodeBytes(machineBytes) : wanted);
  }

  /** An eighth of the machine is left to the system, which needs it for sockets and files. */
  public static long mostNodeBytes(long machineBytes) {
    return machineBytes - machineBytes / 8;
  }

  /** A quarter of the machine, between 1 GB and 8 GB, as far as it has room for that. */
  static long defaultNodeBytes(long machineBytes) {
    long wanted = Math.clamp(machineBytes / 4, MIN_DEFAULT_BYTES, MAX_DEFAULT_BYTES);
    return Math.max(MIN_NODE_BYTES, Math.min(wanted, mostNodeBytes(machineBytes)));
  }

  /**
   * The plan for the given total memory.
   *
   * @throws IllegalArgumentException below {@link #MIN_NODE_BYTES}
   */
  public static MemoryPlan of(long nodeBytes) {
    if (nodeBytes < MIN_NODE_BYTES) {
      throw new IllegalArgumentException(
          "a node needs " + MIN_NODE_BYTES + " bytes, not " + nodeBytes);
    }
    long blockCache = Math.max(nodeBytes / 64 * 3, MIN_BLOCK_CACHE_BYTES);
    long others = FIXED_NATIVE_BYTES + nodeBytes / 64;
    long direct =
        Math.max(
            Math.clamp(nodeBytes / 16, MIN_DIRECT_BYTES, USUAL_DIRECT_BYTES),
            Math.min(nodeBytes / 32, MAX_DIRECT_BYTES));
    long scripts = Math.min(nodeBytes / 16, MAX_SCRIPT_BYTES);
    long heapAndTables = nodeBytes - blockCache - others - direct - scripts - FIXED_RUNTIME_BYTES;
    long heap = heapAndTables / (HEAP_PER_TABLE_BYTE + 1) * HEAP_PER_TABLE_BYTE / MB * MB;
    long runtime = FIXED_RUNTIME_BYTES + heap / HEAP_PER_TABLE_BYTE;
    long clients = Math.min((nodeBytes - 256 * MB) / 16 * 5, MAX_CLIENT_BYTES);
    return new MemoryPlan(nodeBytes, heap, direct, blockCache, others, scripts, runtime, clients);
  }

  /** How many threads run scripts, each with an interpreter of its own. */
  public int scriptThreads() {
    return nodeBytes < 2 * GB ? FEW_SCRIPT_THREADS : MANY_SCRIPT_THREADS;
  }

  /** The memory limit of one interpreter. */
  public long interpreterBytes() {
    return scriptBytes / scriptThreads();
  }

  /**
   * The size of the collector's regions. They are large, because each wastes up to a slab of rows.
   */
  public long regionBytes() {
    return Math.clamp(Long.highestOneBit(heapBytes / MIN_REGIONS), MB, MAX_REGION_BYTES);
  }

  /** The most that the collector's young generation takes of the heap. */
  public long youngBytes() {
    return Math.clamp(heapBytes / 32, MIN_YOUNG_BYTES, MAX_YOUNG_BYTES);
  }

  /** The part of the heap that belongs to rows even when all limits are reached at once. */
  public long keptRowBytes() {
    long working = Math.max(heapBytes / 8, MIN_WORKING_BYTES);
    return Math.max(heapBytes - clientBytes - working, MIN_KEPT_BYTES);
  }

  /** What rows may take in addition while no other part needs it. */
  public long lentRowBytes() {
    return Math.max(0, heapBytes - UNLENT_BYTES - heapBytes / 32 - keptRowBytes());
  }

  /** All memory for rows. */
  public long rowBytes() {
    return keptRowBytes() + lentRowBytes();
  }

  /**
   * This plan for a process whose heap turned out smaller, because it was not started with the
   * options this plan asks for: the parts of the heap shrink with it. A larger heap changes
   * nothing.
   */
  public MemoryPlan withinHeap(long actualHeapBytes) {
    if (actualHeapBytes >= heapBytes) {
      return this;
    }
    return new MemoryPlan(
        nodeBytes,
        actualHeapBytes,
        directBytes,
        blockCacheBytes,
        nativeBytes,
        scriptBytes,
        runtimeBytes,
        Math.min(clientBytes, actualHeapBytes / 16 * 9));
  }
}
