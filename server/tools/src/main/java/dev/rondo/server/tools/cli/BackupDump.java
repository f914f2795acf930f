package dev.rondo.server.tools.cli;

import dev.rondo.server.command.dump.DumpedValue;
import dev.rondo.server.redis.rdb.DumpWriter;
import dev.rondo.server.tools.migration.Selection;
import dev.rondo.server.tools.restore.OpenBackup;
import dev.rondo.server.tools.restore.SavedKeys;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleConsumer;

/** Converts a backup to a dump file of Redis, without a running node. */
final class BackupDump {
  private BackupDump() {}

  /**
   * Adds the live keys and the functions of a backup to a file.
   *
   * @param progress receives the fraction that is done
   */
  static void write(
      OpenBackup backup, Selection selection, DumpWriter file, DoubleConsumer progress)
      throws IOException {
    file.functions(backup.functions().orElseThrow());
    SavedKeys keys = backup.keys();

    long nowMillis = InstantSource.system().millis();
    for (Optional<Map.Entry<Key, Entry>> next = keys.next(); next.isPresent(); next = keys.next()) {
      Key key = next.get().getKey();
      Entry entry = next.get().getValue();
      if (entry.isLive(nowMillis) && selection.includes(key)) {
        file.key(
            selection.inTarget(key),
            DumpedValue.ofAnySize(entry, nowMillis),
            entry.expireAtMillis());
      }
      progress.accept((double) key.slot() / Slots.COUNT);
    }
    if (keys.unreadable() > 0) {
      throw new IOException(keys.unreadable() + " keys of the backup cannot be read");
    }
  }
}
