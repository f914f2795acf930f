package dev.rondo.server.tools.cli;

import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.process.WarmUpThreads;
import java.util.ArrayList;
import java.util.List;

/**
 * The JVM's options for a node.
 *
 * <p>Rows are in a few large arrays, and a request leaves only garbage. So G1 with a small young
 * generation pauses for a millisecond or two, and a node with few rows stays small.
 */
final class JvmOptions {
  private static final long MB = 1L << 20;
  private static final int PAUSE_MILLIS = 10;

  /** Marking must begin so early that it ends before a bulk load has filled the heap. */
  private static final long RESERVE_BYTES = 40 * MB;

  private static final long MAX_RESERVE_PERCENT = 10;

  /** Metaspace, code and stacks fill the fixed part of {@link MemoryPlan#runtimeBytes}. */
  private static final int METASPACE_MEGABYTES = 64;

  private static final int CODE_MEGABYTES = 64;

  /** With up to this many CPUs, the optimizing compiler has a single thread. */
  private static final int FEW_CPUS = 3;

  private static final int LAST_KNOWN_JAVA = 26;

  private JvmOptions() {}

  static List<String> of(MemoryPlan plan, JvmFeatures java) {
    List<String> options = new ArrayList<>();
    options.add("-Xmx" + plan.heapBytes() / MB + "m");
    options.add("-XX:MaxDirectMemorySize=" + plan.directBytes() / MB + "m");
    // Netty counts its direct memory apart from the JVM: the same bound for it
    options.add("-Dio.netty.maxDirectMemory=" + plan.directBytes());
    options.add("-XX:MaxMetaspaceSize=" + METASPACE_MEGABYTES + "m");
    // Without this, loading classes starts a collection, which shrinks the empty heap. Whenever it
    // grows again, the young generation moves to pages that the system has yet to provide.
    options.add("-XX:MetaspaceSize=" + METASPACE_MEGABYTES + "m");
    options.add("-XX:ReservedCodeCacheSize=" + CODE_MEGABYTES + "m");
    // keeps optimised code together; the default does that only in a much larger cache
    options.add("-XX:+SegmentedCodeCache");

    if (!java.isCollectorChosen()) {
      options.addAll(collector(plan, java));
    }
    // glibc keeps what RocksDB and the compiler have freed: tens of megabytes after a burst of work
    options.add("-XX:TrimNativeHeapInterval=60000");
    // lent memory is taken back when the heap is full, not because it was unused for a while
    options.add("-XX:SoftRefLRUPolicyMSPerMB=1000000");
    // Netty would record the stacks of sampled buffers
    options.add("-Dio.netty.leakDetection.level=disabled");
    // the first client would wait while Netty starts the flight recorder
    options.add("-Dio.netty.jfr.enabled=false");
    // the JVM writes its counters to a mapped file, also in pauses that all threads wait for, and
    // such a write waits while the system writes that page to a busy disk
    options.add("-XX:+PerfDisableSharedMem");
    // after an OutOfMemoryError the node's state may be inconsistent
    options.add("-XX:+ExitOnOutOfMemoryError");
    // clients of the admin port must not block its threads: seconds for a request, for a response
    options.add("-Dsun.net.httpserver.maxReqTime=10");
    options.add("-Dsun.net.httpserver.maxRspTime=30");
    // for those who start Java without the launcher, which passes these two as well
    options.add("--enable-native-access=ALL-UNNAMED");
    options.add("--sun-misc-unsafe-memory-access=allow");
    return options;
  }

  /** The compiler's options for a node without a cluster. */
  static List<String> ofSingleNode() {
    // The method profiles in the class archive are those of a member. Code that is compiled from
    // them costs a single node up to a quarter more CPU time. Later JVMs may not know the option.
    return Runtime.version().feature() <= LAST_KNOWN_JAVA
        ? List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining")
        : List.of();
  }

  /**
   * The compiler's options for a member of a cluster, which has much more hot code than a single
   * node.
   */
  static List<String> ofMember(JvmFeatures java) {
    // By default, the compiler leaves out the branches that have never run, and discards a method
    // when one does. The first ring change takes such branches in some 150 methods of the request
    // path, on all nodes at once, which then run in the interpreter for a second. With this limit,
    // a method keeps all its branches once it has been discarded for one, as most are in the
    // warm-up. A limit of 0 would also end the speculation on types and nulls, and so cost 5% more
    // CPU time.
    List<String> options =
        new ArrayList<>(List.of("-XX:PerMethodTrapLimit=1", "-XX:PerBytecodeTrapLimit=0"));
    // With that limit, one harmless null makes the compiler treat every exception of the method as
    // frequent, and the first one of a bug would have neither a message nor a stack trace.
    options.add("-XX:-OmitStackTraceInFastThrow");
    if (java.cpus() <= FEW_CPUS) {
      // Compiling would delay requests for minutes. Less inlining saves more than half of that
      // work, and costs a warm node up to a tenth more CPU time.
      options.add("-XX:InlineSmallCode=1000");
      options.add("-XX:MaxInlineLevel=9");
      options.add("-XX:FreqInlineSize=120");
      options.add("-D" + WarmUpThreads.NICE_PROPERTY + "=12");
    }
    return options;
  }

  private static List<String> collector(MemoryPlan plan, JvmFeatures java) {
    List<String> options = new ArrayList<>();
    options.add("-XX:+UseG1GC");
    options.add("-XX:MaxGCPauseMillis=" + PAUSE_MILLIS);
    // a fixed size: requests in flight survive each collection, so more collections are no shorter
    options.add("-XX:NewSize=" + plan.youngBytes() / MB + "m");
    options.add("-XX:MaxNewSize=" + plan.youngBytes() / MB + "m");
    // what survives two collections is a slab of rows, which is not worth copying again
    options.add("-XX:MaxTenuringThreshold=2");
    // A refinement thread spins around each collection until the allocating thread gets a CPU.
    // Few references into the old generation change, so the threads that change them can refine.
    options.add("-XX:G1ConcRefinementThreads=0");
    // rows may fill nine tenths of the heap, which is no reason to mark it all the time
    options.add(
        "-XX:G1ReservePercent="
            + Math.min(MAX_RESERVE_PERCENT, 1 + 100 * RESERVE_BYTES / plan.heapBytes()));
    options.add("-XX:G1HeapWastePercent=1");
    // the margin for a varying load would keep G1 marking for minutes after a bulk load
    options.add("-XX:G1ConfidencePercent=99");
    // a node unloads no classes, and looking for them is most of the pause that ends marking
    options.add("-XX:-ClassUnloadingWithConcurrentMark");
    // garbage between slabs of rows would otherwise stay until a full collection
    options.add("-XX:+UnlockExperimentalVMOptions");
    options.add("-XX:G1MixedGCLiveThresholdPercent=95");
    options.add("-XX:G1HeapRegionSize=" + plan.regionBytes() / MB + "m");
    if (java.hasHugePages()) {
      // Look-ups touch the heap at random. It gets huge pages only if it is mapped in one piece;
      // unlike -Xms, this share yields to a smaller -Xmx of the operator. Pages take memory when
      // they are first used.
      options.add("-XX:+UseTransparentHugePages");
      options.add("-XX:InitialRAMPercentage=100");
    }
    return options;
  }
}
