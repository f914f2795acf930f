package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rocksdb.RowLookup.Loaded;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes expired entries: first among the changed rows, from their {@link ExpiryQueue}, then in
 * the table, by scanning the due part of its expiry index in batches.
 *
 * <p>Each row is checked again under its lock. An expired row is purged if the policy allows it,
 * and otherwise becomes a tombstone of the same version. A row with a later expiry is indexed
 * again. If the row is gone, its stale index row is removed.
 *
 * <p>A tick ends when nothing is due, or after a number of rows that grows with the backlog. The
 * next scan resumes there, to skip RocksDB's deletion markers of purged rows. Periodically it
 * restarts from the beginning, so that no row is missed for ever.
 */
final class ExpirySweeper {
  /** Rows a batch: as many as are committed together. */
  static final int BATCH_ROWS = 512;

  private static final int MIN_TICK_ROWS = 8 * BATCH_ROWS;
  private static final int MAX_TICK_ROWS = 256 * BATCH_ROWS;
  private static final long MAX_TICK_MILLIS = 250;
  private static final long RESTART_MILLIS = 60_000;

  /** How far ahead the sweeper looks for the next due row; it need not scan again before then. */
  private static final long LOOK_AHEAD_MILLIS = 1000;

  private static final byte[] BEGINNING = new byte[0];

  private static final Logger LOG = LoggerFactory.getLogger(ExpirySweeper.class);

  private final RocksParts parts;
  private final RocksExtras extras;
  private final LongAdder purgedRows = new LongAdder();
  private byte[] position = BEGINNING;
  private long restartAtMillis;

  /** Up to this time nothing is due in the table's index, unless the horizon says so. */
  private long quietUntilMillis;

  private int tickRows = MIN_TICK_ROWS;
  private volatile boolean paused;

  /** A removed key with its expired entry. */
  private record Expired(Key key, Entry entry) {}

  ExpirySweeper(RocksParts parts, RocksExtras extras) {
    this.parts = parts;
    this.extras = extras;
  }

  /** Stops and resumes the sweeping. */
  void pause(boolean stop) {
    paused = stop;
  }

  /** How many rows were removed since start. */
  long purgedRows() {
    return purgedRows.sum();
  }

  /** Sweeps once; called some times a second, by one thread at a time. */
  void tick() {
    if (paused || parts.commits().failure() != null) {
      return;
    }
    long now = parts.clock().millis();
    sweepChanged(now);
    if (isQuiet(now)) {
      return;
    }
    quietUntilMillis = 0;
    long behind = parts.horizon().scanUntil(now + LOOK_AHEAD_MILLIS);
    if (now >= restartAtMillis || restartAtMillis - now > RESTART_MILLIS) {
      position = BEGINNING;
      restartAtMillis = now + RESTART_MILLIS;
    } else if (position.length > 0 && behind <= ExpiryIndex.millis(position)) {
      position = ExpiryIndex.before(behind);
    }
    int rows = 0;
    boolean more = true;
    while (more && !paused && rows < tickRows && parts.clock().millis() - now < MAX_TICK_MILLIS) {
      List<byte[]> due = due(now);
      sweep(due, now);
      rows += due.size();
      more = due.size() == BATCH_ROWS;
    }
    tickRows = more ? Math.min(2 * tickRows, MAX_TICK_ROWS) : MIN_TICK_ROWS;
  }

  private boolean isQuiet(long now) {
    return now <= quietUntilMillis
        && quietUntilMillis - now <= LOOK_AHEAD_MILLIS // else the clock was set back
        && !parts.horizon().isAnyBehind();
  }

  /** Rows whose places in the index are not in the table. */
  private void sweepChanged(long now) {
    for (ChangedRows.Generation generation : parts.changed().generations()) {
      List<ExpiryQueue.Due> due;
      do {
        due = generation.expiries().take(now, BATCH_ROWS);
        List<Expired> expired = new ArrayList<>();
        for (ExpiryQueue.Due place : due) {
          Expired purged = sweepRow(place.key(), place.millis(), now);
          if (purged != null) {
            expired.add(purged);
          }
        }
        announce(expired);
      } while (due.size() == BATCH_ROWS && parts.clock().millis() - now < MAX_TICK_MILLIS);
    }
  }

  /** The next index rows that are due; expired means that the time has passed. */
  private List<byte[]> due(long now) {
    byte[] end = ExpiryIndex.before(now + LOOK_AHEAD_MILLIS);
    return parts.files().walkUntil(parts.files().expiry(), end, rows -> collect(rows, now));
  }

  private List<byte[]> collect(RocksIterator rows, long now) {
    List<byte[]> due = new ArrayList<>();
    rows.seek(position);
    if (rows.isValid() && Arrays.equals(rows.key(), position)) {
      rows.next();
    }
    while (rows.isValid() && due.size() < BATCH_ROWS && ExpiryIndex.millis(rows.key()) < now) {
      due.add(rows.key());
      rows.next();
    }
    if (due.isEmpty()) {
      planNextScan(rows, now);
    }
    return due;
  }

  /** Nothing is due before the iterator's position: records when and where to scan next. */
  private void planNextScan(RocksIterator rows, long now) {
    long end = now + LOOK_AHEAD_MILLIS;
    if (!rows.isValid() && Damage.stops(rows)) {
      // the expired rows there stay on the disk, invisible to clients
      long from = position.length == 0 ? 0 : ExpiryIndex.millis(position) + 1;
      long to = new Damage(rows, ExpiryIndex::before, end).passOver(from);
      position = ExpiryIndex.before(to);
      LOG.error("a file is damaged: rows that expired from {} to {} stay on the disk", from, to);
    } else {
      quietUntilMillis = rows.isValid() ? ExpiryIndex.millis(rows.key()) : end;
      // only deletion markers precede this position, so they need not be scanned again
      position = ExpiryIndex.before(now);
    }
  }

  private void sweep(List<byte[]> due, long now) {
    List<Expired> expired = new ArrayList<>();
    for (byte[] indexRow : due) {
      Expired purged = sweepRow(ExpiryIndex.key(indexRow), ExpiryIndex.millis(indexRow), now);
      if (purged != null) {
        expired.add(purged);
      }
      position = indexRow;
    }
    announce(expired);
  }

  private void announce(List<Expired> expired) {
    parts.commits().commitAndWait();
    purgedRows.add(expired.size());
    for (Expired purged : expired) {
      extras.expired().expired(purged.key(), purged.entry());
    }
  }

  private @Nullable Expired sweepRow(Key physical, long indexedAt, long now) {
    if (parts.databases().current().isDropped(physical.database())) {
      return null;
    }
    // to be purged a row's version is enough; to be moved in the index it has to be written again
    Loaded loaded = parts.lookup().find(physical, false);
    Entry version = loaded.row().entry();
    // the listener counts the fields that a hash ends with
    if (!version.isExpired(now) || version.endsWithFields()) {
      loaded = parts.lookup().find(physical, true);
    }
    int stripe = StripedLocks.stripeOf(physical);
    parts.locks().lock(stripe);
    try {
      if (loaded.stripeVersion() != parts.locks().version(stripe)) {
        loaded = parts.lookup().find(physical, true);
      }
      return sweepLocked(physical, loaded.row(), indexedAt, now);
    } finally {
      parts.locks().unlock(stripe);
    }
  }

  private @Nullable Expired sweepLocked(Key physical, StoredRow row, long indexedAt, long now) {
    int logical = parts.databases().current().logical(physical.database());
    if (logical < 0) {
      return null;
    }
    if (row.isUnreadable()) {
      return null;
    }
    if (row.isAbsent() || row.indexedExpiryMillis() != indexedAt) {
      removeTrace(physical, indexedAt);
      return null;
    }
    if (!row.entry().isExpired(now)) {
      parts.publisher().publish(RowChange.reindex(physical, row));
      return null;
    }
    Key key = physical.inDatabase(logical);
    parts
        .publisher()
        .publish(
            extras.purge().mayPurge(key, row.entry())
                ? RowChange.purge(physical, row)
                : RowChange.put(
                    physical, row, row.entry().asTombstone(), parts.pages()::newCollection));
    return new Expired(key, row.entry());
  }

  /**
   * Removes a stale index row. If its row has changed, it is removed when that change reaches the
   * table.
   */
  private void removeTrace(Key physical, long indexedAt) {
    if (parts.changed().get(physical, false) == null) {
      parts.files().delete(parts.files().expiry(), ExpiryIndex.encode(indexedAt, physical));
    }
  }
}
