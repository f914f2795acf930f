package dev.rondo.server.command.hashes;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.TypeChecks;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.LiveFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.WorkMemory;
import org.jspecify.annotations.Nullable;

/**
 * A hash as it is at a moment: its fields without those that have expired. An absent key is a hash
 * without fields. The arrays that it returns must not be changed.
 */
final class Hash {
  /** The most expired fields that one write removes, so that it always fits the memory. */
  static final int MAX_REMOVED_FIELDS = 10_000;

  private final @Nullable MapElements elements;
  private final long nowMillis;
  private @Nullable LiveFields live;

  private Hash(@Nullable MapElements elements, long nowMillis) {
    this.elements = elements;
    this.nowMillis = nowMillis;
  }

  /**
   * The hash an entry holds.
   *
   * @throws dev.rondo.server.command.CommandException WRONGTYPE when it holds something else
   */
  static Hash of(@Nullable Entry entry, long nowMillis) {
    return new Hash(TypeChecks.collectionOrNull(entry, DataType.HASH), nowMillis);
  }

  /** How many fields there are. */
  int size() {
    if (elements == null) {
      return 0;
    }
    return hasExpired(elements) ? live(elements).size() : elements.size();
  }

  boolean contains(byte[] field) {
    return stored(field) != null;
  }

  /** A field's value with its expiry, for {@link HashFields}; null when there is no such field. */
  byte @Nullable [] stored(byte[] field) {
    byte[] stored = elements == null ? null : elements.get(field);
    return stored == null || isExpired(stored) ? null : stored;
  }

  /** As {@link #stored}, for work that keeps the value, or writes it again. */
  byte @Nullable [] kept(byte[] field) {
    byte[] stored = stored(field);
    return stored == null ? null : WorkMemory.kept(stored);
  }

  /** The i-th field. */
  byte[] field(int i) {
    MapElements all = present();
    return all.key(place(all, i));
  }

  /** Writes the i-th field's value. */
  void writeValue(int i, ReplyWriter out) {
    MapElements all = present();
    SingleElement field = all.element(place(all, i));
    int header = HashFields.offset(field);
    out.bulk(field.array(), field.offset() + header, field.length() - header);
  }

  /** Writes the value of a field, or nil if it is missing. */
  void writeValue(byte[] field, ReplyWriter out) {
    byte[] stored = stored(field);
    if (stored == null) {
      out.nil();
    } else {
      writeStored(stored, out);
    }
  }

  /** Writes the value part of a stored field. */
  static void writeStored(byte[] stored, ReplyWriter out) {
    out.bulk(stored, HashFields.offset(stored), HashFields.length(stored));
  }

  /** Whether the field at this element index has not expired. */
  boolean isLive(int place) {
    return !hasExpired(present()) || !isExpired(present().value(place));
  }

  /** New edits that also remove expired fields; for writes that are certain to change the hash. */
  ElementEdits edits() {
    ElementEdits edits = new ElementEdits();
    if (elements != null && hasExpired(elements)) {
      int[] expired = elements.expiredFields(nowMillis);
      for (int i = 0; i < Math.min(expired.length, MAX_REMOVED_FIELDS); i++) {
        edits.remove(elements.key(expired[i]));
      }
    }
    return edits;
  }

  /** The approximate size in memory. */
  long weightBytes() {
    return elements == null ? 0 : elements.weightBytes();
  }

  private MapElements present() {
    if (elements == null) {
      throw new IndexOutOfBoundsException("a hash without fields");
    }
    return elements;
  }

  private int place(MapElements all, int i) {
    return hasExpired(all) ? live(all).place(i) : i;
  }

  private boolean hasExpired(MapElements all) {
    return all.fieldExpiries().firstMillis() < nowMillis;
  }

  private boolean isExpired(byte[] stored) {
    return HashFields.expireAtMillis(stored) < nowMillis;
  }

  private LiveFields live(MapElements all) {
    if (live == null) {
      live = new LiveFields(all, nowMillis);
    }
    return live;
  }
}
