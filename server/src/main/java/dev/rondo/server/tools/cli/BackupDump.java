package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupSet;
import dev.rondo.server.admin.backup.SavedKeys;
import dev.rondo.server.command.dump.DumpedValue;
import dev.rondo.server.redis.rdb.DumpWriter;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.tools.migration.Selection;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleConsumer;

/** Converts a backup to a dump file of Redis, without a running node. */
final class BackupDump {
  private BackupDump() {}

  /**
   * Adds the live keys and the functions of a backup to a file.
   *
   * @param name of the backup; empty for the latest
   * @param progress receives the fraction that is done
   */
  static void write(
      List<Path> from, String name, Selection selection, DumpWriter file, DoubleConsumer progress)
      throws IOException {
    BackupSet backup = BackupSet.find(from, name);
    if (!backup.coversAllKeys()) {
      throw new IOException(
          "backup %s lacks the parts of the nodes %s, so keys would be missing"
              .formatted(backup.name(), backup.missingNodes()));
    }
    backup.verify();
    file.functions(Files.readAllBytes(backup.latest().functions()));
    List<Path> parts = backup.parts().stream().map(BackupSet.Part::directory).toList();
    Path logs = Files.createTempDirectory("rondo-export");
    try (SavedKeys keys = SavedKeys.open(parts, logs)) {
      write(keys, selection, file, progress);
    } finally {
      Directories.delete(logs);
    }
  }

  private static void write(
      SavedKeys keys, Selection selection, DumpWriter file, DoubleConsumer progress)
      throws IOException {
    RdbPayload payloads = new RdbPayload();
    long nowMillis = InstantSource.system().millis();
    for (Optional<Map.Entry<Key, Entry>> next = keys.next(); next.isPresent(); next = keys.next()) {
      Key key = next.get().getKey();
      Entry entry = next.get().getValue();
      if (entry.isLive(nowMillis) && selection.includes(key)) {
        file.key(
            selection.inTarget(key),
            payloads.dumpInParts(DumpedValue.ofAnySize(entry, nowMillis)),
            entry.expireAtMillis());
      }
      progress.accept((double) key.slot() / Slots.COUNT);
    }
    if (keys.unreadable() > 0) {
      throw new IOException(keys.unreadable() + " keys of the backup cannot be read");
    }
  }
}
