package dev.rondo.storage.table;

import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What this module knows about the files in RocksDB's directory. */
public final class TableFiles {
  private static final Pattern NAMED =
      Pattern.compile("/(CURRENT|MANIFEST-\\d+|\\d+\\.(?:sst|blob))\\b");
  private static final Pattern READ = Pattern.compile("random read: (.+?\\.(?:sst|blob)): ");

  private TableFiles() {}

  /** The file that names the manifest, which lists all others. */
  public static Path current(Path directory) {
    return directory.resolve("CURRENT");
  }

  /** Whether a file has only bodies, so that all other rows can do without it. */
  public static boolean isBlob(Path file) {
    return file.toString().endsWith(".blob");
  }

  /** Whether a directory has table files. RocksDB would delete them when it creates a database. */
  public static boolean hasRows(Path directory) throws IOException {
    return !named(directory, "\\d+\\.sst").isEmpty();
  }

  /** The files that the message of a failed start names, and that do not exist. */
  public static List<Path> missingIn(String message, Path directory) {
    return NAMED
        .matcher(message)
        .results()
        .map(name -> directory.resolve(name.group(1)))
        .filter(Files::notExists)
        .distinct()
        .toList();
  }

  /** Whether a read has failed because its file is gone. The system's own text is translated. */
  static boolean isAboutMissingFile(String message) {
    Matcher file = READ.matcher(message);
    return file.find() && Files.notExists(Path.of(file.group(1)));
  }

  /** Writes {@link #current} again; false unless there is exactly one manifest. */
  public static boolean restoreCurrent(Path directory) throws IOException {
    List<String> manifests = named(directory, "MANIFEST-\\d+");
    if (manifests.size() == 1) {
      byte[] line = (manifests.getFirst() + "\n").getBytes(StandardCharsets.US_ASCII);
      DurableFiles.write(current(directory), line);
    }
    return manifests.size() == 1;
  }

  private static List<String> named(Path directory, String pattern) throws IOException {
    return Directories.list(directory).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> name.matches(pattern))
        .toList();
  }
}
