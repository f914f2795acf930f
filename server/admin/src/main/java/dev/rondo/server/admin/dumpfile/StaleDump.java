package dev.rondo.server.admin.dumpfile;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup job made for Redis sends BGSAVE and then copies the dump file. Rondo never writes that
 * file, so the job would copy Redis's last one forever. Where Redis would replace the file, Rondo
 * renames it, and the job fails.
 */
public final class StaleDump {
  private static final Logger LOG = LoggerFactory.getLogger(StaleDump.class);

  private StaleDump() {}

  /** Renames the dump file in the data directory, if there is one. */
  public static void setAside(Config config) throws IOException {
    Path directory = config.get(StorageSettings.DIR).toAbsolutePath().normalize();
    Path dump = directory.resolve(config.get(StorageSettings.DBFILENAME)).normalize();
    // any client may set dbfilename, which must not get other files renamed
    if (directory.equals(dump.getParent()) && DumpFile.hasHeader(dump)) {
      Path stale =
          Path.of(dump + ".stale-" + Files.getLastModifiedTime(dump).toInstant().getEpochSecond());
      DurableFiles.move(dump, stale);
      LOG.warn(
          "{} has old data and was renamed to {}. For a current dump, run: rondo export FILE.rdb",
          dump,
          stale.getFileName());
    }
  }
}
