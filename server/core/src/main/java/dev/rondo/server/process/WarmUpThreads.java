package dev.rondo.server.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that warm a process up: the optimizing compiler and the cache warmer. On few CPUs, a
 * request waits for their time slices at each of its steps, unless they have a lower priority.
 *
 * <p>Java's own priorities do not serve here. They need a JVM option that warns at each start, and
 * they would also slow the quick compiler, and both compilers of a cluster that is cold as a whole.
 */
public final class WarmUpThreads {
  /** The system property with the threads' nice value. With 0, they are left alone. */
  public static final String NICE_PROPERTY = "rondo.warm-up.nice";

  private static final Logger LOG = LoggerFactory.getLogger(WarmUpThreads.class);

  /** Linux keeps 15 characters of a name. */
  private static final Set<String> NAMES = Set.of("C2 CompilerThre", "rondo-cache-war");

  private WarmUpThreads() {}

  /** Lowers their priority for the life of the process. It blocks for a moment. */
  public static void lowerPriority() {
    int nice = Integer.getInteger(NICE_PROPERTY, 0);
    try {
      if (nice > 0) {
        renice(NAMES, nice);
      }
    } catch (IOException e) {
      LOG.info("the compiler and the cache warmer keep their priority: {}", e.getMessage());
    }
  }

  static void renice(Set<String> names, int nice) throws IOException {
    List<String> command = new ArrayList<>(List.of("renice", Integer.toString(nice), "-p"));
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      threads
          .filter(thread -> names.contains(nameOf(thread)))
          .forEach(thread -> command.add(thread.toFile().getName()));
    }
    Process renice = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(renice.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (renice.onExit().join().exitValue() != 0) {
      throw new IOException(output.strip());
    }
  }

  private static String nameOf(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).strip();
    } catch (IOException hasEnded) {
      return "";
    }
  }
}
