package dev.rondo.server.tools.restore;

import dev.rondo.storage.files.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private temporary directory for files that contain sessions. It is also deleted when a signal
 * ends the process. After SIGKILL or a crash its lock is free, and the next process deletes it.
 */
public final class ScratchDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectory.class);
  private static final String PREFIX = "rondo-restore";
  private static final String LOCK = "IN-USE";

  private final Path path;
  private final FileChannel lock;
  private final Thread atExit = new Thread(this::deleteAtExit, "rondo-cleanup");

  public ScratchDirectory(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, PREFIX);
    deleteAbandoned(parent, path);
    // the file gets its name once it is locked, so that no other process finds it free
    Path unnamed = Files.createFile(path.resolve(LOCK + ".new"));
    lock = FileChannel.open(unnamed, StandardOpenOption.WRITE);
    var _ = lock.lock();
    Files.move(unnamed, path.resolve(LOCK));
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  private static void deleteAbandoned(Path parent, Path own) throws IOException {
    try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path other : others) {
        try {
          if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))) {
            deleteUnlessLocked(other);
          }
        } catch (FileSystemException | OverlappingFileLockException e) {
          LOG.debug("{} is in use, or is no scratch directory", other, e);
        }
      }
    }
  }

  private static void deleteUnlessLocked(Path directory) throws IOException {
    try (FileChannel file = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
      if (file.tryLock() != null) {
        Directories.delete(directory);
      }
    }
  }

  public Path path() {
    return path;
  }

  private void deleteAtExit() {
    try {
      delete();
    } catch (IOException e) {
      LOG.error("{} contains sessions, and cannot be deleted", path, e);
    }
  }

  /** Renames the directory first, because at exit other threads may still be adding files. */
  private synchronized void delete() throws IOException {
    try (lock) {
      if (Files.exists(path)) {
        Directories.delete(Files.move(path, Path.of(path + ".deleted")));
      }
    }
  }

  @Override
  public void close() throws IOException {
    delete();
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException exiting) {
      // the hook finds nothing left to delete
    }
  }
}
