package dev.rondo.compat.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * The jars of the first release, built from the repository's history and kept in {@code target}.
 */
public final class FirstRelease {
  private static final String COMMIT = "f181f16";
  private static final Duration LIMIT = Duration.ofMinutes(15);
  private static final String BUILD =
      """
      mkdir -p "$2" && git -C .. archive "$1" | tar -x -C "$2" && cd "$2" &&
      cp ../../../.mvn/jvm.config .mvn &&
      ./mvnw -B -ntp -q -Pfast -Dmaven.test.skip=true -pl server -am package &&
      mv server/target/rondo/lib lib
      """;

  private FirstRelease() {}

  /** The directory of jars. Skips the test in a copy of the sources without their history. */
  public static Path lib() {
    Path home = Path.of("target", "first-release").toAbsolutePath();
    if (!Files.isDirectory(home.resolve("lib"))) {
      Assumptions.assumeTrue(
          shell("git cat-file -e \"$1\"", home).exitCode() == 0, "needs git and commit " + COMMIT);
      Program.Result built = shell(BUILD, home);
      if (built.exitCode() != 0) {
        throw new IllegalStateException(built.output());
      }
    }
    return home.resolve("lib");
  }

  private static Program.Result shell(String script, Path home) {
    return Program.run(LIMIT, "", List.of("sh", "-c", script, "sh", COMMIT, home.toString()));
  }
}
