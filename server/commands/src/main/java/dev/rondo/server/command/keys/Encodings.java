package dev.rondo.server.command.keys;

import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The encodings that OBJECT ENCODING reports: those that Redis 7.2 would choose for a newly created
 * value, by its thresholds. Rondo does not store values that way.
 *
 * @param hashEntries the setting hash-max-listpack-entries
 * @param hashValueBytes the setting hash-max-listpack-value
 * @param listSize the setting list-max-listpack-size
 * @param intsetEntries the setting set-max-intset-entries
 * @param setEntries the setting set-max-listpack-entries
 * @param setValueBytes the setting set-max-listpack-value
 * @param sortedSetEntries the setting zset-max-listpack-entries
 * @param sortedSetValueBytes the setting zset-max-listpack-value
 */
public record Encodings(
    LongSupplier hashEntries,
    LongSupplier hashValueBytes,
    IntSupplier listSize,
    LongSupplier intsetEntries,
    LongSupplier setEntries,
    LongSupplier setValueBytes,
    LongSupplier sortedSetEntries,
    LongSupplier sortedSetValueBytes) {
  /** The longest string whose encoding is called embstr. */
  private static final int MAX_EMBEDDED_BYTES = 44;

  /** The approximate overhead of a listpack: per element here, per listpack below. */
  private static final int LISTPACK_ELEMENT_BYTES = 2;

  private static final int LISTPACK_BYTES = 7;
  private static final int SMALLEST_LIST_BYTES = 4096;
  private static final int LARGEST_SIZE_CLASS = 5;

  /** The encoding of a loaded entry. */
  String of(Entry entry) {
    if (entry.type() == DataType.STRING
        || !(entry.shownElements() instanceof MapElements elements)) {
      return entry.stringLength() > MAX_EMBEDDED_BYTES ? "raw" : ofShortString(entry.stringValue());
    }
    return switch (entry.type()) {
      case HASH -> ofHash(elements);
      case LIST -> fitsListpack(elements) ? "listpack" : "quicklist";
      case SET -> ofSet(elements);
      case SORTED_SET ->
          isSmall(elements, sortedSetEntries, sortedSetValueBytes) ? "listpack" : "skiplist";
      case STREAM -> "stream";
      case STRING -> throw new IllegalStateException("a string of several elements");
    };
  }

  private static String ofShortString(byte[] value) {
    return Numbers.isLong(value) ? "int" : "embstr";
  }

  private String ofHash(MapElements fields) {
    if (!isSmall(fields, hashEntries, hashValueBytes)) {
      return "hashtable";
    }
    for (int i = 0; i < fields.size(); i++) {
      if (HashFields.length(fields.value(i)) > hashValueBytes.getAsLong()) {
        return "hashtable";
      }
    }
    // As Redis 7.4 names it.
    return fields.fieldExpiries().firstMillis() == Entry.NO_EXPIRY ? "listpack" : "listpackex";
  }

  private String ofSet(MapElements members) {
    if (members.size() <= intsetEntries.getAsLong() && areIntegers(members)) {
      return "intset";
    }
    return isSmall(members, setEntries, setValueBytes) ? "listpack" : "hashtable";
  }

  private static boolean areIntegers(MapElements members) {
    for (int i = 0; i < members.size(); i++) {
      if (!Numbers.isLong(members.key(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSmall(
      MapElements elements, LongSupplier maxEntries, LongSupplier maxBytes) {
    if (elements.size() > maxEntries.getAsLong()) {
      return false;
    }
    for (int i = 0; i < elements.size(); i++) {
      if (elements.key(i).length > maxBytes.getAsLong()) {
        return false;
      }
    }
    return true;
  }

  /** The limit is an element count, or for -1 to -5 a size: 4 KiB, doubling with each step. */
  private boolean fitsListpack(MapElements list) {
    int limit = listSize.getAsInt();
    if (limit >= 0) {
      return list.dottedValues() <= limit;
    }
    long bytes = LISTPACK_BYTES;
    for (int i = 0; i < list.size(); i++) {
      bytes += LISTPACK_ELEMENT_BYTES + list.value(i).length;
    }
    return bytes <= (long) SMALLEST_LIST_BYTES << (Math.min(-limit, LARGEST_SIZE_CLASS) - 1);
  }
}
