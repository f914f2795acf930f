package dev.rondo.storage;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The repository's files, for a test in a module of any depth. A program that runs outside the
 * repository is given its root with {@code -Drondo.root}.
 */
public final class WorkingTree {

  /** An absolute path. */
  public static final Path ROOT = findRoot();

  private WorkingTree() {}

  /** Returns the absolute form of a path such as {@code scripts/rondo}. */
  public static Path resolve(String path) {
    return ROOT.resolve(path);
  }

  private static Path findRoot() {
    Path start = Path.of(System.getProperty("rondo.root", "")).toAbsolutePath().normalize();
    for (Path directory = start; directory != null; directory = directory.getParent()) {
      if (Files.exists(directory.resolve("mvnw"))) {
        return directory;
      }
    }
    throw new IllegalStateException(start + " is not in Rondo's repository");
  }
}
