package dev.rondo.server.admin.backup;

import dev.rondo.server.process.WholeFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When this node last took part in a successful backup. A file keeps that over restarts.
 * Thread-safe.
 */
public final class LastBackup {
  private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);

  private final WholeFile file;
  private final InstantSource clock;
  private volatile @Nullable Long millis;

  public LastBackup(WholeFile file, InstantSource clock) {
    this.file = file;
    this.clock = clock;
    byte[] saved = file.load();
    try {
      millis =
          saved == null
              ? null
              : Instant.parse(new String(saved, StandardCharsets.US_ASCII).strip()).toEpochMilli();
    } catch (DateTimeParseException e) {
      LOG.warn("the time of the last backup cannot be decoded", e);
    }
  }

  /** Since 1970; null for never. */
  public @Nullable Long millis() {
    return millis;
  }

  /**
   * A backup has succeeded. That remains a success if the data directory has no room for its time.
   */
  public void written() {
    Instant now = clock.instant();
    millis = now.toEpochMilli();
    try {
      file.save((now + "\n").getBytes(StandardCharsets.US_ASCII));
    } catch (UncheckedIOException e) {
      LOG.warn("the time of the last backup cannot be saved", e);
    }
  }
}
