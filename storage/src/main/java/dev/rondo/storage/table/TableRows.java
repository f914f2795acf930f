package dev.rondo.storage.table;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.PageSources;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.StoredRowCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads single rows of the table, and reports those that cannot be read. Keys are physical.
 * Thread-safe.
 */
public final class TableRows {
  /** Keys that are looked up together. */
  private static final int BATCH_KEYS = 64;

  /** A row up to this size is always decoded with its contents, so that it can be cached whole. */
  private static final int SHORT_BYTES = 256;

  private final Table table;
  private final TableBodies bodies;
  private final BodyLog log;
  private final PageSources pages;
  private final UnreadableRows unreadable;

  public TableRows(Table table, BodyLog log, PageSources pages, UnreadableRows unreadable) {
    this.log = log;
    this.table = table;
    this.bodies = new TableBodies(table);
    this.pages = pages;
    this.unreadable = unreadable;
  }

  /**
   * A row with the contents of its body.
   *
   * @param body as the disk has it
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Whole(StoredRow row, byte[] body) {}

  /**
   * A row; {@link StoredRow#ABSENT} or {@link StoredRow#UNREADABLE} if there is none.
   *
   * @param needsElements whether to decode contents that are in the row; a body is never read
   */
  public StoredRow row(Key physical, boolean needsElements) {
    byte[] value;
    try {
      value = table.get(Family.ROWS, RowKey.encode(physical));
    } catch (StoreException e) {
      reportIfDamage(e, physical, null);
      return StoredRow.UNREADABLE;
    }
    return value == null ? StoredRow.ABSENT : decode(physical, value, needsElements);
  }

  /** As {@link #row}, without waiting or reporting; null if that needs the disk. */
  public @Nullable StoredRow rowInMemory(Key physical, boolean needsElements) {
    Table.Known known = table.getFromMemory(Family.ROWS, RowKey.encode(physical));
    if (known == null) {
      return null;
    }
    byte[] value = known.value();
    return value == null ? StoredRow.ABSENT : tryDecode(physical, value, needsElements);
  }

  /** As {@link #row} with the contents, for many keys: several times faster than one by one. */
  public Map<Key, StoredRow> rows(Collection<Key> wanted) {
    List<Key> keys = new ArrayList<>(wanted);
    keys.sort(RowKey.ORDER);
    Map<Key, StoredRow> rows = new ConcurrentHashMap<>(2 * keys.size());
    IntStream.range(0, (keys.size() + BATCH_KEYS - 1) / BATCH_KEYS)
        .parallel()
        .map(batch -> batch * BATCH_KEYS)
        .mapToObj(from -> keys.subList(from, Math.min(from + BATCH_KEYS, keys.size())))
        .forEach(batch -> read(batch, rows));
    return rows;
  }

  private void read(List<Key> keys, Map<Key, StoredRow> into) {
    List<byte @Nullable []> values =
        table.getAll(Family.ROWS, keys.stream().map(RowKey::encode).toList());
    for (int i = 0; i < keys.size(); i++) {
      Key key = keys.get(i);
      byte[] value = values.get(i);
      // a row that the disk fails to return is missing here, too
      into.put(key, value == null ? row(key, true) : decode(key, value, true));
    }
  }

  /** Decodes a value of the column family of rows, as {@link #row} does. */
  public StoredRow decode(Key physical, byte[] value, boolean needsElements) {
    StoredRow row = tryDecode(physical, value, needsElements);
    if (row.isUnreadable()) {
      unreadable.found(physical, value);
    }
    return row;
  }

  private StoredRow tryDecode(Key physical, byte[] value, boolean needsElements) {
    if (needsElements || value.length <= SHORT_BYTES) {
      try {
        return StoredRowCodec.decode(ByteCursor.wrap(value), id -> pages.now(physical, id));
      } catch (StoreException malformed) {
        if (needsElements) {
          return StoredRow.UNREADABLE;
        }
      }
    }
    try {
      return EntryCodec.decodeVersion(ByteCursor.wrap(value));
    } catch (StoreException malformed) {
      return StoredRow.UNREADABLE;
    }
  }

  /**
   * Reads the body of a head.
   *
   * @return null if the disk does not have that body: the row has changed, or is damaged. The row
   *     is {@link StoredRow#UNREADABLE} if the body is malformed
   */
  public @Nullable Whole withBody(Key physical, StoredRow head) {
    byte[] body = null;
    try {
      Body place = Objects.requireNonNull(head.body());
      body = place.isLogged() ? log.read(physical, place) : bodies.read(physical, place);
      byte[] plain = body == null ? null : log.dictionaries().plain(body);
      return body == null || plain == null
          ? null
          : new Whole(BodyCodec.decode(head, ByteCursor.wrap(plain)), body);
    } catch (StoreException e) {
      reportIfDamage(e, physical, body);
      return new Whole(StoredRow.UNREADABLE, new byte[0]);
    }
  }

  private void reportIfDamage(StoreException e, Key physical, byte @Nullable [] bytes) {
    if (e.kind() != StoreException.Kind.CORRUPT) {
      throw e;
    }
    unreadable.found(physical, bytes);
  }
}
