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
    String options = QuickStart.options().stream().collect(Collectors.joining("' '", "'", "'"));
    List<String> line =
        new ArrayList<>(
            List.of(
                "env",
                "JDK_JAVA_OPTIONS=" + options,
                "RONDO_LIB=" + RondoProcess.libDirectory(),
                "../scripts/" + script));
    line.addAll(0, wrapper);
    line.addAll(List.of(words));
    return Program.run(limit, "", line);
  }
}
