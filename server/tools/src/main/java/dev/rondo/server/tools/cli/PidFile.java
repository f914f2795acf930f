package dev.rondo.server.tools.cli;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ProcessSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The setting {@code pidfile}: a file that holds the process id while the node runs. As in Redis, a
 * node runs without the file when it cannot be written.
 */
record PidFile(@Nullable Path path) {
  private static final Logger LOG = LoggerFactory.getLogger(PidFile.class);

  static PidFile write(Config config) {
    Path path = ProcessSettings.file(config, ProcessSettings.PIDFILE);
    if (path == null) {
      return new PidFile(null);
    }
    try {
      Path directory = path.getParent();
      if (directory != null) {
        Files.createDirectories(directory);
      }
      Files.writeString(path, ProcessHandle.current().pid() + "\n");
      // for monitoring, despite the umask that protects the data
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
    } catch (IOException e) {
      LOG.warn("cannot write pid file {}: {}", path, e.toString());
      return new PidFile(null);
    }
    return new PidFile(path);
  }

  void delete() {
    if (path == null) {
      return;
    }
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.warn("cannot delete pid file {}: {}", path, e.toString());
    }
  }
}
