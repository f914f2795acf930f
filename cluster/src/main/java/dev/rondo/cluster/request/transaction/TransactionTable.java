package dev.rondo.cluster.request.transaction;

import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.WriteIntent;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A slot's transaction records, in a hash. It decides the transactions whose write intents name its
 * slot: {@code cluster/TRANSACTIONS.md}, "The transaction table". It is read and written like any
 * other key. Pure.
 */
final class TransactionTable {
  private static final byte CLOSED = 'c';
  private static final byte PART = 't';
  private static final int PART_NAME_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES;

  /**
   * The size of the fields into which a record is split. With many small fields, the write of one
   * transaction is a delta that omits the other records.
   */
  private static final int PART_BYTES = 64 << 10;

  /**
   * For each region and slot, the last two bytes of the table's name: the lowest value for which
   * the name hashes to that slot.
   */
  private static final Map<Integer, char[]> NAMES = new ConcurrentHashMap<>(Map.of(0, names(0)));

  private final @Nullable MapElements fields;

  /**
   * @param current null if the transaction table is empty
   */
  TransactionTable(@Nullable Entry current) {
    this.fields = current == null ? null : (MapElements) current.shownElements();
  }

  private static char[] names(int region) {
    char[] names = new char[Slots.COUNT];
    for (int name = Character.MAX_VALUE; name >= 0; name--) {
      names[Slots.of(bytesOf(region, name))] = (char) name;
    }
    return names;
  }

  /**
   * The name of a region's transaction table begins with its number, in digits that form no hash
   * tag.
   */
  private static byte[] bytesOf(int region, int name) {
    byte[] prefix =
        (region == 0 ? "" : Integer.toHexString(region)).getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(prefix.length + Character.BYTES)
        .put(prefix)
        .putChar((char) name)
        .array();
  }

  static Key keyOf(WriteIntent intent) {
    return keyOf(intent.recordSlot(), intent.region());
  }

  static Key keyOf(int slot, int region) {
    return new Key(
        Key.HIDDEN_DATABASE,
        bytesOf(region, NAMES.computeIfAbsent(region, TransactionTable::names)[slot]));
  }

  /**
   * The time up to which the transactions of an intent's executor can no longer commit; 0 for none.
   */
  long closedUpTo(WriteIntent intent) {
    byte[] time = get(closedName(intent));
    return time == null ? 0 : ByteBuffer.wrap(time).getLong();
  }

  static void close(WriteIntent intent, ElementEdits edits) {
    byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(intent.time()).array();
    edits.put(closedName(intent), HashFields.encode(time));
  }

  /** Adds an encoded {@link TransactionRecord}. */
  static void enter(WriteIntent intent, byte[] entry, ElementEdits edits) {
    for (int from = 0; from < entry.length; from += PART_BYTES) {
      byte[] part = Arrays.copyOfRange(entry, from, Math.min(entry.length, from + PART_BYTES));
      edits.put(partName(intent, from / PART_BYTES), HashFields.encode(part));
    }
  }

  /** The encoded record of a transaction; empty if there is none. */
  byte[] entryOf(WriteIntent intent) {
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    for (int i = 0; has(partName(intent, i)); i++) {
      entry.writeBytes(Objects.requireNonNull(get(partName(intent, i))));
    }
    return entry.toByteArray();
  }

  void remove(WriteIntent intent, ElementEdits edits) {
    for (int i = 0; has(partName(intent, i)); i++) {
      edits.remove(partName(intent, i));
    }
  }

  /** The intents of all records. */
  Set<WriteIntent> intents(int region) {
    Set<WriteIntent> intents = new LinkedHashSet<>();
    for (int i = 0; fields != null && i < fields.size(); i++) {
      ByteBuffer name = ByteBuffer.wrap(fields.key(i));
      if (name.get() == PART) {
        intents.add(new WriteIntent(name.getLong(), name.getLong(), region));
      }
    }
    return intents;
  }

  private boolean has(byte[] name) {
    return fields != null && fields.contains(name);
  }

  private byte @Nullable [] get(byte[] name) {
    byte[] stored = fields == null ? null : fields.get(name);
    return stored == null ? null : HashFields.value(stored);
  }

  private static byte[] closedName(WriteIntent intent) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(CLOSED).putLong(intent.origin()).array();
  }

  private static byte[] partName(WriteIntent intent, int index) {
    return ByteBuffer.allocate(PART_NAME_BYTES)
        .put(PART)
        .putLong(intent.time())
        .putLong(intent.origin())
        .putInt(index)
        .array();
  }
}
