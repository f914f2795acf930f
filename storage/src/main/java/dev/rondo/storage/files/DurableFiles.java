package dev.rondo.storage.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes, moves and makes files and directories so that they are on the disk when the call returns.
 *
 * <p>Forcing a file saves its content but not its name: the name belongs to the directory, which is
 * forced after it (fsync(2), "Notes").
 */
public final class DurableFiles {
  private static final String UNFINISHED = ".new";
  private static final Set<PosixFilePermission> OWNER_ONLY =
      Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

  private DurableFiles() {}

  /**
   * Gives a file this content. After a failure of the machine the file has the old content or the
   * new one, never a part of it.
   */
  public static void write(Path file, byte[] content, FileAttribute<?>... attributes)
      throws IOException {
    Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
    try (FileChannel channel =
        FileChannel.open(
            unfinished,
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE),
            attributes)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    move(unfinished, file);
  }

  /** Whether a file is what {@link #write} leaves when it is interrupted. */
  public static boolean isUnfinished(Path file) {
    return file.toString().endsWith(UNFINISHED);
  }

  /** As {@link #write}; only the system user that the process runs as can read the file. */
  public static void writePrivately(Path file, byte[] content) throws IOException {
    write(file, content, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
  }

  /**
   * Gives a file or a directory another name in the same directory. Its content must be on the disk
   * already. A file of that name is replaced.
   */
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    force(parent(to));
  }

  /** Makes a directory and those above it that are missing. */
  public static void createDirectories(Path directory, FileAttribute<?>... attributes)
      throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = parent(directory);
    createDirectories(parent, attributes);
    Files.createDirectories(directory, attributes);
    force(parent);
  }

  /** Saves the names in a directory and in all directories below it. */
  public static void forceDirectories(Path root) throws IOException {
    List<Path> directories;
    try (Stream<Path> tree = Files.walk(root)) {
      directories = tree.filter(Files::isDirectory).toList();
    }
    for (Path directory : directories) {
      force(directory);
    }
  }

  /** Saves the content of a file, or the names in a directory. */
  public static void force(Path path) throws IOException {
    boolean wasInterrupted = false;
    try {
      while (true) {
        wasInterrupted |= Thread.interrupted();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
          channel.force(true);
          return;
        } catch (ClosedByInterruptException asAtAShutdown) {
          wasInterrupted = true; // a log whose forcing has failed accepts nothing more
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Gives a file that never changes a second name; copies it where the disk has no links. */
  public static void linkOrCopy(Path file, Path target) throws IOException {
    try {
      Files.createLink(target, file);
    } catch (IOException | UnsupportedOperationException noLinks) {
      Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
      force(target);
    }
  }

  private static Path parent(Path file) {
    return file.toAbsolutePath().resolveSibling(".").normalize();
  }
}
