package dev.rondo.server.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.json.Json;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The record that a backup is complete. It is written when all parts are stored, beside each of
 * them; see {@code server/BACKUP.md}.
 *
 * @param nodes the ids of those that wrote a part
 * @param bytes the size of all parts
 * @param keys the sum of DBSIZE of all databases before or after the backup, whichever is lower;
 *     null if unknown
 * @param dataCentre the only one that was backed up; null for the whole cluster
 * @param sha256 of the text without it; only the summary of an encrypted backup has one
 */
public record BackupSummary(
    long version,
    List<String> nodes,
    long bytes,
    @Nullable Long keys,
    @Nullable String dataCentre,
    @Nullable String sha256) {
  static final String FILE = "COMPLETE";

  private static final int VERSION = 1;

  /** Release 0.2.0 must not take a regional backup for a whole one. */
  private static final int REGIONAL_VERSION = 2;

  private static final int CHECKSUM_VERSION = 3;

  /** Keys are counted while clients write, so a tenth of them and this many more may be missing. */
  private static final int COUNT_TOLERANCE = 100;

  public BackupSummary {
    nodes = List.copyOf(nodes);
  }

  public static BackupSummary of(List<String> nodes, long bytes, @Nullable Long keys) {
    return new BackupSummary(VERSION, nodes, bytes, keys, null, null);
  }

  /** This summary for a backup of one data centre. */
  public BackupSummary limitedTo(String region) {
    return new BackupSummary(REGIONAL_VERSION, nodes, bytes, keys, region, null);
  }

  /** This summary in a form in which each changed byte is noticed. */
  BackupSummary withChecksum() {
    String text =
        new BackupSummary(CHECKSUM_VERSION, nodes, bytes, keys, dataCentre, null).encode();
    return new BackupSummary(
        CHECKSUM_VERSION, nodes, bytes, keys, dataCentre, Digests.sha256(text.getBytes(UTF_8)));
  }

  /** Why the number of keys in the parts is implausible; empty if it is not. */
  public Optional<String> shortfall(long found) {
    return shortfall(keys, found);
  }

  /**
   * A warning if far fewer keys were found than the cluster had.
   *
   * @param keys the cluster's number of keys; null if it is unknown
   */
  public static Optional<String> shortfall(@Nullable Long keys, long found) {
    return keys == null || found >= keys - keys / 10 - COUNT_TOLERANCE
        ? Optional.empty()
        : Optional.of("the parts have %,d keys, but the cluster had %,d".formatted(found, keys));
  }

  public String encode() {
    return Json.of(this);
  }

  /**
   * Reads a summary.
   *
   * @param where what messages call it
   * @throws BackupException if it is corrupt or of a newer version
   */
  public static BackupSummary decode(String text, String where) {
    BackupSummary summary =
        JsonFile.read(text, where, BackupSummary.class, BackupSummary::version, CHECKSUM_VERSION);
    if ((summary.version == CHECKSUM_VERSION || summary.sha256 != null)
        && !summary.withChecksum().encode().equals(text)) {
      throw new BackupException(where + " is damaged: its checksum does not match its fields");
    }
    return summary;
  }
}
