package dev.rondo.server.tools.restore;

import dev.rondo.server.admin.backup.Overwrite;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
  private final Scope scope;
  private final InstantSource clock;
  private final Pace pace;
  private final Progress progress;

  /**
   * Which keys are sent.
   *
   * @param inTarget where a key is restored; empty to leave it out
   * @param takenMillis if the target keeps its own TTLs, the time of the backup: a key that was
   *     live then is sent although it has expired since, because it may have been renewed.
   *     Otherwise null
   */
  public record Scope(Function<Key, Optional<Key>> inTarget, @Nullable Long takenMillis) {}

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
   * @param keys living keys in the backup, within the scope
   * @param written how many of them the target took
   * @param dead deleted and expired keys that were left out
   * @param bytes sent
   */
  public record Outcome(long keys, long written, long dead, long bytes) {}

  private long keys;
  private long dead;
  private long bytes;

  /**
   * @param clock decides which keys have expired
   */
  public Restore(
      RestoreTarget target, Scope scope, InstantSource clock, Pace pace, Progress progress) {
    this.target = target;
    this.scope = scope;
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
      Optional<Key> key = scope.inTarget().apply(next.get().getKey());
      if (key.isPresent()) {
        send(key.get(), next.get().getValue());
      }
      if (saved.count() % KEYS_PER_REPORT == 0) {
        report(next.get().getKey());
      }
    }
    return new Outcome(keys, target.drain(), dead, bytes);
  }

  private void send(Key key, Entry saved) throws IOException {
    Long takenMillis = scope.takenMillis();
    Entry entry = takenMillis != null && saved.isLive(takenMillis) ? withoutExpiry(saved) : saved;
    if (!entry.isLive(clock.millis())) {
      dead++;
      return;
    }
    keys++;
    // the first part would replace the fields that show a logout
    if (SavedParts.isFor(entry) && !(takenMillis != null && Overwrite.isSpringSession(entry))) {
      sendInParts(key, entry, saved.expireAtMillis());
    } else {
      target.put(key, rowOf(key, entry));
    }
  }

  private static Entry withoutExpiry(Entry entry) {
    return new Entry(
        entry.type(),
        entry.version(),
        Entry.NO_EXPIRY,
        entry.expiryHybridTime(),
        entry.createdMillis(),
        entry.elements());
  }

  private void sendInParts(Key key, Entry entry, long expireAtMillis) throws IOException {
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
    target.finish(key, expireAtMillis);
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
