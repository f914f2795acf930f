package dev.rondo.storage.hints;

import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.commit.DiskGuard;
import dev.rondo.storage.commit.OpenBatch;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Hint;
import dev.rondo.storage.store.HintCodec;
import dev.rondo.storage.store.HintLimits;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.MetaChanges;
import dev.rondo.storage.table.MetaRows;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.threads.StoreThreads;
import dev.rondo.storage.threads.StoreThreads.Task;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of hints, in the column family {@code hints}. They are written through the open batch
 * and read on the store's threads; their sizes are kept in memory. There are few targets, because
 * they are nodes of one ring.
 */
public final class HintLog implements HintStore {
  private static final Logger LOG = LoggerFactory.getLogger(HintLog.class);

  /**
   * Hints do not wait for a slow disk as changes do, so they may use this many times the limit of
   * changes.
   */
  private static final int OPEN_BATCHES = 2;

  /** Enough for the sequences of one run of the store. */
  private static final int SEQUENCE_BITS = 40;

  private final Table table;
  private final MetaChanges meta;
  private final OpenBatch open;
  private final CommitQueue commits;
  private final StoreThreads threads;
  private final DiskGuard guard;
  private final HintLimits limits;
  private final long firstSequence;
  private final Map<Long, TargetHints> targets = new ConcurrentHashMap<>();

  /**
   * @param opens how often the store was opened, with this time
   */
  public HintLog(
      Table table,
      MetaChanges meta,
      OpenBatch open,
      CommitQueue commits,
      StoreThreads threads,
      DiskGuard guard,
      HintLimits limits,
      long opens) {
    this.table = table;
    this.meta = meta;
    this.open = open;
    this.commits = commits;
    this.threads = threads;
    this.guard = guard;
    this.limits = limits;
    // so no sequence is repeated, even when all hints are gone
    this.firstSequence = opens << SEQUENCE_BITS;
  }

  /** Reads the present hints from the disk when the store opens. */
  public void load() {
    meta.writeHints();
    table.walk(
        Family.META,
        rows -> {
          MetaRows.forEachOverflown(rows, node -> of(node).foundOverflown());
          return true;
        });
    table.walkOnce(
        Family.HINTS,
        rows -> {
          count(rows);
          return true;
        });
  }

  private void count(Table.Cursor rows) {
    byte[] noBytes = {};
    for (rows.seekToFirst(); rows.isValid(); rows.next()) {
      byte[] key = rows.key();
      int valueBytes = rows.value(noBytes);
      of(HintCodec.target(key)).found(HintCodec.sequence(key), (long) key.length + valueBytes);
    }
  }

  /** Uncommitted hints are lost, and no more are accepted: counts the present ones again. */
  public void lost() {
    threads.execute(
        new Task() {
          @Override
          public void run() {
            targets.values().forEach(TargetHints::forget);
            load();
          }

          @Override
          public void fail(StoreException reason) {
            LOG.debug("hints are not counted again", reason);
          }
        });
  }

  private TargetHints of(long target) {
    return targets.computeIfAbsent(
        target, node -> new TargetHints(node, firstSequence, limits, this::hasRoom, open));
  }

  private boolean hasRoom() {
    return !guard.isFull()
        && open.size() < OPEN_BATCHES * OpenBatch.MAX_OPERATIONS
        && open.weightBytes() < OPEN_BATCHES * OpenBatch.MAX_BYTES;
  }

  @Override
  public boolean add(long target, Key key, byte @Nullable [] row) {
    if (row != null && row.length == 0) {
      throw new IllegalArgumentException("an entry has bytes");
    }
    return of(target).add(key, row);
  }

  @Override
  public void next(
      long target, long afterSequence, int maxHints, int maxBytes, Completion<List<Hint>> done) {
    if (afterSequence < 0 || maxHints < 1) {
      throw new IllegalArgumentException("after " + afterSequence + ", at most " + maxHints);
    }
    Task reading =
        new Task() {
          @Override
          public void run() {
            List<Hint> hints;
            try {
              hints = read(target, afterSequence, maxHints, maxBytes);
            } catch (RuntimeException | Error e) {
              done.failure(e);
              return;
            }
            done.success(hints);
          }

          @Override
          public void fail(StoreException reason) {
            done.failure(reason);
          }
        };
    threads.execute(afterCommit(reading));
  }

  /**
   * Commits on a thread of the store and not on the caller's, because each thread receives a
   * failure once, with the commit of its own changes.
   */
  private Task afterCommit(Task reading) {
    return new Task() {
      @Override
      public void run() {
        Commit commit;
        try {
          commit = commits.commit(failure -> committed(reading, failure));
        } catch (StoreException e) {
          reading.fail(e);
          return;
        }
        if (commit == Commit.DONE) {
          reading.run();
        }
      }

      @Override
      public void fail(StoreException reason) {
        reading.fail(reason);
      }
    };
  }

  /** Called on the commit thread, which must not wait for reads. */
  private void committed(Task reading, @Nullable StoreException failure) {
    if (failure == null) {
      threads.execute(reading);
    } else {
      reading.fail(failure);
    }
  }

  /**
   * Each removal leaves a range tombstone. Stepping over those of all earlier chunks, or of the
   * next target, would make the delivery of a log quadratic.
   */
  private List<Hint> read(long target, long afterSequence, int maxHints, int maxBytes) {
    meta.writeHints();
    long after = Math.max(afterSequence, of(target).removedUpTo());
    List<Hint> hints =
        after == Long.MAX_VALUE
            ? List.of()
            : table.walkOnce(
                Family.HINTS,
                HintCodec.encodeKey(target, Long.MAX_VALUE),
                rows -> {
                  rows.seek(HintCodec.encodeKey(target, after + 1));
                  return collect(rows, maxHints, maxBytes);
                });
    if (!hints.isEmpty()) {
      of(target).handedOut(hints.getLast().sequence());
    }
    return hints;
  }

  private static List<Hint> collect(Table.Cursor rows, int maxHints, int maxBytes) {
    List<Hint> hints = new ArrayList<>();
    long bytes = 0;
    for (; rows.isValid() && hints.size() < maxHints; rows.next()) {
      byte[] key = rows.key();
      byte[] value = rows.value();
      bytes += key.length + value.length;
      if (bytes > maxBytes && !hints.isEmpty()) {
        break;
      }
      hints.add(HintCodec.decode(key, value));
    }
    return hints;
  }

  @Override
  public void remove(long target, long upToSequence) {
    TargetHints hints = targets.get(target);
    if (hints != null) {
      hints.removeUpTo(upToSequence);
    }
  }

  @Override
  public void giveUp(long target, long upToSequence) {
    TargetHints hints = targets.get(target);
    if (hints != null) {
      hints.giveUp(upToSequence);
    }
  }

  @Override
  public long count(long target) {
    TargetHints hints = targets.get(target);
    return hints == null ? 0 : hints.count();
  }

  @Override
  public long bytes(long target) {
    TargetHints hints = targets.get(target);
    return hints == null ? 0 : hints.bytes();
  }

  @Override
  public Set<Long> targets() {
    Set<Long> withHints = new HashSet<>();
    targets.forEach((target, hints) -> {
      if (hints.count() > 0) {
        withHints.add(target);
      }
    });
    return withHints;
  }

  @Override
  public BitSet slots(long target) {
    TargetHints hints = targets.get(target);
    return hints == null ? new BitSet() : hints.slots();
  }

  @Override
  public boolean overflown(long target) {
    TargetHints hints = targets.get(target);
    return hints != null && hints.overflown();
  }

  @Override
  public long dropped(long target) {
    TargetHints hints = targets.get(target);
    return hints == null ? 0 : hints.dropped();
  }

  @Override
  public void repaired(long target, long droppedBefore) {
    TargetHints hints = targets.get(target);
    if (hints != null) {
      hints.repaired(droppedBefore);
    }
  }
}
