package dev.rondo.compat.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * The jars of an earlier version, built from the repository's history and kept in {@code target}. A
 * system property such as {@code rondo.lib.6e2e7f4b} names a directory that has them already.
 */
public enum Release {
  /** The oldest version whose data must open. */
  FIRST("f181f16"),
  /** The version that this one talks to. */
  PREVIOUS("6e2e7f4b");

  private static final Duration LIMIT = Duration.ofMinutes(15);
  private static final String BUILD =
      """
      mkdir -p "$2" && git -C .. archive "$1" | tar -x -C "$2" && cd "$2" &&
      cp ../../../.mvn/jvm.config .mvn && rm -r ./*/src/test &&
      ./mvnw -B -ntp -q -Pfast -DskipTests -pl server -am package &&
      mv server/target/rondo/lib lib
      """;

  private final String commit;

  Release(String commit) {
    this.commit = commit;
  }

  /** The directory of jars. Skips the test in a copy of the sources without their history. */
  public Path lib() {
    String given = System.getProperty("rondo.lib." + commit);
    if (given != null) {
      return Path.of(given).toAbsolutePath();
    }
    Path home = Path.of("target", "release-" + commit).toAbsolutePath();
    if (!Files.isDirectory(home.resolve("lib"))) {
      Assumptions.assumeTrue(
          shell("git cat-file -e \"$1\"", home).exitCode() == 0, "needs git and commit " + commit);
      Program.Result built = shell(BUILD, home);
      if (built.exitCode() != 0) {
        throw new IllegalStateException(built.output());
      }
    }
    return home.resolve("lib");
  }

  private Program.Result shell(String script, Path home) {
    return Program.run(LIMIT, "", List.of("sh", "-c", script, "sh", commit, home.toString()));
  }
}
