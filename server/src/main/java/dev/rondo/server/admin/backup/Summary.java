package dev.rondo.server.admin.backup;

import dev.rondo.server.support.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record that a backup is complete. It is written when all parts are stored, beside each of
 * them; see {@code server/BACKUP.md}.
 *
 * @param nodes the ids of those that wrote a part
 * @param bytes the size of all parts
 * @param keys the sum of DBSIZE of all databases when the backup began; null if unknown
 */
public record Summary(long version, List<String> nodes, long bytes, @Nullable Long keys) {
  static final String FILE = "COMPLETE";

  private static final int VERSION = 1;

  public Summary {
    nodes = List.copyOf(nodes);
  }

  public static Summary of(List<String> nodes, long bytes, @Nullable Long keys) {
    return new Summary(VERSION, nodes, bytes, keys);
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
  public static Summary decode(String text, String where) {
    return JsonFile.read(text, where, Summary.class, Summary::version, VERSION);
  }
}
