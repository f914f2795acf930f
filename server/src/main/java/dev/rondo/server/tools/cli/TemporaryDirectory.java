package dev.rondo.server.tools.cli;

import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * RocksDB, Lua and Netty unpack their native libraries to the temporary directory. Hardened systems
 * mount that read-only or with {@code noexec}, and in a container it may be small or full; the data
 * directory then takes its place.
 */
final class TemporaryDirectory {
  /** About twice the size of the libraries. */
  private static final long NEEDED_BYTES = 32 << 20;

  private TemporaryDirectory() {}

  /** The JVM's option for another directory; empty if the usual one is fit, or no other one is. */
  static Optional<String> option(Path usual, Path dataDirectory) {
    Path own = dataDirectory.toAbsolutePath().resolve("tmp");
    // the start script divides the options at blanks
    if (canRunFrom(usual) || own.toString().chars().anyMatch(Character::isWhitespace)) {
      return Optional.empty();
    }
    try {
      DurableFiles.createDirectories(own);
    } catch (IOException reportedByTheNode) {
      return Optional.empty();
    }
    return canRunFrom(own) ? Optional.of("-Djava.io.tmpdir=" + own) : Optional.empty();
  }

  private static boolean canRunFrom(Path directory) {
    try {
      Path probe = Files.createTempFile(directory, "rondo-probe", "");
      try {
        return probe.toFile().setExecutable(true)
            && Files.isExecutable(probe)
            && probe.toFile().getUsableSpace() >= NEEDED_BYTES;
      } finally {
        Files.delete(probe);
      }
    } catch (IOException notWritable) {
      return false;
    }
  }
}
