package dev.rondo.server.admin.backup;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends the live keys of a backup to a target, in rate-limited batches.
 *
 * <p>Restored keys are new writes of the target, with clocks of its own. This works for a cluster
 * of any size, after FLUSHALL and after deletions: an entry with its old clock would lose against
 * them. Repeating a restore changes nothing, because the hybrid time of the present entry decides.
 * The cost: siblings are settled by a restore, and each key takes the time of a write.
 */
public final class Restore {
  private static final int MAX_BATCH_ROWS = 256;
  private static final long MAX_BATCH_BYTES = 1L << 20;

  private final RestoreTarget target;
  private final InstantSource clock;
  private final Pace pace;
  private final Progress progress;

  /** Lets time pass between batches. */
  public interface Pace {
    /** Counts sent bytes, and returns when more may be sent. */
    void sent(long bytes) throws InterruptedException;
  }

  /** Receives the progress. */
  public interface Progress {
    /**
     * Is called after each batch.
     *
     * @param fraction of the ring, 0 to 1
     */
    void at(Outcome soFar, double fraction);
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

  private final Map<Integer, List<RestoreTarget.Row>> batches = new TreeMap<>();
  private int batchedRows;
  private long batchedBytes;
  private long keys;
  private long written;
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
  public Outcome run(SavedKeys saved) throws IOException, InterruptedException {
    int slot = 0;
    for (Optional<Map.Entry<Key, Entry>> next = saved.next();
        next.isPresent();
        next = saved.next()) {
      Key key = next.get().getKey();
      slot = key.slot();
      Entry entry = next.get().getValue();
      if (!entry.isLive(clock.millis())) {
        dead++;
      } else if (SavedParts.isFor(entry)) {
        sendInParts(key, entry);
      } else {
        add(key, entry);
      }
      if (batchedRows >= MAX_BATCH_ROWS || batchedBytes >= MAX_BATCH_BYTES) {
        send((double) slot / Slots.COUNT);
      }
    }
    send(1);
    return outcome();
  }

  private void sendInParts(Key key, Entry entry) throws IOException, InterruptedException {
    keys++;
    SavedParts parts = new SavedParts(entry);
    int elements = 0;
    for (Entry part = parts.next(clock.millis()); part != null; part = parts.next(clock.millis())) {
      RestoreTarget.Row row = rowOf(key, part);
      if (elements > 0) {
        target.append(key.database(), row, elements);
      } else if (!target.begin(key.database(), row)) {
        return;
      }
      elements += ((MapElements) part.elements()).size();
      bytes += row.bytes();
      progress.at(outcome(), (double) key.slot() / Slots.COUNT);
      pace.sent(row.bytes());
    }
    target.finish(key.database(), key.bytes(), entry.expireAtMillis());
    written++;
  }

  private static RestoreTarget.Row rowOf(Key key, Entry entry) {
    return new RestoreTarget.Row(key.bytes(), EntryCodec.encode(StoredRow.of(entry)));
  }

  private void add(Key key, Entry entry) {
    RestoreTarget.Row row = rowOf(key, entry);
    batches.computeIfAbsent(key.database(), any -> new ArrayList<>()).add(row);
    batchedRows++;
    batchedBytes += row.bytes();
    keys++;
  }

  private void send(double fraction) throws IOException, InterruptedException {
    for (Map.Entry<Integer, List<RestoreTarget.Row>> batch : batches.entrySet()) {
      written += target.put(batch.getKey(), batch.getValue());
    }
    batches.clear();
    long sent = batchedBytes;
    bytes += sent;
    batchedRows = 0;
    batchedBytes = 0;
    progress.at(outcome(), fraction);
    pace.sent(sent);
  }

  private Outcome outcome() {
    long given = keys - batchedRows;
    return new Outcome(keys, written, given - written, dead, bytes);
  }
}
