package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.tree.PageSource;
import dev.rondo.storage.version.VectorClock;
import java.nio.BufferUnderflowException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes rows, as specified in {@code storage/FORMAT.md}. The version of an entry
 * comes before its contents, so it can be read alone. Row version 1 has the contents, and every
 * node can read it. Row version 3 also has the time of creation and the size; it is stored on the
 * disk, and sent to other nodes. Row version 4 refers to a tree, see {@link TreeElements}. Row
 * version 2 is the form of 4 in format 1. Row versions 5 to 7 are heads, which refer to a {@link
 * Body}.
 *
 * <p>Pure. Malformed bytes give a {@link StoreException} of kind CORRUPT.
 */
public final class EntryCodec {
  private static final int SENT = 1;
  private static final int OLD_TREE = 2;
  private static final int STORED = 3;
  private static final int STORED_TREE = 4;
  private static final int HEAD = 5;
  private static final int HEAD_OF_LARGE = 6;
  private static final int HEAD_OF_LOGGED = 7;

  private static final byte OFFER = (byte) 0x82;
  private static final long UNKNOWN = -1;
  private static final long[] NO_OTHER_ACTORS = {};

  private static final int EMPTY = 1;
  private static final int EXPIRES = 1 << 1;
  private static final int EXPIRY_SET_AT_LATEST = 1 << 2;
  private static final int EXPIRY_SET_EARLIER = 1 << 3;
  private static final int INDEXED_AT_END = 1 << 4;
  private static final int INDEXED_EARLIER = 1 << 5;
  private static final int CONFLICTING = 1 << 6;
  private static final int FIELDS_END = 1 << 7;

  /**
   * The most that a head or a short row takes. Only a clock of thousands of nodes would not fit.
   */
  public static final int MAX_HEAD_BYTES = Character.MAX_VALUE;

  /** Measuring a head would take half as long as encoding it. */
  private static final ThreadLocal<ByteCursor> SCRATCH =
      ThreadLocal.withInitial(() -> ByteCursor.allocate(MAX_HEAD_BYTES));

  private EntryCodec() {}

  /** The number of bytes that {@link #encode} writes for a row whose contents are not in a tree. */
  public static int sizeOf(StoredRow row) {
    return Math.toIntExact(sizeOfVersion(row) + sizeOfContents(row.entry()));
  }

  /** How many bytes {@link #encodeStored} writes. */
  public static int sizeOfStored(StoredRow row) {
    Entry entry = row.entry();
    int more = sizeOfStoredFields(entry);
    return entry.elements() instanceof TreeElements tree
        ? sizeOfVersion(row) + more + Long.BYTES + tree.rootsSizeBytes()
        : Math.addExact(sizeOf(row), more);
  }

  /**
   * Encodes a row for this node's disk; a collection in a tree is encoded as a reference. The
   * buffer must have {@link #sizeOfStored} bytes left.
   */
  public static void encodeStored(StoredRow row, ByteCursor into) {
    if (row.entry().elements() instanceof TreeElements tree) {
      encodeVersion(row, STORED_TREE, into);
      tree.encodeRoots(into);
    } else {
      encodeVersion(row, STORED, into);
      encodeContents(row.entry(), row.entry().elements().latestHybridTime(), into);
    }
  }

  /** As {@link #encodeStored}, for a row that {@linkplain Body#isShort is short}. */
  public static byte[] encodeShort(StoredRow row) {
    ByteCursor into = SCRATCH.get().clear();
    encodeStored(row, into);
    return into.written();
  }

  /**
   * Encodes a row without its contents, for {@link #decodeVersion}. Of a row with a body, this is
   * what the table has.
   */
  public static byte[] encodeHead(StoredRow row) {
    ByteCursor into = SCRATCH.get().clear();
    Body body = row.body();
    if (body == null) {
      encodeVersion(row, row.entry().elements().collection() == 0 ? STORED : STORED_TREE, into);
    } else {
      int version = body.isLogged() ? HEAD_OF_LOGGED : body.isLarge() ? HEAD_OF_LARGE : HEAD;
      encodeVersion(row, version, into);
      into.put(body.patch());
    }
    return into.written();
  }

  /** Whether the encoded row at a buffer's position is a head. */
  public static boolean isHead(ByteCursor row) {
    return row.duplicate().get() >= HEAD;
  }

  private static int sizeOfVersion(StoredRow row) {
    Entry entry = row.entry();
    int flags = flagsOf(row);
    int size = 3 + sizeOfClock(entry.clock());
    size += has(flags, EMPTY) ? 0 : 8;
    size += has(flags, EXPIRES) ? 8 : 0;
    size += has(flags, EXPIRY_SET_EARLIER) ? 8 : 0;
    size += has(flags, INDEXED_EARLIER) ? 8 : 0;
    size += has(flags, FIELDS_END) ? 8 : 0;
    return size;
  }

  /** Encodes only an entry's version, for {@link #decodeVersion}; the contents may be unloaded. */
  public static byte[] encodeVersion(Entry entry) {
    StoredRow row = StoredRow.of(entry);
    byte[] bytes = new byte[sizeOfVersion(row)];
    encodeVersion(row, SENT, ByteCursor.wrap(bytes));
    return bytes;
  }

  private static int sizeOfStoredFields(Entry entry) {
    return Varint.sizeOf(entry.createdMillis()) + Varint.sizeOf(entry.elements().weightBytes());
  }

  /**
   * Encodes an <i>offer</i>: the version of a large entry, whose receiver fetches what it misses.
   */
  public static byte[] encodeOffer(Entry entry) {
    StoredRow row = StoredRow.of(entry);
    ByteCursor into = ByteCursor.allocate(1 + sizeOfVersion(row) + sizeOfStoredFields(entry));
    encodeVersion(row, STORED, into.put(OFFER));
    return into.array();
  }

  /** Whether bytes are those of an offer. */
  public static boolean isOffer(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == OFFER;
  }

  /** Decodes a whole row, or an offer, whose entry is unloaded. */
  public static Entry decodeRowOrOffer(byte[] bytes) {
    ByteCursor from = ByteCursor.wrap(bytes);
    return (isOffer(bytes) ? decodeVersion(from.position(1)) : decode(from)).entry();
  }

  private static long sizeOfContents(Entry entry) {
    long latest = entry.elements().latestHybridTime();
    if (entry.elements() instanceof ConflictingElements several) {
      long size = 1;
      for (DataType type : DataType.values()) {
        if (!several.of(type).isEmpty()) {
          size += 1 + ElementsCodec.sizeOf(several.of(type), entry.clock(), latest);
        }
      }
      return size;
    }
    return entry.isTombstone() ? 0 : ElementsCodec.sizeOf(entry.elements(), entry.clock(), latest);
  }

  /**
   * Encodes a row; the buffer must have {@link #sizeOf} bytes left.
   *
   * @throws IllegalStateException when the entry is not loaded
   */
  public static void encode(StoredRow row, ByteCursor into) {
    encodeVersion(row, SENT, into);
    encodeContents(row.entry(), row.entry().elements().latestHybridTime(), into);
  }

  private static void encodeVersion(StoredRow row, int rowVersion, ByteCursor into) {
    Entry entry = row.entry();
    int flags = flagsOf(row);
    into.put((byte) rowVersion).put((byte) entry.type().code()).put((byte) flags);
    if (rowVersion == STORED_TREE) {
      into.putLong(entry.elements().collection());
    } else if (rowVersion >= HEAD) {
      Body body = Objects.requireNonNull(row.body());
      Varint.write(body.id(), into);
      if (body.isLogged()) {
        Varint.write(body.recordBytes(), into);
      }
    }
    if (rowVersion != SENT) {
      Varint.write(entry.createdMillis(), into);
      Varint.write(entry.elements().weightBytes(), into);
    }
    encodeClock(entry.clock(), into);
    long latest = entry.elements().latestHybridTime();
    if (!has(flags, EMPTY)) {
      into.putLong(latest);
    }
    if (has(flags, EXPIRES)) {
      into.putLong(entry.expireAtMillis());
    }
    if (has(flags, EXPIRY_SET_EARLIER)) {
      into.putLong(entry.expiryHybridTime());
    }
    if (has(flags, INDEXED_EARLIER)) {
      into.putLong(row.indexedExpiryMillis());
    }
    if (has(flags, FIELDS_END)) {
      into.putLong(entry.fieldsEndMillis());
    }
  }

  static int sizeOfClock(VectorClock clock) {
    int size = Varint.sizeOf(clock.size());
    for (int i = 0; i < clock.size(); i++) {
      size += 8 + Varint.sizeOf(clock.counter(i));
    }
    return size;
  }

  static void encodeClock(VectorClock clock, ByteCursor into) {
    Varint.write(clock.size(), into);
    for (int i = 0; i < clock.size(); i++) {
      into.putLong(clock.actor(i));
      Varint.write(clock.counter(i), into);
    }
  }

  /** How many bytes {@link #encodeBody} writes. */
  static int sizeOfBody(Entry entry) {
    int times = has(flagsOfContents(entry), FIELDS_END) ? 16 : 8;
    return Math.toIntExact(3 + sizeOfClock(entry.clock()) + times + sizeOfContents(entry));
  }

  /** Encodes the row in a body: that of an entry with contents, without its expiry. */
  static void encodeBody(Entry entry, ByteCursor into) {
    if (entry.isTombstone()) {
      throw new IllegalArgumentException("a tombstone has no body");
    }
    int flags = flagsOfContents(entry);
    long latest = entry.elements().latestHybridTime();
    into.put((byte) SENT).put((byte) entry.type().code()).put((byte) flags);
    encodeClock(entry.clock(), into);
    into.putLong(latest);
    if (has(flags, FIELDS_END)) {
      into.putLong(entry.fieldsEndMillis());
    }
    encodeContents(entry, latest, into);
  }

  private static void encodeContents(Entry entry, long latest, ByteCursor into) {
    if (entry.elements() instanceof ConflictingElements several) {
      into.put((byte) several.types());
      for (DataType type : DataType.values()) {
        if (!several.of(type).isEmpty()) {
          into.put((byte) type.code());
          ElementsCodec.encode(several.of(type), entry.clock(), latest, into);
        }
      }
    } else if (!entry.isTombstone()) {
      ElementsCodec.encode(entry.elements(), entry.clock(), latest, into);
    }
  }

  /** Encodes a row with its contents, wherever they are stored. */
  public static byte[] encode(StoredRow row) {
    Entry entry = row.entry().inMemory();
    StoredRow whole = new StoredRow(entry, row.indexedExpiryMillis());
    byte[] bytes = new byte[sizeOf(whole)];
    encode(whole, ByteCursor.wrap(bytes));
    return bytes;
  }

  /** As {@link #encodeStored}, in an array of its own. */
  public static byte[] encodeStored(StoredRow row) {
    byte[] bytes = new byte[sizeOfStored(row)];
    encodeStored(row, ByteCursor.wrap(bytes));
    return bytes;
  }

  /** Decodes the rest of the buffer as a row with its contents. */
  public static StoredRow decode(ByteCursor from) {
    StoredRow row =
        decodeStored(
            from,
            collection -> {
              throw StoreException.corrupt("a row that refers to a tree of another node");
            });
    if (row.body() != null) {
      throw StoreException.corrupt("a row that refers to a body of another node");
    }
    return row;
  }

  /**
   * Decodes the rest of the buffer as a row of this node's disk. A head stays unloaded.
   *
   * @param pages reads the pages of a collection's tree
   */
  public static StoredRow decodeStored(ByteCursor from, LongFunction<PageSource> pages) {
    return decode(from, pages, null, false);
  }

  /** Decodes only the version at the beginning of a row; the contents stay unloaded. */
  public static StoredRow decodeVersion(ByteCursor from) {
    return decode(from, null, null, false);
  }

  /**
   * Decodes a version with the contents of its body.
   *
   * @param borrows whether long values stay in the body's array instead of being copied; see {@link
   *     Entry#isBorrowed}
   */
  public static StoredRow decodeWithBody(ByteCursor version, ByteCursor body, boolean borrows) {
    return decode(version, null, body, borrows);
  }

  /**
   * @param pages null for the version alone
   * @param bodyBytes null unless the version's contents are to be taken from there
   */
  private static StoredRow decode(
      ByteCursor from,
      @Nullable LongFunction<PageSource> pages,
      @Nullable ByteCursor bodyBytes,
      boolean borrows) {
    try {
      return decodeRow(from, pages, bodyBytes, borrows);
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("row ends early");
    }
  }

  private static StoredRow decodeRow(
      ByteCursor from,
      @Nullable LongFunction<PageSource> pages,
      @Nullable ByteCursor bodyBytes,
      boolean borrows) {
    int version = from.get();
    if (version < SENT || version > HEAD_OF_LOGGED) {
      throw StoreException.corrupt("row of unknown version " + version);
    }
    boolean isStored = version >= STORED;
    boolean isHead = version >= HEAD;
    DataType type = DataType.ofCode(from.get());
    int flags = from.get() & 0xFF;
    long collection = version == OLD_TREE || version == STORED_TREE ? from.getLong() : 0;
    long bodyId = isHead ? Varint.read(from) : Body.NO_ID;
    int recordBytes = version == HEAD_OF_LOGGED ? decodeRecordBytes(from) : 0;
    long created = isStored ? Varint.read(from) : UNKNOWN;
    long weight = isStored ? Varint.read(from) : UNKNOWN;
    VectorClock clock = decodeClock(from);
    long latest = has(flags, EMPTY) ? 0 : from.getLong();
    long expireAt = has(flags, EXPIRES) ? from.getLong() : Entry.NO_EXPIRY;
    long expirySet =
        has(flags, EXPIRY_SET_EARLIER)
            ? from.getLong()
            : has(flags, EXPIRY_SET_AT_LATEST) ? latest : 0;
    long indexedEarlier = has(flags, INDEXED_EARLIER) ? from.getLong() : StoredRow.NOT_INDEXED;
    long fieldsEnd = has(flags, FIELDS_END) ? from.getLong() : Entry.NO_EXPIRY;
    byte[] patch = isHead ? rest(from) : Patch.NONE;
    Elements elements;
    if (has(flags, EMPTY)) {
      elements = Elements.NONE;
    } else if (bodyBytes != null) {
      elements = BodyCodec.contents(bodyBytes, clock, latest, patch, borrows);
    } else if (pages == null || isHead) {
      long weightBytes = weight == UNKNOWN ? from.remaining() : weight;
      elements = new UnloadedElements(latest, fieldsEnd, collection, weightBytes, patch);
    } else if (collection != 0) {
      elements = TreeElements.decodeRoots(type, collection, from, pages.apply(collection));
    } else {
      elements = decodeContents(type, flags, clock, latest, from, false);
    }
    Entry entry =
        created == UNKNOWN
            ? new Entry(type, clock, expireAt, expirySet, elements)
            : new Entry(type, clock, expireAt, expirySet, created, elements);
    Body body = isHead ? new Body(bodyId, recordBytes, version == HEAD_OF_LARGE, patch) : null;
    if (pages != null
        && (from.hasRemaining()
            || elements.latestHybridTime() != latest
            || entry.fieldsEndMillis() != fieldsEnd)) {
      throw StoreException.corrupt("row's contents do not fit its version");
    }
    return new StoredRow(
        entry, has(flags, INDEXED_AT_END) ? entry.endMillis() : indexedEarlier, body);
  }

  /**
   * Decodes only the contents of the row in a body, which has no expiry.
   *
   * @param ofHead the clock of its head
   * @param borrows see {@link #decodeWithBody}
   */
  static Elements decodeBody(ByteCursor from, VectorClock ofHead, boolean borrows) {
    int version = from.get();
    DataType type = DataType.ofCode(from.get());
    int flags = from.get() & 0xFF;
    if (version != SENT || has(flags, ~(CONFLICTING | FIELDS_END))) {
      throw StoreException.corrupt("not the row of a body");
    }
    // the contents use only the actors of the clock, which seldom change
    int start = from.position();
    VectorClock clock = skipActorsOf(ofHead, from) ? ofHead : decodeClock(from.position(start));
    long latest = from.getLong();
    if (has(flags, FIELDS_END)) {
      var unused = from.getLong(); // the head has it
    }
    return decodeContents(type, flags, clock, latest, from, borrows);
  }

  /** Passes over a clock if it has the same actors as another; otherwise returns false. */
  private static boolean skipActorsOf(VectorClock other, ByteCursor from) {
    if (Varint.read(from) != other.size()) {
      return false;
    }
    for (int i = 0; i < other.size(); i++) {
      if (from.getLong() != other.actor(i) || Varint.read(from) <= 0) {
        return false;
      }
    }
    return true;
  }

  private static int decodeRecordBytes(ByteCursor from) {
    long bytes = Varint.read(from);
    if (bytes <= 0 || bytes > Body.PART_BYTES) {
      throw StoreException.corrupt("a small body of " + bytes + " bytes");
    }
    return (int) bytes;
  }

  private static byte[] rest(ByteCursor from) {
    if (!from.hasRemaining()) {
      return Patch.NONE;
    }
    return from.getBytes(from.remaining());
  }

  static VectorClock decodeClock(ByteCursor from) {
    int size = Varint.readCount(from, 9);
    if (size == 0) {
      return VectorClock.EMPTY;
    }
    long firstActor = from.getLong();
    long firstCounter = Varint.read(from);
    long[] others = size == 1 ? NO_OTHER_ACTORS : new long[2 * (size - 1)];
    for (int i = 0; i < others.length; i += 2) {
      others[i] = from.getLong();
      others[i + 1] = Varint.read(from);
    }
    return VectorClock.of(firstActor, firstCounter, others);
  }

  private static Elements decodeContents(
      DataType type, int flags, VectorClock clock, long latest, ByteCursor from, boolean borrows) {
    if (!has(flags, CONFLICTING)) {
      return ElementsCodec.decode(type, clock, latest, from, borrows);
    }
    Map<DataType, Elements> byType = new EnumMap<>(DataType.class);
    int types = from.get();
    for (int i = 0; i < types; i++) {
      DataType each = DataType.ofCode(from.get());
      byType.put(each, ElementsCodec.decode(each, clock, latest, from, false));
    }
    if (byType.size() != types || types < 2) {
      throw StoreException.corrupt("row with " + types + " conflicting types");
    }
    return ConflictingElements.ofAll(byType);
  }

  private static int flagsOf(StoredRow row) {
    Entry entry = row.entry();
    int flags = flagsOfContents(entry) | (entry.hasExpiry() ? EXPIRES : 0);
    if (entry.expiryHybridTime() != 0) {
      boolean atLatest = entry.expiryHybridTime() == entry.elements().latestHybridTime();
      flags |= atLatest ? EXPIRY_SET_AT_LATEST : EXPIRY_SET_EARLIER;
    }
    if (row.isIndexed()) {
      boolean atEnd = row.indexedExpiryMillis() == entry.endMillis();
      flags |= atEnd ? INDEXED_AT_END : INDEXED_EARLIER;
    }
    return flags;
  }

  private static int flagsOfContents(Entry entry) {
    return (entry.isTombstone() ? EMPTY : 0)
        | (entry.elements() instanceof ConflictingElements ? CONFLICTING : 0)
        | (entry.fieldsEndMillis() != Entry.NO_EXPIRY ? FIELDS_END : 0);
  }

  private static boolean has(int flags, int flag) {
    return (flags & flag) != 0;
  }
}
