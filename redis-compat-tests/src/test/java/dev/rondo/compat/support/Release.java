package dev.rondo.compat.support;

import dev.rondo.storage.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The jars of an earlier version. They never change, so they are built once from the repository's
 * history, and kept in {@code ~/.cache/rondo}. A system property such as {@code rondo.lib.b1369443}
 * names another directory that has them.
 */
public enum Release {
  /** The oldest version whose data must open. */
  FIRST("f181f16"),
  /** The last version whose rings have no bootstrap time, and whose metadata has other formats. */
  FIRST_NUMBERED("b733965d"),

  /** The last version whose cluster has to be stopped for an upgrade. */
  BEFORE_PREVIOUS("b1369443"),
  /** The version that this one talks to. */
  PREVIOUS("9e4e7d4d9");

  private static final Duration LIMIT = Duration.ofMinutes(15);

  /** The jars appear with one rename, because other builds may look for them meanwhile. */
  private static final String BUILD =
      """
      mkdir -p "$2" && work="$(mktemp -d "$2/build-XXXXXX")" && trap 'rm -rf "$work"' EXIT &&
        trap 'exit 130' INT TERM HUP &&
        git -C .. archive "$1" | tar -x -C "$work" &&
        cd "$work" && rm -rf ./*/src/test server/*/src/test &&
        ./mvnw -B -ntp -q -Pfast -DskipTests -pl :rondo-server -am package &&
        { mv server/target/rondo/lib "$2" || test -d "$2/lib"; }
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
    Path home = Path.of(System.getProperty("user.home"), ".cache", "rondo", "release-" + commit);
    if (!Files.isDirectory(home.resolve("lib"))) {
      Prerequisites.require(
          shell("git cat-file -e \"$1\"", home).exitCode() == 0,
          "the Git history with commit " + commit + " is missing");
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
