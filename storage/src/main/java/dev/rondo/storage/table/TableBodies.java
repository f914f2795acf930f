package dev.rondo.storage.table;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bodies that are not in the body log. A large one is stored in parts, because RocksDB holds
 * several copies of each value that it writes. See {@code storage/FORMAT.md}, "Heads and bodies".
 */
public final class TableBodies {
  private static final Logger LOG = LoggerFactory.getLogger(TableBodies.class);

  private final Table table;

  public TableBodies(Table table) {
    this.table = table;
  }

  /** What the column family has of a large body. */
  private record Parts(long id, long collection, int length) {
    byte[] encode() {
      ByteCursor into = ByteCursor.allocate(Varint.sizeOf(id) + Long.BYTES + Integer.BYTES);
      Varint.write(id, into);
      return into.putLong(collection).putInt(length).array();
    }

    /** Null if the bytes are something else. */
    static @Nullable Parts decode(byte[] value) {
      ByteCursor from = ByteCursor.wrap(value);
      long id = BodyCodec.decodeId(from);
      return from.remaining() == Long.BYTES + Integer.BYTES
          ? new Parts(id, from.getLong(), from.getInt())
          : null;
    }
  }

  /** The bytes of a body; null if the table has none, or has replaced it by another one. */
  public byte @Nullable [] read(Key physical, Body body) {
    byte[] value = table.get(Family.BODIES, RowKey.encode(physical));
    if (value == null || BodyCodec.decodeId(ByteCursor.wrap(value)) != body.id()) {
      return null;
    }
    if (!body.isLarge()) {
      return value;
    }
    Parts parts = Parts.decode(value);
    return parts == null || parts.length() < 0 ? null : read(physical, parts);
  }

  private byte @Nullable [] read(Key physical, Parts parts) {
    byte[] whole = new byte[parts.length()];
    for (int at = 0, number = 0; at < whole.length; number++) {
      byte[] key = PageKeys.key(physical, parts.collection(), number);
      byte[] part = table.get(Family.PAGES, key);
      if (part == null || part.length != Math.min(Body.PART_BYTES, whole.length - at)) {
        return null;
      }
      System.arraycopy(part, 0, whole, at, part.length);
      at += part.length;
    }
    return whole;
  }

  /**
   * Writes the parts of a large body at once, as a draft. It becomes the row's body with the batch.
   *
   * @param collection a new id
   */
  public void putLarge(Key physical, byte[] body, long collection, Table.Batch batch) {
    byte[] marker = DraftMarkers.key(physical, collection);
    table.put(Family.META, marker, new byte[0]);
    for (int at = 0, number = 0; at < body.length; number++) {
      int end = at + Math.min(Body.PART_BYTES, body.length - at);
      byte[] key = PageKeys.key(physical, collection, number);
      table.put(Family.PAGES, key, Arrays.copyOfRange(body, at, end));
      at = end;
    }
    Parts parts = new Parts(BodyCodec.decodeId(ByteCursor.wrap(body)), collection, body.length);
    batch.put(Family.BODIES, RowKey.encode(physical), parts.encode());
    batch.delete(Family.META, marker);
  }

  /** The collection with the parts of a key's body; 0 if it has none, or that cannot be read. */
  public long partsOf(Key physical) {
    try {
      byte[] value = table.get(Family.BODIES, RowKey.encode(physical));
      Parts parts = value == null ? null : Parts.decode(value);
      return parts == null ? 0 : parts.collection();
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.CORRUPT) {
        throw e;
      }
      LOG.warn("the parts of the damaged value of {} stay on the disk", physical);
      return 0;
    }
  }
}
