package dev.rondo.server.admin.backup;

import dev.rondo.server.json.JsonReader;
import java.util.function.ToLongFunction;

/** Reads the files of a backup that are JSON objects with a version. */
final class JsonFile {
  private JsonFile() {}

  static <T extends Record> T read(
      String text, String where, Class<T> type, ToLongFunction<T> version, int knownVersion) {
    T value;
    try {
      value = JsonReader.read(text, type);
    } catch (IllegalArgumentException e) {
      throw new BackupException(where + " is damaged: " + e.getMessage(), e);
    }
    if (version.applyAsLong(value) > knownVersion) {
      throw new BackupException(where + " has a version that this program does not know");
    }
    return value;
  }
}
