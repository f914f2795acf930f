package dev.rondo.server.admin.backup;

import dev.rondo.server.json.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The users and cluster-wide settings in a part; see {@code server/BACKUP.md}.
 *
 * @param users as ACL LIST shows them, with one character for each byte
 * @param settings the values by name
 */
public record SavedSettings(long version, List<String> users, Map<String, String> settings) {
  public static final String FILE = "SETTINGS";

  private static final int VERSION = 1;

  public static SavedSettings of(List<String> users, Map<String, String> settings) {
    return new SavedSettings(VERSION, List.copyOf(users), new TreeMap<>(settings));
  }

  String encode() {
    return Json.of(this);
  }

  public static SavedSettings decode(String text, String where) {
    return JsonFile.read(text, where, SavedSettings.class, SavedSettings::version, VERSION);
  }
}
