package dev.rondo.cluster.data.flush;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the flushed rows of databases that cannot simply be emptied, because they have later rows
 * as well. That happens only on a node that applies a flush late. Thread-safe.
 */
final class FlushSweep {
  private static final Logger LOG = LoggerFactory.getLogger(FlushSweep.class);
  private static final int CHUNK_ROWS = 1000;
  private static final int ROWS_AT_ONCE = 16;

  private final Replica local;

  /** The databases to sweep, each with the flush time that its sweep has to reach. */
  private final Map<Integer, Long> due = new ConcurrentHashMap<>();

  private volatile boolean isRunning;

  FlushSweep(Replica local) {
    this.local = local;
  }

  /** To be called before the store has the flush time, so that no request sees a flushed row. */
  void add(int database, long time) {
    due.merge(database, time, Math::max);
  }

  /** Drops the sweeps of flushes that the store does not have; not while one is being applied. */
  void dropUnapplied() {
    due.entrySet().removeIf(each -> local.store().flushedUpTo(each.getKey()) < each.getValue());
  }

  boolean isDone() {
    return due.isEmpty();
  }

  /** Deletes the flushed rows of some keys ahead of the sweep, for a request that needs them. */
  void drop(List<Key> keys, Completion<Done> done) {
    List<Key> concerned = keys.stream().filter(key -> due.containsKey(key.database())).toList();
    Loop.forEach(concerned, ROWS_AT_ONCE, local.merges()::dropFlushed, done);
  }

  /** Begins the next database, or retries one that has failed. Called by one thread. */
  void tick() {
    if (!isRunning && !isDone()) {
      due.keySet().stream().findFirst().ifPresent(this::begin);
    }
  }

  private void begin(int database) {
    long time = due.getOrDefault(database, 0L);
    if (local.store().flushedUpTo(database) < time) {
      return; // the flush is still being applied
    }
    isRunning = true;
    chunk(
        database,
        ScanChunk.END,
        Completions.of(
            _ -> {
              due.remove(database, time);
              isRunning = false;
            },
            cause -> {
              LOG.warn("flushed rows cannot be deleted yet; retrying", cause);
              isRunning = false;
            }));
  }

  private void chunk(int database, long cursor, Completion<Done> done) {
    local
        .store()
        .scan(
            database,
            cursor,
            CHUNK_ROWS,
            Completions.then(done, chunk -> dropFlushed(database, chunk, done)));
  }

  private void dropFlushed(int database, ScanChunk chunk, Completion<Done> done) {
    long time = local.store().flushedUpTo(database);
    drop(
        chunk.rows().stream()
            .filter(row -> row.entry().version().isFlushedBy(time))
            .map(ScanChunk.Row::key)
            .toList(),
        chunk.nextCursor() == ScanChunk.END
            ? done
            : Completions.then(done, _ -> chunk(database, chunk.nextCursor(), done)));
  }
}
