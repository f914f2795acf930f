package dev.rondo.storage.writebehind;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.change.TreeMove;
import dev.rondo.storage.commit.LogCodec;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.StoredRowCodec;
import dev.rondo.storage.entry.StringSplice;
import dev.rondo.storage.entry.UnloadedElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.LogReader;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.pages.TreePages;
import dev.rondo.storage.rows.RowLookup;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.table.DraftMarkers;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.MetaRows;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.TableRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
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
 * <p>Most records have a short row or a head, which is copied to the memory as it is. That is what
 * allows long generations, in which many touches of a session become one write to the table.
 *
 * <p>A delta needs the head of its row, and a body only if it replaces that. Looking up one head
 * after another would take most of a start, so such changes wait until there are many. The row that
 * a whole entry or a removal replaces is not read at all: the table's writer looks it up later.
 */
public final class LogReplay implements LogCodec.Receiver, LogReader.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

  /** The most rows that wait. */
  private static final int MAX_WAITING = 20_000;

  private static final long MAX_WAITING_BYTES = 32 << 20;

  private static final int ROWS_AT_ONCE = 64;

  /** Cannot be decoded as a row. */
  private static final byte[] NO_ROW = {-1};

  private final RowMemory memory;
  private final Table table;
  private final BodyLog bodies;
  private final TableRows tableRows;
  private final RowLookup lookup;
  private final TreePages pages;
  private final RowCounts counts;
  private final Consumer<BatchOperation.OfMeta> meta;

  /** The changes of the rows that have to be read first, each in the order of the log. */
  private final Map<Key, List<Change>> waiting = new LinkedHashMap<>();

  private long waitingBytes;

  // The rows of the latest records. Copying several at once waits less for memory.
  private final List<Key> keys = new ArrayList<>();
  private final List<ByteCursor> values = new ArrayList<>();

  /** Rows whose base version for a delta is missing, until a later record replaces them. */
  private final Map<Key, byte[]> incomplete = new HashMap<>();

  /** The drafts that the log gives to rows. */
  private final Set<Long> attached = new HashSet<>();

  private long lastMoveInTable;
  private long records;

  /**
   * A change of a row.
   *
   * @param entry what the row becomes; null when it is removed, or there is a delta
   * @param after the contents after the delta, if the log describes them
   */
  private record Change(
      @Nullable Entry entry, @Nullable EntryDelta delta, @Nullable UnloadedElements after) {}

  /**
   * Prepares a replay.
   *
   * @param meta applies the operations that concern no row
   */
  public LogReplay(
      RowMemory memory,
      Table table,
      BodyLog bodies,
      TableRows tableRows,
      RowLookup lookup,
      TreePages pages,
      RowCounts counts,
      Consumer<BatchOperation.OfMeta> meta) {
    this.memory = memory;
    this.table = table;
    this.bodies = bodies;
    this.tableRows = tableRows;
    this.lookup = lookup;
    this.pages = pages;
    this.counts = counts;
    this.meta = meta;
    this.lastMoveInTable = MetaRows.readLastMove(table);
  }

  @Override
  public void frame(ByteCursor contents) {
    waitingBytes += contents.remaining();
    LogCodec.decode(contents, this);
    if (waiting.size() >= MAX_WAITING || waitingBytes >= MAX_WAITING_BYTES) {
      applyWaiting();
    }
  }

  /** A machine that crashes may keep a frame and lose its bodies. */
  @Override
  public boolean isComplete(ByteCursor contents) {
    var check =
        new LogCodec.Receiver() {
          boolean hasAll = true;

          @Override
          public void newBody(Key key, Body body) {
            hasAll &= bodies.confirm(key, body);
          }
        };
    LogCodec.decode(contents, check);
    return check.hasAll;
  }

  /** The log has ended. */
  public void finish() {
    applyWaiting();
    giveUpIncomplete();
    DraftMarkers.discardAll(table, attached);
    if (records > 0) {
      LOG.info("{} changes were read from the log", records);
    }
  }

  @Override
  public void put(Key key, Entry entry) {
    add(key, new Change(entry, null, null));
  }

  @Override
  public void row(Key key, ByteCursor value) {
    waiting.remove(key);
    incomplete.remove(key);
    keys.add(key);
    values.add(value);
    if (keys.size() == ROWS_AT_ONCE) {
      restoreRows();
    }
  }

  /** Must precede whatever uses the memory. */
  private void restoreRows() {
    memory.changes().restore(keys, values);
    records += keys.size();
    keys.clear();
    values.clear();
  }

  @Override
  public void remove(Key key) {
    add(key, new Change(null, null, null));
  }

  @Override
  public void change(Key key, EntryDelta delta) {
    add(key, new Change(null, delta, null));
  }

  @Override
  public void patch(Key key, EntryDelta delta, UnloadedElements after) {
    add(key, new Change(null, delta, after));
  }

  private void add(Key key, Change change) {
    restoreRows();
    StoredRow before = memory.get(key, false);
    if (before == null && (change.delta() != null || waiting.containsKey(key))) {
      waiting.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(change);
    } else {
      apply(key, change, before);
    }
  }

  private void applyWaiting() {
    restoreRows();
    Map<Key, StoredRow> inTable = tableRows.rows(waiting.keySet());
    waiting.forEach((key, changes) -> {
      for (Change change : changes) {
        StoredRow changed = memory.get(key, false);
        apply(key, change, changed != null ? changed : inTable.get(key));
      }
    });
    waiting.clear();
    waitingBytes = 0;
  }

  /**
   * @param known the row before; null if it was not looked up
   */
  private void apply(Key key, Change change, @Nullable StoredRow known) {
    StoredRow before = known != null ? known : StoredRow.ABSENT;
    EntryDelta delta = change.delta();
    if (delta != null) {
      applyDelta(key, delta, change.after(), before);
      return;
    }
    Entry entry = change.entry();
    memory
        .changes()
        .apply(
            entry == null ? RowChange.purge(key, before) : RowChange.put(key, before, entry, pages),
            known != null);
    records++;
    incomplete.remove(key);
  }

  private void applyDelta(
      Key key, EntryDelta delta, @Nullable UnloadedElements after, StoredRow before) {
    Entry version = before.entry();
    if (!version.version().equals(delta.seen()) || !delta.fits(version)) {
      if (!version.version().covers(delta.version())) {
        incomplete.put(key, EntryDeltaCodec.encode(delta));
      }
      return;
    }
    RowChange ofHead = null;
    if (delta.changed().isEmpty()) {
      ofHead = RowChange.keepingBody(key, before, delta.mergeInto(version), delta);
    } else if (after != null && !version.isLoaded()) {
      ofHead = RowChange.keepingBody(key, before, delta.applyTo(version, after), delta);
    }
    StoredRow whole = ofHead != null || version.isLoaded() ? before : lookup.find(key, true).row();
    if (ofHead != null) {
      show(ofHead);
    } else if (delta.fits(whole.entry()) && !whole.isUnreadable()) {
      show(RowChange.put(key, whole, delta.mergeInto(whole.entry()), pages));
    } else {
      incomplete.put(key, EntryDeltaCodec.encode(delta));
    }
  }

  @Override
  public void splice(Key key, StringSplice splice) {
    restoreRows();
    if (waiting.containsKey(key)) {
      applyWaiting();
    }
    Entry version = lookup.find(key, false).row().entry();
    if (splice.isBasedOn(version)) {
      StoredRow before = lookup.find(key, true).row();
      Entry after = splice.applyTo(before.entry());
      if (after != null) {
        show(RowChange.put(key, before, after, pages));
        return;
      }
    }
    if (!version.version().covers(splice.middle().version())) {
      incomplete.put(key, NO_ROW);
    }
  }

  @Override
  public void attach(Key key, ByteCursor row) {
    applyWaiting();
    Entry entry = StoredRowCodec.decode(row, id -> pages.now(key, id)).entry();
    long collection = entry.elements().collection();
    if (table.get(Family.META, DraftMarkers.key(key, collection)) == null) {
      // the table has this change or a later one, and may have deleted pages of the draft
      memory.invalidate(key);
    } else {
      attached.add(collection);
      show(RowChange.attach(key, lookup.find(key, false).row(), entry));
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
      memory.invalidate(move.source());
      memory.invalidate(move.target());
      return;
    }
    StoredRow source = lookup.find(move.source(), true).row();
    if (source.entry().version().equals(move.version().seen())) {
      show(RowChange.purge(move.source(), source));
      StoredRow target = lookup.find(move.target(), false).row();
      show(move.ofTarget(target, source.entry().elements(), pages));
    } else {
      incomplete.put(move.target(), EntryDeltaCodec.encode(move.version()));
    }
  }

  private void show(RowChange change) {
    memory.changes().apply(change);
    records++;
  }

  @Override
  public void removeEverything() {
    restoreRows();
    waiting.clear();
    memory.generations().removeEverything().release();
    incomplete.clear();
    lastMoveInTable = 0;
  }

  @Override
  public void counts(RowCounts.Of ofDatabase) {
    counts.set(ofDatabase);
  }

  @Override
  public void meta(BatchOperation.OfMeta operation) {
    meta.accept(operation);
  }

  /**
   * The table has lost the base version of a delta. The row's content is unknown, so it becomes
   * unreadable; the delta's bytes are kept for inspection.
   */
  private void giveUpIncomplete() {
    incomplete.forEach((key, bytes) -> {
      if (!lookup.find(key, false).row().isUnreadable()) {
        LOG.error("the log has a change of {} that does not fit what is stored", key);
        table.put(Family.ROWS, RowKey.encode(key), bytes);
        memory.invalidate(key);
      }
    });
  }
}
