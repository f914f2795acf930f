package dev.rondo.server.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Native libraries that were unpacked to the temporary directory. RocksDB unpacks its own, 17 MB,
 * at every start, and deletes it on a normal exit. A killed process would leave the file behind.
 *
 * <p>Linux needs the file no more once the library is loaded. Only files that this process itself
 * has loaded are deleted, so nodes that start at the same time do not get in each other's way. On
 * other systems nothing happens here.
 */
public final class UnpackedLibraries {
  private static final Logger LOG = LoggerFactory.getLogger(UnpackedLibraries.class);

  /** Where Linux lists the files that a process has in its memory. */
  private static final Path LOADED = Path.of("/proc/self/maps");

  private static final String NAME = "librocksdbjni";

  private UnpackedLibraries() {}

  /** Deletes those that this process has loaded. */
  public static void delete() {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath().normalize();
    if (!Files.isReadable(LOADED)) {
      return;
    }
    try (Stream<String> lines = Files.lines(LOADED)) {
      for (Path library : unpacked(lines, temporary)) {
        Files.deleteIfExists(library);
      }
    } catch (IOException e) {
      LOG.warn("an unpacked library cannot be deleted from {}", temporary, e);
    }
  }

  /**
   * Finds the unpacked libraries among the memory-mapped files.
   *
   * @param maps lines whose sixth field is a file's path
   */
  static List<Path> unpacked(Stream<String> maps, Path temporary) {
    return maps.filter(line -> line.contains("/" + NAME))
        .map(line -> Path.of(line.substring(line.indexOf('/'))))
        .filter(file -> temporary.equals(file.getParent()))
        .distinct()
        .toList();
  }
}
