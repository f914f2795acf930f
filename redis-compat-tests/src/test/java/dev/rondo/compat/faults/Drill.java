package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.QuickStart;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.compat.support.ThinkTime;
import dev.rondo.storage.Effort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Assumptions;

/** Runs a program that makes {@link Namespaces}, in a namespace of its own, if that is possible. */
final class Drill {
  private static final Duration LIMIT = Duration.ofMinutes(15);
  private static final List<String> UNSHARE =
      List.of("unshare", "-Urn", "--fork", "--pid", "--mount-proc", "--kill-child", "--");

  private Drill() {}

  /** Runs it, requires success, and prints its output. */
  static void run(Class<?> program, String... arguments) {
    RondoProcess.requirePackaged();
    Assumptions.assumeTrue(
        mayMakeNamespaces(), "no network namespaces here: needs unshare, iproute2 and the right");
    Program.Result result =
        Program.run(
            LIMIT,
            "",
            concat(
                UNSHARE,
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()),
                QuickStart.ANY_PROGRAM,
                QuickStart.HUGE_PAGES,
                List.of(
                    "-XX:+UseSerialGC",
                    "-Drondo.faults.thinking=" + ThinkTime.LONGEST.toMillis(),
                    "-Drondo.slow=" + Effort.IS_FULL,
                    "-Drondo.lib=" + RondoProcess.libDirectory(),
                    "-Drondo.faults.seconds="
                        + Integer.getInteger("rondo.faults.seconds", Effort.of(2, 4)),
                    "-cp",
                    System.getProperty("java.class.path"),
                    program.getName()),
                List.of(arguments)));
    System.out.println(result.output());
    assertThat(result.exitCode()).isZero();
  }

  /** An assertion for such a program, which fails if it does not hold. */
  static void check(String what, boolean holds) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }

  /** Demands that something is what it should be. */
  static void equal(Object expected, Object actual) {
    check("expected " + expected + ", was " + actual, Objects.equals(expected, actual));
  }

  private static boolean mayMakeNamespaces() {
    try {
      return Program.run(
                  Duration.ofSeconds(10),
                  "",
                  concat(UNSHARE, List.of("ip", "link", "add", "probe", "type", "bridge")))
              .exitCode()
          == 0;
    } catch (RuntimeException missing) {
      System.out.println("cannot make network namespaces: " + missing);
      return false;
    }
  }

  @SafeVarargs
  private static List<String> concat(List<String>... parts) {
    List<String> all = new ArrayList<>();
    for (List<String> part : parts) {
      all.addAll(part);
    }
    return all;
  }
}
