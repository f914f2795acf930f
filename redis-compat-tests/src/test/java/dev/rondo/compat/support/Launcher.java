package dev.rondo.compat.support;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs the scripts that start Rondo. */
public final class Launcher {
  private Launcher() {}

  /**
   * Runs one of the project's scripts on the jars under test. Each of its Java virtual machines
   * starts quickly, and prints a line about its options.
   */
  public static Program.Result run(Duration limit, String script, String... words) {
    return run(List.of(), limit, script, words);
  }

  /** As above, through a command that prepares the environment and then runs its arguments. */
  public static Program.Result run(
      List<String> wrapper, Duration limit, String script, String... words) {
    List<String> line = new ArrayList<>(wrapper);
    line.addAll(environment());
    line.add("../scripts/" + script);
    line.addAll(List.of(words));
    return Program.run(limit, "", line);
  }

  /** The start of a command line whose scripts use the jars under test. */
  public static List<String> environment() {
    String options = QuickStart.options().stream().collect(Collectors.joining("' '", "'", "'"));
    return List.of(
        "env", "JDK_JAVA_OPTIONS=" + options, "RONDO_LIB=" + RondoProcess.libDirectory());
  }
}
