package dev.rondo.storage.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private directory to which a native library is unpacked while it is loaded. It has a random
 * name and admits only its owner, so no other user can choose the code. A loaded library does not
 * need its file, so only a process that is killed during the load leaves the directory behind, and
 * a later process deletes it.
 */
public final class LibraryDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LibraryDirectory.class);

  private static final String PREFIX = "rondo-native-";

  /** The age of a directory that no load can still be using. */
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

  private final Path path;

  private LibraryDirectory(Path path) {
    this.path = path;
  }

  /** Creates one in Java's temporary directory. */
  public static LibraryDirectory create() throws IOException {
    return createIn(Path.of(System.getProperty("java.io.tmpdir")));
  }

  static LibraryDirectory createIn(Path parent) throws IOException {
    return new LibraryDirectory(Files.createTempDirectory(parent.toAbsolutePath(), PREFIX));
  }

  public Path path() {
    return path;
  }

  /** Deletes this directory, and those that killed processes of the same user have left. */
  @Override
  public void close() {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(path.getParent(), PREFIX + "*")) {
      Instant limit = Files.getLastModifiedTime(path).toInstant().minus(ABANDONED_AFTER);
      for (Path other : all) {
        if (Files.isDirectory(other, NOFOLLOW_LINKS)
            && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(path))
            && Files.getLastModifiedTime(other).toInstant().isBefore(limit)) {
          delete(other);
        }
      }
    } catch (IOException e) {
      LOG.debug("abandoned libraries are left to the next start", e); // another process was faster
    }
    delete(path);
  }

  private static void delete(Path directory) {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(directory);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", directory, e.toString());
    }
  }
}
