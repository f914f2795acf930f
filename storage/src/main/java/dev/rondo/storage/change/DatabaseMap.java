package dev.rondo.storage.change;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Retention;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Maps logical databases to physical ones, whose numbers are in the row keys; and knows the dropped
 * physical databases that still have rows on disk. Immutable.
 *
 * <p>As bytes, in the row {@code databases} of the column family {@code meta}: version (1), number
 * of logical databases (1), the physical id of each (1 each), a bit for each dropped id (32, the
 * lowest bit of the first byte is id 0), and the event up to which each logical database was
 * flushed (8 each, 0 for never). The last byte is the physical id of the {@linkplain
 * Key#HIDDEN_DATABASE hidden database}. Version 1 ends before the events, and version 2 before that
 * id. Version 4 is a {@link Retention} followed by a map of version 3; it is used only while
 * something is retained.
 *
 * <p>Each logical database has a physical id. FLUSHDB takes a new id and SWAPDB exchanges two, in
 * constant time and atomically with their transaction. The old rows may be retained for an undo.
 * Then they are purged in the background, with one range deletion if no other rows exist. The cost:
 * there are 256 ids, and therefore at most 64 databases.
 */
public final class DatabaseMap {
  public static final int IDS = 256;

  private static final int VERSION_WITH_RETENTION = 4;
  private static final int VERSION = 3;
  private static final int VERSION_WITHOUT_HIDDEN = 2;
  private static final int VERSION_WITHOUT_EVENTS = 1;
  private static final int BITMAP_BYTES = IDS / 8;

  private final int[] physical;
  private final BitSet dropped;
  private final long[] flushedUpTo;
  private final Retention retention;

  /**
   * The physical id of the hidden database. Negative only while a map of an older format has no id
   * to spare.
   */
  private final int hidden;

  /**
   * @param hidden negative to take the highest unused id
   */
  private DatabaseMap(
      int[] physical, BitSet dropped, long[] flushedUpTo, int hidden, Retention retention) {
    this.retention = retention;
    this.physical = physical;
    this.dropped = dropped;
    this.flushedUpTo = flushedUpTo;
    this.hidden = hidden >= 0 ? hidden : spare().previousSetBit(IDS);
  }

  /** The map of a new store: logical and physical numbers are equal. */
  public static DatabaseMap initial(int databases) {
    int[] ids = new int[databases];
    Arrays.setAll(ids, i -> i);
    return new DatabaseMap(ids, new BitSet(IDS), new long[databases], -1, Retention.NONE);
  }

  /** How many logical databases there are, without the hidden one. */
  public int databases() {
    return physical.length;
  }

  /** The physical id of a logical database. */
  public int physical(int database) {
    if (database == Key.HIDDEN_DATABASE) {
      if (hidden < 0) {
        throw StoreException.overloaded("no physical database is free yet");
      }
      return hidden;
    }
    if (database >= physical.length) {
      throw new IllegalArgumentException("no database " + database);
    }
    return physical[database];
  }

  /** The logical database of a physical one, or -1. */
  public int logical(int id) {
    for (int i = 0; i < physical.length; i++) {
      if (physical[i] == id) {
        return i;
      }
    }
    return id == hidden ? Key.HIDDEN_DATABASE : -1;
  }

  /** The event up to which a logical database was flushed; 0 for never. */
  public long flushedUpTo(int database) {
    return database == Key.HIDDEN_DATABASE ? 0 : flushedUpTo[database];
  }

  /** Returns a copy of this map in which a logical database was flushed up to the given event. */
  public DatabaseMap withFlushedUpTo(int database, long upTo) {
    long[] events = flushedUpTo.clone();
    events[database] = upTo;
    return new DatabaseMap(physical, dropped, events, hidden, retention);
  }

  public boolean isDropped(int id) {
    return dropped.get(id);
  }

  /** The dropped databases that are not retained. */
  public BitSet purgeable() {
    BitSet ids = dropped();
    ids.andNot(retention.ids());
    return ids;
  }

  private BitSet dropped() {
    return (BitSet) dropped.clone();
  }

  /** Which dropped databases are retained. */
  public Retention retention() {
    return retention;
  }

  public DatabaseMap with(Retention changed) {
    return new DatabaseMap(physical, dropped, flushedUpTo, hidden, changed);
  }

  /** The ids that are neither in use nor dropped. */
  public BitSet unused() {
    BitSet unused = spare();
    if (hidden >= 0) {
      unused.clear(hidden);
    }
    return unused;
  }

  private BitSet spare() {
    BitSet unused = new BitSet(IDS);
    unused.set(0, IDS);
    unused.andNot(dropped);
    for (int id : physical) {
      unused.clear(id);
    }
    return unused;
  }

  /** Gives a database an unused id and drops the one it had. */
  public DatabaseMap flush(int database, int freshId) {
    int[] ids = physical.clone();
    BitSet nowDropped = dropped();
    nowDropped.set(ids[database]);
    ids[database] = freshId;
    return new DatabaseMap(ids, nowDropped, flushedUpTo, hidden, retention);
  }

  public DatabaseMap swap(int one, int other) {
    int[] ids = physical.clone();
    ids[one] = physical(other);
    ids[other] = physical(one);
    long[] events = flushedUpTo.clone();
    events[one] = flushedUpTo[other];
    events[other] = flushedUpTo[one];
    return new DatabaseMap(ids, dropped, events, hidden, retention.swap(one, other));
  }

  /**
   * Returns a copy of this map in which the given dropped ids are free, as their rows are purged.
   */
  public DatabaseMap purged(BitSet ids) {
    BitSet left = dropped();
    left.andNot(ids);
    return new DatabaseMap(physical, left, flushedUpTo, hidden, retention);
  }

  /** Returns a map with at least this number of logical databases. Added ones are empty. */
  public DatabaseMap resized(int databases) {
    if (databases <= physical.length) {
      return this;
    }
    BitSet unused = unused();
    int[] ids = Arrays.copyOf(physical, databases);
    int next = -1;
    for (int i = physical.length; i < databases; i++) {
      next = unused.nextSetBit(next + 1);
      if (next < 0) {
        throw StoreException.overloaded("no physical database is free yet; open again later");
      }
      ids[i] = next;
    }
    return new DatabaseMap(ids, dropped, Arrays.copyOf(flushedUpTo, databases), hidden, retention);
  }

  public byte[] encode() {
    byte[] map = encodeWithoutRetention();
    if (retention.isEmpty()) {
      return map;
    }
    byte[] retained = retention.encode();
    return ByteBuffer.allocate(1 + retained.length + map.length)
        .put((byte) VERSION_WITH_RETENTION)
        .put(retained)
        .put(map)
        .array();
  }

  /** Encodes the part of the map that ends each of its encodings. */
  public byte[] encodeWithoutRetention() {
    int version = hidden < 0 ? VERSION_WITHOUT_HIDDEN : VERSION;
    ByteBuffer out = ByteBuffer.allocate(lengthOf(version, physical.length));
    out.put((byte) version).put((byte) physical.length);
    for (int id : physical) {
      out.put((byte) id);
    }
    out.put(Arrays.copyOf(dropped.toByteArray(), BITMAP_BYTES));
    for (long event : flushedUpTo) {
      out.putLong(event);
    }
    return (version == VERSION ? out.put((byte) hidden) : out).array();
  }

  public static DatabaseMap decode(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != VERSION_WITH_RETENTION) {
      return decodeWithoutRetention(bytes);
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
    Retention retention = Retention.decode(in);
    DatabaseMap map =
        decodeWithoutRetention(Arrays.copyOfRange(bytes, in.position(), bytes.length));
    if (!retention.flushed().stream().allMatch(each -> map.isDropped(each.id()))
        || !retention.coverage().stream().allMatch(each -> each.database() < map.databases())) {
      throw StoreException.corrupt("the retained databases do not match the map of databases");
    }
    return map.with(retention);
  }

  private static DatabaseMap decodeWithoutRetention(byte[] bytes) {
    int version = bytes.length < 2 ? 0 : bytes[0];
    if (version < VERSION_WITHOUT_EVENTS
        || version > VERSION
        || bytes.length != lengthOf(version, bytes[1] & 0xFF)) {
      throw StoreException.corrupt("malformed map of databases");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, 2, bytes.length - 2);
    int[] ids = new int[bytes[1] & 0xFF];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = in.get() & 0xFF;
    }
    byte[] bits = new byte[BITMAP_BYTES];
    in.get(bits);
    long[] events = new long[ids.length];
    if (version > VERSION_WITHOUT_EVENTS) {
      in.asLongBuffer().get(events);
    }
    int hidden = version == VERSION ? bytes[bytes.length - 1] & 0xFF : -1;
    return new DatabaseMap(ids, BitSet.valueOf(bits), events, hidden, Retention.NONE);
  }

  private static int lengthOf(int version, int databases) {
    int eventBytes = version > VERSION_WITHOUT_EVENTS ? Long.BYTES : 0;
    return 2 + databases * (1 + eventBytes) + BITMAP_BYTES + (version == VERSION ? 1 : 0);
  }
}
