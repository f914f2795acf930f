package dev.rondo.storage.memory;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.HeadCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cell that every row in memory has. Used only under the row's latch.
 *
 * <pre>
 * flags(2) length of the value(2) length of the row key(4) generation(4) last use(4) contents(8)
 * row key   value   [time of the table's row in the expiry index(8)]
 * </pre>
 *
 * <p>The value is what the table gets of a short row or of a head, and the version of any other.
 */
final class Head {
  /** The row does not exist, but the table may still have it. There is no value. */
  static final int REMOVED = 1;

  /** The value includes the contents. */
  static final int WHOLE = 1 << 1;

  /** The table's body or tree is obsolete: writing this row's generation replaces or deletes it. */
  static final int NEW_CONTENTS = 1 << 2;

  /** An old state that only the table's writer still needs; look-ups skip it. */
  static final int SUPERSEDED = 1 << 3;

  /** The table's writer has a copy of this state. */
  static final int TAKEN = 1 << 4;

  /** The table's row has another time in the expiry index, which follows the value. */
  private static final int INDEX_DIFFERS = 1 << 5;

  /** The CLOCK algorithm's bit for the whole row. */
  private static final int USED = 1 << 6;

  /** Two bits count the uses of the contents, so that they survive some turns of the hand. */
  private static final int CONTENTS_USE = 1 << 7;

  private static final int CONTENTS_USES = 3 * CONTENTS_USE;
  private static final int USES = USED | CONTENTS_USES;

  /** The remaining bits have the {@link ReplacedRow#flags}. */
  private static final int REPLACED_SHIFT = 9;

  private static final int VALUE_LENGTH = 2;
  private static final int KEY_LENGTH = 4;
  private static final int GENERATION = 8;
  private static final int LAST_USE = 12;
  private static final int CONTENTS = 16;
  private static final int KEY = 24;

  private static final VarHandle CHAR = view(char[].class);
  private static final VarHandle INT = view(int[].class);
  private static final VarHandle LONG = view(long[].class);

  final long address;
  private final byte[] bytes;
  private final int at;
  private final Cells heads;

  Head(Cells heads, long address) {
    this.heads = heads;
    this.address = address;
    this.bytes = Objects.requireNonNull(heads.array(address));
    this.at = Cells.offset(address);
  }

  private static VarHandle view(Class<?> array) {
    return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.nativeOrder());
  }

  /**
   * The value of a row: a part of an array.
   *
   * @param indexMillis the row's time in the expiry index
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Value(int kind, byte[] bytes, int from, int length, long indexMillis) {
    /** Stands for a time in the expiry index that was not decoded; no row has it. */
    private static final long NOT_DECODED = -1;

    Value {
      if (length > HeadCodec.MAX_HEAD_BYTES) {
        throw new IllegalArgumentException("a version of " + length + " bytes");
      }
    }

    static Value of(StoredRow row, boolean isWhole) {
      if (row.isAbsent()) {
        return of(row, REMOVED, new byte[0]);
      }
      return isWhole
          ? of(row, WHOLE, HeadCodec.encodeShortRow(row))
          : of(row, 0, HeadCodec.encode(row));
    }

    /** The value after a change that {@linkplain RowChange#hasValue has one}. */
    static Value of(RowChange change) {
      return of(change.after(), change.after().body() == null ? WHOLE : 0, change.value());
    }

    /** The rest of a buffer with an encoded short row or head. */
    static Value of(ByteCursor row) {
      int kind = HeadCodec.isHead(row) ? 0 : WHOLE;

      return new Value(kind, row.array(), row.position(), row.remaining(), NOT_DECODED);
    }

    private static Value of(StoredRow row, int kind, byte[] bytes) {
      return new Value(kind, bytes, 0, bytes.length, row.indexedExpiryMillis());
    }

    /** The length of a head with this value. */
    int headBytes(Key key, ReplacedRow replaced) {
      return KEY + RowKey.sizeOf(key) + length + (differsInIndex(replaced) ? Long.BYTES : 0);
    }

    private boolean differsInIndex(ReplacedRow replaced) {
      return replaced.indexMillis() != indexMillis;
    }
  }

  /**
   * Fills a new cell, except for {@link #write}.
   *
   * @param earlier the row's previous cell, whose uses it takes over; null for none
   */
  void begin(Key key, @Nullable Head earlier) {
    if (earlier != null) {
      System.arraycopy(earlier.bytes, earlier.at, bytes, at, KEY + earlier.keyLength());
      return;
    }
    flags(USED);
    INT.set(bytes, at + KEY_LENGTH, RowKey.sizeOf(key));
    RowKey.encode(key, ByteCursor.wrap(bytes, at + KEY, keyLength()));
  }

  /** Replaces everything except the key and the usage bits. */
  void write(Value value, ReplacedRow replaced, int generation, long contents, int moreFlags) {
    boolean differs = value.differsInIndex(replaced);
    flags(
        (flags() & USES)
            | value.kind()
            | moreFlags
            | (differs ? INDEX_DIFFERS : 0)
            | replaced.flags() << REPLACED_SHIFT);
    CHAR.set(bytes, at + VALUE_LENGTH, (char) value.length());
    INT.set(bytes, at + GENERATION, generation);
    contents(contents);
    System.arraycopy(value.bytes(), value.from(), bytes, at + KEY + keyLength(), value.length());
    if (differs) {
      LONG.set(bytes, valueEnd(), replaced.indexMillis());
    }
  }

  /** Replaces the value by one of the same length. */
  void overwrite(byte[] value) {
    System.arraycopy(value, 0, bytes, at + KEY + keyLength(), value.length);
  }

  /** Whether the cell has room for a head, without wasting most of it. */
  boolean fits(int headBytes) {
    int capacity = capacity();
    return headBytes <= capacity && headBytes > capacity / 2;
  }

  int capacity() {
    return heads.capacity(address);
  }

  private int flags() {
    return (char) CHAR.get(bytes, at);
  }

  private void flags(int flags) {
    CHAR.set(bytes, at, (char) flags);
  }

  boolean is(int flag) {
    return (flags() & flag) != 0;
  }

  void set(int flag) {
    flags(flags() | flag);
  }

  /** The number of the generation of the row's last change; 0 if the row came from the table. */
  int generation() {
    return (int) INT.get(bytes, at + GENERATION);
  }

  /** See {@link Contents}. */
  long contents() {
    return (long) LONG.get(bytes, at + CONTENTS);
  }

  /** As {@link #contents()}, without the latch: the result may be any number. */
  static long guessContents(Cells heads, long address) {
    byte[] bytes = heads.guessArray(address);
    int at = Cells.offset(address);
    return bytes == null || at + KEY > bytes.length
        ? Contents.NONE
        : (long) LONG.get(bytes, at + CONTENTS);
  }

  void contents(long handle) {
    LONG.set(bytes, at + CONTENTS, handle);
  }

  // Usage. A field is written only if it changes, so that readers can share its CPU cache line.

  /** When the row was last used, in seconds since 1970. */
  int lastUse() {
    return (int) INT.get(bytes, at + LAST_USE);
  }

  void lastUse(int second) {
    if (lastUse() != second) {
      INT.set(bytes, at + LAST_USE, second);
    }
  }

  void use(boolean usesContents) {
    int before = flags();
    boolean counts = usesContents && (before & CONTENTS_USES) != CONTENTS_USES;
    int after = (before | USED) + (counts ? CONTENTS_USE : 0);
    if (after != before) {
      flags(after);
    }
  }

  /**
   * Clears the row's CLOCK bit, and returns whether the row was used since the hand last passed.
   */
  boolean age() {
    boolean wasUsed = is(USED);
    flags(flags() & ~USED);
    return wasUsed;
  }

  /** Decrements the use count of the contents, and returns whether it was above zero. */
  boolean ageContents() {
    boolean wereUsed = is(CONTENTS_USES);
    flags(flags() - (wereUsed ? CONTENTS_USE : 0));
    return wereUsed;
  }

  // The key and the value.

  private int keyLength() {
    return (int) INT.get(bytes, at + KEY_LENGTH);
  }

  boolean isOf(Key key) {
    int name = at + KEY + RowKey.PREFIX_BYTES;
    byte[] wanted = key.bytes();
    if (keyLength() != RowKey.PREFIX_BYTES + wanted.length
        || bytes[name - 1] != (byte) key.database()) {
      return false;
    }
    int last = wanted.length - Long.BYTES;
    if (last < 0) {
      return Arrays.equals(bytes, name, name + wanted.length, wanted, 0, wanted.length);
    }
    // For a short key, Arrays.equals takes longer to start than to compare.
    long difference = (long) LONG.get(bytes, name + last) ^ (long) LONG.get(wanted, last);
    for (int i = 0; i < last; i += Long.BYTES) {
      difference |= (long) LONG.get(bytes, name + i) ^ (long) LONG.get(wanted, i);
    }
    return difference == 0;
  }

  /** The key's physical database. */
  int database() {
    return bytes[at + KEY + RowKey.PREFIX_BYTES - 1] & 0xFF;
  }

  /** The key's slot, without computing it again. */
  int slot() {
    return (bytes[at + KEY] & 0xFF) << 8 | (bytes[at + KEY + 1] & 0xFF);
  }

  /** See {@link RowKey#position}. */
  long position() {
    return ScanChunk.cursorAt(
        slot(), ByteCursor.wrap(bytes, at + KEY + Short.BYTES, Integer.BYTES).getInt());
  }

  byte[] copyRowKey() {
    return Arrays.copyOfRange(bytes, at + KEY, at + KEY + keyLength());
  }

  int valueLength() {
    return (char) CHAR.get(bytes, at + VALUE_LENGTH);
  }

  private int valueEnd() {
    return at + KEY + keyLength() + valueLength();
  }

  ByteCursor value() {
    int start = at + KEY + keyLength();
    return ByteCursor.wrap(bytes, start, valueEnd() - start);
  }

  byte[] copyValue() {
    return Arrays.copyOfRange(bytes, at + KEY + keyLength(), valueEnd());
  }

  /** The row; loaded only if this cell has its contents. */
  StoredRow row() {
    if (is(REMOVED)) {
      return StoredRow.ABSENT;
    }
    return is(WHOLE) ? EntryCodec.decode(value()) : EntryCodec.decodeVersion(value());
  }

  /**
   * The table's row that this one replaces.
   *
   * @param ownIndexMillis this row's time in the expiry index
   */
  ReplacedRow replaced(long ownIndexMillis) {
    return new ReplacedRow(
        flags() >>> REPLACED_SHIFT,
        is(INDEX_DIFFERS) ? (long) LONG.get(bytes, valueEnd()) : ownIndexMillis);
  }

  /**
   * The table's row that this one replaces. Decodes this row's time in the expiry index if needed.
   */
  ReplacedRow replaced() {
    return replaced(is(INDEX_DIFFERS) ? StoredRow.NOT_INDEXED : row().indexedExpiryMillis());
  }

  /** Whether writing this row may have to change the expiry index. */
  boolean changesIndex() {
    return is(INDEX_DIFFERS);
  }
}
