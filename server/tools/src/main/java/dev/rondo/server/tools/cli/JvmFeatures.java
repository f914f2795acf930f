package dev.rondo.server.tools.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What {@link JvmOptions} must know about the Java that will run a node.
 *
 * @param cpus how many the process may use
 * @param hasHugePages whether the system gives transparent huge pages to a process that asks
 * @param isCollectorChosen whether the operator names a collector; a JVM refuses two
 */
record JvmFeatures(int cpus, boolean hasHugePages, boolean isCollectorChosen) {
  private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
  private static final Pattern COLLECTOR =
      Pattern.compile("-XX:\\+Use(G1|Z|Shenandoah|Parallel|Serial)GC\\b");

  /** Detects the features of the running JVM, and the operator's options in the environment. */
  static JvmFeatures detect(Map<String, String> environment) {
    boolean isChosen =
        Stream.of("RONDO_JAVA_OPTS", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS")
            .anyMatch(name -> COLLECTOR.matcher(environment.getOrDefault(name, "")).find());
    return new JvmFeatures(Runtime.getRuntime().availableProcessors(), offersHugePages(), isChosen);
  }

  /** With no more CPUs than are allocated to the node, rounded up; 0 is no limit. */
  JvmFeatures limitedTo(int millicores) {
    int allocated = millicores == 0 ? cpus : Math.ceilDiv(millicores, 1000);
    return new JvmFeatures(Math.min(cpus, allocated), hasHugePages, isCollectorChosen);
  }

  private static boolean offersHugePages() {
    try {
      return !Files.readString(HUGE_PAGES).contains("[never]");
    } catch (IOException otherSystem) {
      return false;
    }
  }
}
