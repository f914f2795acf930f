package dev.rondo.server.config;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/**
 * The setting {@code include}, which is replaced by the settings of other files. Each part of a
 * name may have the wildcards {@code *}, {@code ?} and {@code [...]}. Then all matching files are
 * read, in the order of their names; there may be none. As in Redis, a relative name begins at the
 * directory of an earlier {@code dir}, or else at the process's working directory.
 */
final class Includes {
  private static final String INCLUDE = "include";
  private static final String HIDDEN = ".";
  private static final int MAX_DEPTH = 16;

  private final List<Assignment> result = new ArrayList<>();
  private final Deque<Path> open = new ArrayDeque<>();
  private Path directory = Path.of("").toAbsolutePath();

  private Includes() {}

  /** Whether an assignment is an {@code include}. */
  static boolean isInclude(Assignment assignment) {
    return assignment.name().equalsIgnoreCase(INCLUDE);
  }

  /**
   * The settings of a source with those of the files it includes, in order.
   *
   * @throws ConfigException when a file cannot be read, or includes itself
   */
  static List<Assignment> resolve(List<Assignment> assignments) {
    Includes includes = new Includes();
    includes.add(assignments);
    return includes.result;
  }

  private void add(List<Assignment> assignments) {
    for (Assignment assignment : assignments) {
      if (isInclude(assignment)) {
        include(assignment);
        continue;
      }
      if (assignment.name().equalsIgnoreCase(StorageSettings.DIR.name())
          && assignment.words().size() == 1) {
        directory = path(assignment.words().getFirst(), assignment.origin());
      }
      result.add(assignment);
    }
  }

  private void include(Assignment assignment) {
    if (assignment.words().size() != 1 || assignment.words().getFirst().isEmpty()) {
      throw ConfigException.malformed("include takes one file (" + assignment.origin() + ")");
    }
    String pattern = assignment.words().getFirst();
    for (Path path : files(pattern, assignment.origin())) {
      if (open.contains(path) || open.size() == MAX_DEPTH) {
        throw ConfigException.malformed(
            path + " is included again by what it includes (" + assignment.origin() + ")");
      }
      open.push(path);
      add(ConfigFile.read(path).assignments());
      open.pop();
    }
  }

  private Path path(String name, String origin) {
    try {
      return directory.resolve(name).normalize();
    } catch (InvalidPathException e) {
      throw ConfigException.malformed("not a path: " + e.getReason() + " (" + origin + ")");
    }
  }

  private List<Path> files(String pattern, String origin) {
    Path path = path(pattern, origin);
    if (!hasWildcard(pattern)) {
      return List.of(path);
    }
    List<Path> found = List.of(path.getRoot());
    try {
      for (Path part : path) {
        List<Path> next = new ArrayList<>();
        for (Path parent : found) {
          next.addAll(matches(parent, part.toString()));
        }
        found = next;
      }
    } catch (IOException | DirectoryIteratorException | PatternSyntaxException e) {
      throw ConfigException.file("cannot look for " + path + " (" + origin + "): " + e, e);
    }
    return found;
  }

  /**
   * The entries of a directory that match one part of a pattern; none when it is not a directory.
   */
  private static List<Path> matches(Path parent, String part) throws IOException {
    if (!hasWildcard(part)) {
      Path named = parent.resolve(part);
      return Files.exists(named) ? List.of(named) : List.of();
    }
    if (!Files.isDirectory(parent)) {
      return List.of();
    }
    // braces are literal characters in Redis
    String glob = part.replace("{", "\\{").replace("}", "\\}");
    List<Path> matches = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent, glob)) {
      for (Path entry : entries) {
        boolean isHidden = String.valueOf(entry.getFileName()).startsWith(HIDDEN);
        if (!isHidden || part.startsWith(HIDDEN)) {
          matches.add(entry);
        }
      }
    }
    matches.sort(null);
    return Collections.unmodifiableList(matches);
  }

  private static boolean hasWildcard(String pattern) {
    return pattern.chars().anyMatch(c -> c == '*' || c == '?' || c == '[');
  }
}
