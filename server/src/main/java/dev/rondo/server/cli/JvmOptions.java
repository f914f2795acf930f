package dev.rondo.server.cli;

import dev.rondo.server.config.MemoryPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * The JVM's options for a node.
 *
 * <p>The collector is G1 on every version. It keeps pauses short at all planned heap sizes, fits an
 * argument of 512 MB into a heap of two gigabytes, and never allocates beyond the heap, which the
 * memory plan relies on. It is set explicitly, because a JVM with one processor or little memory
 * would choose another.
 */
final class JvmOptions {
  private static final long MB = 1L << 20;
  private static final int PAUSE_MILLIS = 50;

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

  /**
   * The options.
   *
   * @param javaRelease the feature release that will run them: 17, 25
   */
  static List<String> of(MemoryPlan plan, int javaRelease) {
    List<String> options = new ArrayList<>();
    options.add("-Xmx" + plan.heapBytes() / MB + "m");
    options.add("-XX:MaxDirectMemorySize=" + plan.directBytes() / MB + "m");
    // Netty counts its direct memory apart from the JVM: the same bound for it
    options.add("-Dio.netty.maxDirectMemory=" + plan.directBytes());
    options.add("-XX:MaxMetaspaceSize=" + METASPACE_MEGABYTES + "m");
    options.add("-XX:ReservedCodeCacheSize=" + CODE_MEGABYTES + "m");
    options.add("-XX:+UseG1GC");
    options.add("-XX:MaxGCPauseMillis=" + PAUSE_MILLIS);
    // the JVM writes its counters to a mapped file, also in pauses that all threads wait for, and
    // such a write waits while the system writes that page to a busy disk
    options.add("-XX:+PerfDisableSharedMem");
    // after an OutOfMemoryError the node's state may be inconsistent
    options.add("-XX:+ExitOnOutOfMemoryError");
    // clients of the admin page must not block its threads: seconds for a request, for a response
    options.add("-Dsun.net.httpserver.maxReqTime=10");
    options.add("-Dsun.net.httpserver.maxRspTime=30");
    if (javaRelease >= NATIVE_ACCESS_RELEASE) {
      options.add("--enable-native-access=ALL-UNNAMED");
    }
    if (javaRelease >= UNSAFE_ACCESS_RELEASE) {
      options.add("--sun-misc-unsafe-memory-access=allow");
    }
    return options;
  }
}
