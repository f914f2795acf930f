package dev.rondo.server.tools.cli;

import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * RocksDB, Lua and Netty unpack their native libraries to the temporary directory. Hardened systems
 * mount that read-only or with {@code noexec}, in a container it may be small or full, and other
 * users may be able to replace its files; the data directory then takes its place.
 */
final class TemporaryDirectory {
  /** About twice the size of the libraries. */
  private static final long NEEDED_BYTES = 32 << 20;

  private static final int WRITABLE_BY_OTHERS = 0b000_010_010;
  private static final int STICKY = 1 << 9;

  private TemporaryDirectory() {}

  /** The JVM's option for another directory; empty if the usual one is fit, or no other one is. */
  static Optional<String> option(Path usual, Path dataDirectory) {
    Path own = dataDirectory.toAbsolutePath().resolve("tmp");
    // the start script divides the options at blanks
    if (canRunFrom(usual, true) || own.toString().chars().anyMatch(Character::isWhitespace)) {
      return Optional.empty();
    }
    try {
      DurableFiles.createDirectories(own);
    } catch (IOException reportedByTheNode) {
      return Optional.empty();
    }
    return canRunFrom(own, false) ? Optional.of("-Djava.io.tmpdir=" + own) : Optional.empty();
  }

  /**
   * @param isShared false within the data directory, whose users are trusted
   */
  private static boolean canRunFrom(Path directory, boolean isShared) {
    try {
      Path probe = Files.createTempFile(directory, "rondo-probe", "");
      try {
        return probe.toFile().setExecutable(true)
            && Files.isExecutable(probe)
            && (!isShared || protectsFiles(directory, probe))
            && probe.toFile().getUsableSpace() >= NEEDED_BYTES;
      } finally {
        Files.delete(probe);
      }
    } catch (IOException notWritable) {
      return false;
    }
  }

  /** Whether only root and the owner of a file in the directory can rename or delete that file. */
  private static boolean protectsFiles(Path directory, Path file) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return true;
    }
    int mode = (int) Files.getAttribute(directory, "unix:mode");
    Object owner = Files.getAttribute(directory, "unix:uid");
    return (owner.equals(0) || owner.equals(Files.getAttribute(file, "unix:uid")))
        && ((mode & WRITABLE_BY_OTHERS) == 0 || (mode & STICKY) != 0);
  }
}
