package dev.rondo.storage;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * What the tests of all modules need besides a JDK. A test that lacks something is skipped with the
 * reason. With {@code -Drondo.required=true}, as in CI, it fails instead.
 */
public final class Prerequisites {

  private Prerequisites() {}

  /**
   * Skips or fails the test unless the condition holds. The reason says what "is not installed" or
   * "is missing", by which scripts/test lists it apart.
   */
  public static void require(boolean isPresent, String reason) {
    if (isPresent) {
      return;
    }
    if (Boolean.getBoolean("rondo.required")) {
      throw new AssertionError(reason + ", and -Drondo.required=true allows no skip");
    }
    Assumptions.abort(reason);
  }

  /** Returns the path of a program that the test needs. */
  public static Path requireProgram(String name) {
    Optional<Path> program = findProgram(name);
    require(program.isPresent(), name + " is not installed");
    return program.orElseThrow();
  }

  /** Looks for a program on the {@code PATH}. */
  public static Optional<Path> findProgram(String name) {
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.of(path.split(File.pathSeparator))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
