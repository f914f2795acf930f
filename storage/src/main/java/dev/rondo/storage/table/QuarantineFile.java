package dev.rondo.storage.table;

import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the bytes of unreadable rows for people to examine: the file {@code QUARANTINE} in the
 * data directory, one line for each row, specified in {@code storage/FORMAT.md}. Thread-safe; may
 * wait for the disk.
 */
public final class QuarantineFile {
  public static final String NAME = "QUARANTINE";

  /** The file grows no further than this. */
  static final long MAX_BYTES = 16L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(QuarantineFile.class);

  private final Path file;
  private final InstantSource clock;

  public QuarantineFile(Path directory, InstantSource clock) {
    this.file = directory.resolve(NAME);
    this.clock = clock;
  }

  /** Adds a line. A failure is only logged. */
  public synchronized void keep(Key key, byte[] bytes) {
    HexFormat hex = HexFormat.of();
    String line =
        "%s %d %s %s%n"
            .formatted(
                clock.instant(), key.database(), hex.formatHex(key.bytes()), hex.formatHex(bytes));
    try {
      long size = Files.exists(file) ? Files.size(file) : 0;
      if (size + line.length() > MAX_BYTES) {
        LOG.warn("{} is full: the bytes of {} are not kept", file, key);
        return;
      }
      Files.writeString(
          file,
          line,
          StandardCharsets.US_ASCII,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      LOG.warn("the bytes of {} cannot be kept in {}", key, file, e);
    }
  }
}
