package dev.rondo.cluster.data.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.replica.IncomingRow;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Merges records that contain deltas in the order in which they were written. Each event loop has
 * its own connection, and a row may be on the disk, so a later delta of a key can arrive first. It
 * then waits a moment for the earlier one. Without that, the sender would have to send the whole
 * entry, however large it is. Thread-safe.
 *
 * <p>One connection for each slot would keep the order, but needs a hand-over between threads.
 */
final class EarlyRecords {
  /** How long a record waits for an earlier one. After that, the earlier one is probably lost. */
  private static final long WAIT_NANOS = 100_000_000;

  private static final int MAX_WAITING = 10_000;

  private final Replica local;

  /** All waiting records, the oldest first. The next tick removes those that have ended. */
  private final Queue<Arrival> waiting = new ConcurrentLinkedQueue<>();

  private final AtomicInteger waitingCount = new AtomicInteger();

  /**
   * The waiting single-row records by key, which are retried when the row changes. Waiting
   * transactions are retried on each tick instead.
   */
  private final Map<Key, Line> byKey = new ConcurrentHashMap<>();

  EarlyRecords(Replica local) {
    this.local = local;
  }

  /** The waiting deltas of a key, by the number of the latest write that they have seen. */
  private static final class Line {
    final ConcurrentSkipListMap<Long, Arrival> deltas = new ConcurrentSkipListMap<>();

    /** Retries the deltas in order, and stops at the first that must still wait. */
    final Loop attempts =
        new Loop(_ -> {
          for (Arrival next : deltas.values()) {
            next.attempt();
            if (!next.hasEnded()) {
              break;
            }
          }
        });
  }

  /**
   * Merges a transaction or a delta as soon as the earlier writes of its keys have been merged.
   *
   * @param done receives false if the earlier writes did not arrive, so that whole entries are
   *     needed
   */
  void merge(IncomingRecord record, Completion<Boolean> done) {
    new Arrival(record, done).attempt();
  }

  /** Retries the deltas that wait for a key, after this node's entry has changed. */
  void merged(Key key) {
    Line line = byKey.isEmpty() ? null : byKey.get(key);
    if (line != null) {
      line.attempts.next();
    }
  }

  /** Tries transactions again, and ends long waits; called every 10 to 50 ms. */
  void tick(long nowNanos) {
    waiting.removeIf(Arrival::hasEnded);
    for (Arrival arrival : List.copyOf(waiting)) {
      if (arrival.isLate(nowNanos)) {
        arrival.end(false);
      } else if (arrival.delta == null && !arrival.hasEnded()) {
        arrival.attempt();
      }
    }
  }

  private final class Arrival implements Completion<Boolean> {
    final IncomingRecord record;
    final Completion<Boolean> done;

    /** The delta of a single-row record; null for a transaction. */
    final @Nullable EntryDelta delta;

    @GuardedBy("this")
    private boolean waits;

    @GuardedBy("this")
    private boolean hasEnded;

    /** The time of the first tick that found this record waiting; null before that. */
    @GuardedBy("this")
    private @Nullable Long sinceNanos;

    Arrival(IncomingRecord record, Completion<Boolean> done) {
      IncomingRow row = record.onlyRow();
      this.record = record;
      this.done = done;
      this.delta = row == null ? null : row.delta();
    }

    private Key key() {
      return record.rows().getFirst().key();
    }

    void attempt() {
      if (delta != null) {
        local.merges().merge(key(), delta, this);
      } else {
        local.merges().mergeAll(record.flushed(), record.rows(), this);
      }
    }

    @Override
    public void success(Boolean merged) {
      if (merged) {
        end(true);
        for (IncomingRow row : record.rows()) {
          merged(row.key());
        }
      } else if (beginsToWait() && delta != null) {
        // the earlier delta may have been merged before this one was in the line
        local.stored(key(), false, Completions.of(this::attemptOnceMore, this::failure));
      }
    }

    /**
     * Makes a last attempt if the row already covers the delta's base version, because no delta in
     * flight can then help.
     */
    private void attemptOnceMore(@Nullable Entry stored) {
      EntryDelta own = Objects.requireNonNull(delta);
      if (Entry.versionOf(stored).covers(own.seen())) {
        local.merges().merge(key(), own, Completions.of(this::ended, this::failure));
      }
    }

    private void ended(boolean merged) {
      end(merged);
      merged(key());
    }

    @Override
    public void failure(Throwable cause) {
      if (leave()) {
        done.failure(cause);
      }
    }

    private boolean beginsToWait() {
      synchronized (this) {
        if (waits) {
          return false;
        }
        waits = true;
      }
      if (waitingCount.incrementAndGet() <= MAX_WAITING && (delta == null || enter(delta))) {
        return waiting.add(this);
      }
      end(false);
      return false;
    }

    private boolean enter(EntryDelta own) {
      boolean[] entered = {false};
      byKey.compute(
          key(),
          (_, present) -> {
            Line line = present == null ? new Line() : present;
            entered[0] = line.deltas.putIfAbsent(own.version().latest(), this) == null;
            return line;
          });
      return entered[0];
    }

    synchronized boolean isLate(long nowNanos) {
      if (sinceNanos == null) {
        sinceNanos = nowNanos;
      }
      return nowNanos - sinceNanos >= WAIT_NANOS;
    }

    synchronized boolean hasEnded() {
      return hasEnded;
    }

    void end(boolean merged) {
      if (leave()) {
        done.success(merged);
      }
    }

    /** Ends this record and stops its waiting. Returns false if it had already ended. */
    private boolean leave() {
      synchronized (this) {
        boolean hadEnded = hasEnded;
        hasEnded = true;
        if (hadEnded || !waits) {
          return !hadEnded;
        }
      }
      waitingCount.decrementAndGet();
      if (delta != null) {
        long latest = delta.version().latest();
        byKey.computeIfPresent(
            key(),
            (_, line) -> {
              line.deltas.remove(latest, this);
              return line.deltas.isEmpty() ? null : line;
            });
      }
      return true;
    }
  }
}
