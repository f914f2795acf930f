package dev.rondo.server.cli;

import dev.rondo.server.config.MemoryPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * The JVM's options for a node.
 *
 * <p>Changed rows live for seconds, so a generational collector copies most of them while all
 * threads wait. Shenandoah works beside the event loops instead, and needs less time in all. G1
 * serves small heaps, which leave a concurrent collector too little room, and builds of Java
 * without Shenandoah.
 */
final class JvmOptions {
  private static final long MB = 1L << 20;
  private static final int PAUSE_MILLIS = 50;
  private static final long MIN_CONCURRENT_HEAP_BYTES = 512 * MB;

  /** These two and the stacks fill the fixed part of {@link MemoryPlan#runtimeBytes}. */
  private static final int METASPACE_MEGABYTES = 64;

  private static final int CODE_MEGABYTES = 64;

  /** From this release on, native calls without permission are warned about. */
  private static final int NATIVE_ACCESS_RELEASE = 22;

  /**
   * From this release on, Unsafe's memory access without permission is warned about, later refused.
   */
  private static final int UNSAFE_ACCESS_RELEASE = 23;

  private JvmOptions() {}

  static List<String> of(MemoryPlan plan, JvmFeatures java) {
    List<String> options = new ArrayList<>();
    options.add("-Xmx" + plan.heapBytes() / MB + "m");
    options.add("-XX:MaxDirectMemorySize=" + plan.directBytes() / MB + "m");
    // Netty counts its direct memory apart from the JVM: the same bound for it
    options.add("-Dio.netty.maxDirectMemory=" + plan.directBytes());
    options.add("-XX:MaxMetaspaceSize=" + METASPACE_MEGABYTES + "m");
    options.add("-XX:ReservedCodeCacheSize=" + CODE_MEGABYTES + "m");
    if (!java.isCollectorChosen()) {
      options.addAll(collector(plan, java));
    }
    // Netty would record the stacks of sampled buffers
    options.add("-Dio.netty.leakDetection.level=disabled");
    // the first client would wait while Netty starts the flight recorder
    options.add("-Dio.netty.jfr.enabled=false");
    // the JVM writes its counters to a mapped file, also in pauses that all threads wait for, and
    // such a write waits while the system writes that page to a busy disk
    options.add("-XX:+PerfDisableSharedMem");
    // after an OutOfMemoryError the node's state may be inconsistent
    options.add("-XX:+ExitOnOutOfMemoryError");
    // clients of the admin page must not block its threads: seconds for a request, for a response
    options.add("-Dsun.net.httpserver.maxReqTime=10");
    options.add("-Dsun.net.httpserver.maxRspTime=30");
    if (java.release() >= NATIVE_ACCESS_RELEASE) {
      options.add("--enable-native-access=ALL-UNNAMED");
    }
    if (java.release() >= UNSAFE_ACCESS_RELEASE) {
      options.add("--sun-misc-unsafe-memory-access=allow");
    }
    return options;
  }

  private static List<String> collector(MemoryPlan plan, JvmFeatures java) {
    if (!java.hasShenandoah() || plan.heapBytes() < MIN_CONCURRENT_HEAP_BYTES) {
      return List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=" + PAUSE_MILLIS);
    }
    List<String> options = new ArrayList<>();
    options.add("-XX:+UseShenandoahGC");
    // its control thread would wake an idle node a hundred times a second
    options.add("-XX:+UnlockExperimentalVMOptions");
    options.add("-XX:ShenandoahControlIntervalMax=100");
    options.add("-XX:ShenandoahControlIntervalMin=10");
    options.add("-XX:ShenandoahControlIntervalAdjustPeriod=200");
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
