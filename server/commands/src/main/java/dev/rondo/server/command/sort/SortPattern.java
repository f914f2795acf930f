package dev.rondo.server.command.sort;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of BY or GET. The item replaces the first {@code *} to form a key; a suffix {@code
 * ->field} selects a hash field of that key. {@code #} means the item itself.
 */
final class SortPattern {
  private final boolean isItem;

  /** The index of the star, -1 for none. */
  private final int star;

  private final byte[] pattern;

  /** The index where the pattern's key part ends. */
  private final int keyEnd;

  private final byte @Nullable [] field;

  SortPattern(byte[] pattern) {
    this.pattern = pattern;
    this.isItem = pattern.length == 1 && pattern[0] == '#';
    this.star = indexOfStar(pattern);
    int arrow = star < 0 ? -1 : indexOfArrow(pattern, star + 1);
    boolean hasField = arrow >= 0;
    this.keyEnd = hasField ? arrow : pattern.length;
    this.field = hasField ? Arrays.copyOfRange(pattern, arrow + 2, pattern.length) : null;
  }

  /** Redis looks for the star, and for the arrow, in a C string: a zero byte ends it. */
  private static int indexOfStar(byte[] pattern) {
    for (int i = 0; i < pattern.length && pattern[i] != 0; i++) {
      if (pattern[i] == '*') {
        return i;
      }
    }
    return -1;
  }

  /** The position of the first arrow that is followed by a field name, or -1. */
  private static int indexOfArrow(byte[] pattern, int from) {
    for (int i = from; i + 2 < pattern.length && pattern[i] != 0; i++) {
      if (pattern[i] == '-' && pattern[i + 1] == '>') {
        return pattern[i + 2] == 0 ? -1 : i;
      }
    }
    return -1;
  }

  /** Whether the pattern has a star; without one there is nothing to look up or sort by. */
  boolean hasStar() {
    return star >= 0;
  }

  /** The key to look up for an item; null if there is none. */
  @Nullable Key key(int database, byte[] item) {
    if (isItem || star < 0) {
      return null;
    }
    byte[] key = new byte[keyEnd - 1 + item.length];
    System.arraycopy(pattern, 0, key, 0, star);
    System.arraycopy(item, 0, key, star, item.length);
    System.arraycopy(pattern, star + 1, key, star + item.length, keyEnd - star - 1);
    return new Key(database, key);
  }

  /**
   * The pattern's value for an item; null if it is missing.
   *
   * @param entry what the {@link #key} holds
   */
  byte @Nullable [] value(byte[] item, @Nullable Entry entry, long nowMillis) {
    if (isItem) {
      return item;
    }
    if (entry == null) {
      return null;
    }
    if (field == null) {
      return entry.type() == DataType.STRING ? entry.stringValue() : null;
    }
    if (entry.type() != DataType.HASH) {
      return null;
    }
    byte[] stored = ((MapElements) entry.shownElements()).get(field);
    return stored == null || HashFields.expireAtMillis(stored) < nowMillis
        ? null
        : HashFields.value(stored);
  }
}
