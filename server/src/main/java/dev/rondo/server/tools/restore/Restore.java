package dev.rondo.server.tools.restore;

import dev.rondo.server.admin.backup.SavedParts;
import dev.rondo.server.tools.client.Pace;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/**
 * Sends the live keys of a backup to a target, at a limited rate.
 *
 * <p>Restored keys are new writes of the target, with clocks of its own. This works for a cluster
 * of any size, after FLUSHALL and after deletions: an entry with its old clock would lose against
 * them. Repeating a restore changes nothing, because the hybrid time of the present entry decides.
 * The cost: siblings are resolved by a restore, and each key takes the time of a write.
 */
public final class Restore {
  private static final int KEYS_PER_REPORT = 256;

  /** What a row takes on its way, beside its key and value. */
  private static final long OVERHEAD_BYTES = 64;

  private final RestoreTarget target;
  private final InstantSource clock;
  private final Pace pace;
  private final Progress progress;

  /** Receives the progress. */
  public interface Progress {
    /**
     * Is called frequently.
     *
     * @param fraction of the ring, 0 to 1
     */
    void at(long keys, long bytes, double fraction);
  }

  /**
   * What was done.
   *
   * @param keys living keys in the backup
   * @param written how many of them the target took
   * @param kept how many it has in a later version
   * @param dead deleted and expired keys that were left out
   * @param bytes sent
   */
  public record Outcome(long keys, long written, long kept, long dead, long bytes) {}

  private long keys;
  private long dead;
  private long bytes;

  /**
   * @param clock decides which keys have expired
   */
  public Restore(RestoreTarget target, InstantSource clock, Pace pace, Progress progress) {
    this.target = target;
    this.clock = clock;
    this.pace = pace;
    this.progress = progress;
  }

  /**
   * Restores all keys; call it once.
   *
   * @throws IOException when the target fails; what was put until then stays
   */
  public Outcome run(SavedKeys saved) throws IOException {
    for (Optional<Map.Entry<Key, Entry>> next = saved.next();
        next.isPresent();
        next = saved.next()) {
      Key key = next.get().getKey();
      Entry entry = next.get().getValue();
      if (!entry.isLive(clock.millis())) {
        dead++;
        continue;
      }
      if (SavedParts.isFor(entry)) {
        sendInParts(key, entry);
      } else {
        target.put(key, rowOf(key, entry));
      }
      if (++keys % KEYS_PER_REPORT == 0) {
        report(key);
      }
    }
    long written = target.drain();
    return new Outcome(keys, written, keys - written, dead, bytes);
  }

  private void sendInParts(Key key, Entry entry) throws IOException {
    SavedParts parts = new SavedParts(entry);
    int elements = 0;
    for (Entry part = parts.next(clock.millis()); part != null; part = parts.next(clock.millis())) {
      if (elements > 0) {
        target.append(key, rowOf(key, part), elements);
      } else if (!target.begin(key, rowOf(key, part))) {
        return;
      }
      elements += ((MapElements) part.elements()).size();
      report(key);
    }
    target.finish(key, entry.expireAtMillis());
  }

  /** Encodes an entry, and waits until the rate limit allows it to be sent. */
  private byte[] rowOf(Key key, Entry entry) throws IOException {
    byte[] row = EntryCodec.encode(StoredRow.of(entry));
    long size = key.bytes().length + row.length + OVERHEAD_BYTES;
    bytes += size;
    pace.sent(size);
    return row;
  }

  private void report(Key key) {
    progress.at(keys, bytes, (double) key.slot() / Slots.COUNT);
  }
}
