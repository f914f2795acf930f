package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.LogReader;
import dev.rondo.storage.store.RowKey;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the commit log when the store opens after a crash: restores changed rows, counts and
 * hints.
 *
 * <p>A generation may have been written in part, so the table may already have any of these
 * changes. A whole entry or a removal replaces the row. A delta is applied only if the row is its
 * base version. Otherwise the row already includes it, or a later record replaces the row. So
 * replay is idempotent.
 *
 * <p>A delta needs the row that it changes. Looking up one row after another would take most of a
 * start, so changes wait until there are many, and their rows are read together. The row that a
 * whole entry or a removal replaces is not read at all: {@link TableWriter} looks it up after the
 * start.
 */
final class LogReplay implements LogCodec.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

  /** So many changes wait at most, and so many bytes of the log. */
  private static final int MAX_WAITING = 20_000;

  private static final long MAX_WAITING_BYTES = 32 << 20;

  private final RocksParts parts;

  /** Changes that were read and not applied yet, in the order of the log. */
  private final List<Change> waiting = new ArrayList<>();

  private long waitingBytes;

  /** Rows whose base version for a delta is missing, until a later record replaces them. */
  private final Map<Key, EntryDelta> incomplete = new HashMap<>();

  /** The drafts that the log gives to rows. */
  private final Set<Long> attached = new HashSet<>();

  private long lastMoveInTable;
  private long records;

  /**
   * A change of a row.
   *
   * @param entry what the row becomes; null when it is removed, or there is a delta
   */
  private record Change(Key key, @Nullable Entry entry, @Nullable EntryDelta delta) {}

  private LogReplay(RocksParts parts) {
    this.parts = parts;
    this.lastMoveInTable = MetaRows.readLastMove(parts.files());
  }

  /**
   * Reads the log in a directory.
   *
   * @return the position at which it ends
   */
  static long run(Path directory, RocksParts parts) {
    LogReplay replay = new LogReplay(parts);
    long end = LogReader.read(directory, replay::read);
    replay.applyWaiting();
    parts.meta().write();
    replay.giveUpIncomplete();
    DraftMarks.discardAll(parts.files(), replay.attached);
    if (replay.records > 0) {
      LOG.info("{} changes were read from the log", replay.records);
    }
    return end;
  }

  private void read(ByteBuffer frame) {
    waitingBytes += frame.remaining();
    LogCodec.decode(frame, this);
    if (waiting.size() >= MAX_WAITING || waitingBytes >= MAX_WAITING_BYTES) {
      applyWaiting();
    }
  }

  @Override
  public void put(Key key, Entry entry) {
    waiting.add(new Change(key, entry, null));
  }

  @Override
  public void remove(Key key) {
    waiting.add(new Change(key, null, null));
  }

  @Override
  public void change(Key key, EntryDelta delta) {
    waiting.add(new Change(key, null, delta));
  }

  @Override
  public void attach(Key key, ByteBuffer row) {
    applyWaiting();
    Entry entry = EntryCodec.decodeStored(row, id -> parts.pages().now(key, id)).entry();
    long collection = entry.elements().collection();
    if (parts.files().get(parts.files().meta(), DraftMarks.key(key, collection)) == null) {
      // the table has this change or a later one, and may have deleted pages of the draft
      parts.changed().forget(key);
    } else {
      attached.add(collection);
      show(RowChange.attach(key, parts.lookup().find(key, false).row(), entry));
    }
    incomplete.remove(key);
  }

  @Override
  public void move(TreeMove move) {
    applyWaiting();
    incomplete.remove(move.source());
    incomplete.remove(move.target());
    if (move.number() <= lastMoveInTable) {
      // the table has both rows as they were after this move, or later
      parts.changed().forget(move.source());
      parts.changed().forget(move.target());
      return;
    }
    StoredRow source = parts.lookup().find(move.source(), true).row();
    if (source.entry().clock().equals(move.version().seen())) {
      show(RowChange.purge(move.source(), source));
      StoredRow target = parts.lookup().find(move.target(), false).row();
      show(move.ofTarget(target, source.entry().elements(), parts.pages()));
    } else {
      incomplete.put(move.target(), move.version());
    }
  }

  private void applyWaiting() {
    Map<Key, StoredRow> table = readTable();
    for (Change change : waiting) {
      StoredRow changed = parts.changed().get(change.key(), false);
      StoredRow before = changed != null ? changed : table.get(change.key());
      apply(change, before != null ? before : StoredRow.ABSENT);
      if (before == null) {
        Objects.requireNonNull(parts.changed().current().get(change.key())).replacesUnknownRow();
      }
    }
    waiting.clear();
    waitingBytes = 0;
  }

  /** The table's rows of all keys whose first change is a delta. */
  private Map<Key, StoredRow> readTable() {
    Set<Key> seen = new HashSet<>();
    List<Key> needed = new ArrayList<>();
    for (Change change : waiting) {
      if (parts.changed().get(change.key(), false) == null
          && seen.add(change.key())
          && change.delta() != null) {
        needed.add(change.key());
      }
    }
    return parts.lookup().findInTable(needed);
  }

  private void apply(Change change, StoredRow before) {
    Key key = change.key();
    if (change.delta() != null) {
      apply(key, change.delta(), before);
      return;
    }
    if (change.entry() != null) {
      show(RowChange.put(key, before, change.entry(), parts.pages()::newCollection));
    } else {
      show(RowChange.purge(key, before));
    }
    incomplete.remove(key);
  }

  private void apply(Key key, EntryDelta delta, StoredRow before) {
    if (before.entry().clock().equals(delta.seen()) && delta.fits(before.entry())) {
      Entry after = delta.mergeInto(before.entry());
      show(RowChange.put(key, before, after, parts.pages()::newCollection));
    } else if (!before.entry().clock().covers(delta.clock())) {
      incomplete.put(key, delta);
    }
  }

  private void show(RowChange change) {
    parts.changed().show(change);
    records++;
  }

  @Override
  public void removeEverything() {
    applyWaiting();
    var unused = parts.changed().removeEverything();
    incomplete.clear();
    lastMoveInTable = 0;
  }

  @Override
  public void counts(RowCounts.Of counts) {
    parts.counts().set(counts);
  }

  @Override
  public void meta(BatchOperation.OfMeta operation) {
    if (operation instanceof BatchOperation.MapDatabases mapped) {
      parts.databases().use(mapped.map());
    } else if (operation instanceof BatchOperation.SettleSlots settled) {
      settled.slots().stream().forEach(slot -> parts.settled().set(slot, settled.upTo()));
    }
    parts.meta().add(operation);
  }

  /**
   * The table has lost the base version of a delta. The row's content is unknown, so it becomes
   * unreadable; the delta's bytes are kept for inspection.
   */
  private void giveUpIncomplete() {
    incomplete.forEach(
        (key, delta) -> {
          if (!parts.lookup().find(key, false).row().isUnreadable()) {
            LOG.error("the log has a change of {} that does not fit what is stored", key);
            parts
                .files()
                .put(parts.files().entries(), RowKey.encode(key), EntryDeltaCodec.encode(delta));
          }
        });
  }
}
