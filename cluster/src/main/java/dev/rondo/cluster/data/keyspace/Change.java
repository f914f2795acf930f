package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.Increment;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StringParts;
import dev.rondo.storage.version.Subtotal;
import dev.rondo.storage.version.VectorClock;
import dev.rondo.storage.version.WriteIntent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an {@link Update} decides: its result, and what happens to the key.
 *
 * @param result the result for the client
 * @param effect what happens to the key
 * @param events the keyspace notifications if the key changes. Those for a new key, for an emptied
 *     collection and for an expired key are added automatically
 * @param <T> the type of the result
 */
public record Change<T extends @Nullable Object>(T result, Effect effect, List<KeyEvent> events) {
  /**
   * The event list of a change whose notifications are published elsewhere. No event is added
   * automatically.
   */
  public static final List<KeyEvent> PUBLISHED = Collections.unmodifiableList(new ArrayList<>(0));

  /** A change without a keyspace notification of its own. */
  public Change(T result, Effect effect) {
    this(result, effect, List.of());
  }

  /** This change with a keyspace notification, which is published if the key changes. */
  public Change<T> as(KeyEvent event) {
    return as(event.alone());
  }

  /** This change with several keyspace notifications, in their order. */
  public Change<T> as(List<KeyEvent> names) {
    return new Change<>(result, effect, effect instanceof Keep ? events : names);
  }

  /** What can happen to a key. */
  public sealed interface Effect {}

  /**
   * The key does not change.
   *
   * @param missed the removal of elements that do not exist, which the undo of a flush must not
   *     restore; null for none
   */
  public record Keep(@Nullable Edit missed) implements Effect {
    private static final Keep INSTANCE = new Keep(null);
  }

  /**
   * The key's row is removed without a tombstone, so that the next change can {@link Adopt} its
   * elements. Allowed only if the elements {@link Transaction.View#canMove can move}.
   */
  public record Release() implements Effect {}

  /**
   * An edit by the undo of a flush, which also sets the expiry. It does not count as a write after
   * the flush.
   */
  public record Restore(Edit edit, long expireAtMillis) implements Effect {}

  /**
   * The key is deleted.
   *
   * @param isEviction whether the deletion only frees space, and so loses to a concurrent update
   */
  public record Delete(boolean isEviction) implements Effect {
    private static final Delete INSTANCE = new Delete();

    public Delete() {
      this(false);
    }
  }

  /**
   * The key becomes a string with this expiry, whatever it was. The caller must not use the array
   * any more.
   *
   * @param ifExists whether the write depends on the key, and so yields to a concurrent deletion
   * @param keepsExpiry whether the command leaves the TTL alone, as INCR does, so that a concurrent
   *     change of the TTL stays. The expiry is then the one that the command has found
   * @param increment how the value was made from the old one; null if the value is not a counter
   */
  @SuppressWarnings(
      "ArrayRecordComponent") // never compared, and copying 2 KB for each write is expensive
  public record PutString(
      byte[] value,
      long expireAtMillis,
      boolean ifExists,
      boolean keepsExpiry,
      @Nullable Increment increment)
      implements Effect {
    public PutString(byte[] value, long expireAtMillis) {
      this(value, expireAtMillis, false, false);
    }

    public PutString(byte[] value, long expireAtMillis, boolean ifExists, boolean keepsExpiry) {
      this(value, expireAtMillis, ifExists, keepsExpiry, null);
    }

    public PutString with(@Nullable Increment other) {
      return new PutString(value, expireAtMillis, ifExists, keepsExpiry, other);
    }
  }

  /**
   * Elements of a collection are added and removed; the key keeps its expiry. An absent key becomes
   * a collection of this type, a key of another type is replaced, and an empty collection is
   * deleted.
   */
  public record Edit(DataType type, ElementEdits edits) implements Effect {}

  /**
   * The key becomes a collection of the added elements with this expiry, whatever it was. It is
   * deleted if there are none.
   *
   * @param keepsExpiry see {@link PutString}
   */
  public record PutCollection(
      DataType type, ElementEdits edits, long expireAtMillis, boolean keepsExpiry)
      implements Effect {
    public PutCollection(DataType type, ElementEdits edits, long expireAtMillis) {
      this(type, edits, expireAtMillis, false);
    }
  }

  /**
   * The key takes the elements of an entry without copying them, whatever it was: those of a draft,
   * or those that {@link Transaction.View#canMove can move}. In a cluster the elements need new
   * dots, so they are copied, and only {@link Keyspace#transactInSteps} does that.
   */
  public record Adopt(Entry source, long expireAtMillis) implements Effect {}

  /** The key keeps its contents and gets this expiry, or none with {@link Entry#NO_EXPIRY}. */
  public record Expire(long expireAtMillis) implements Effect {}

  /**
   * The key gets a write intent, or loses it. Nothing changes that clients see.
   *
   * @param flushedUpTo when the key's database was last emptied; a missing row counts as deleted
   *     then
   */
  public record SetIntent(@Nullable WriteIntent intent, long flushedUpTo) implements Effect {}

  /**
   * An effect that was decided on an earlier version. The weak writes since then are concurrent to
   * it, so their elements stay.
   *
   * @param subtotals the subtotals of the counters in that version, as far as the effect may reset
   *     them
   */
  public record Concurrent(Effect effect, VectorClock seen, List<Subtotal> subtotals)
      implements Effect {}

  /** Returns a change with this result and these notifications that deletes the key. */
  public Change<T> deleting() {
    return new Change<>(result, Delete.INSTANCE, events);
  }

  /** Returns a copy of this change with another result. */
  public <R extends @Nullable Object> Change<R> answering(R other) {
    return new Change<>(other, effect, events);
  }

  /** Returns a result and does not change the key. */
  public static <T extends @Nullable Object> Change<T> keep(T result) {
    return new Change<>(result, Keep.INSTANCE);
  }

  /** Returns a result and does not change the key, but publishes a keyspace notification. */
  public static <T extends @Nullable Object> Change<T> keep(T result, KeyEvent event) {
    return new Change<>(result, Keep.INSTANCE, event.alone());
  }

  /** Deletes the key if it exists, with the notification {@code del}. */
  public static <T extends @Nullable Object> Change<T> delete(T result) {
    return new Change<>(result, Delete.INSTANCE, KeyEvent.DELETED.alone());
  }

  /** Makes the key a string without an expiry. */
  public static <T extends @Nullable Object> Change<T> putString(T result, byte[] value) {
    return new Change<>(result, new PutString(value, Entry.NO_EXPIRY));
  }

  /** Makes the key a string with an expiry ({@link Entry#NO_EXPIRY} for none). */
  public static <T extends @Nullable Object> Change<T> putString(
      T result, byte[] value, long expireAtMillis) {
    return new Change<>(result, new PutString(value, expireAtMillis));
  }

  /** Makes the key a string, and leaves its TTL alone. */
  public static <T extends @Nullable Object> Change<T> updateString(
      T result, @Nullable Entry current, byte[] value) {
    return new Change<>(result, new PutString(value, Entry.expiryOf(current), false, true));
  }

  /**
   * Adds a number to a string, and leaves its TTL alone.
   *
   * @param found its old value; null for none
   */
  public static <T extends @Nullable Object> Change<T> increment(
      T result, @Nullable Entry current, byte @Nullable [] found, byte[] sum) {
    return new Change<>(
        result, new PutString(sum, Entry.expiryOf(current), false, true, Increment.of(found)));
  }

  /** Replaces all elements of the key, and leaves its TTL alone. */
  public static <T extends @Nullable Object> Change<T> updateCollection(
      T result, @Nullable Entry current, DataType type, ElementEdits edits) {
    return new Change<>(result, new PutCollection(type, edits, Entry.expiryOf(current), true));
  }

  /** Whether an effect changes the contents, and neither sets nor clears the TTL. */
  public static boolean keepsExpiry(Effect effect) {
    return switch (effect) {
      case Edit _ -> true;
      case PutString put -> put.keepsExpiry();
      case PutCollection put -> put.keepsExpiry();
      default -> false;
    };
  }

  /**
   * Overwrites some bytes of a string, which grows with zeros if it ends before them, and keeps its
   * expiry. A long string is then stored in parts, so that only the changed ones are written.
   *
   * @param current a string, or null for none
   */
  public static <T extends @Nullable Object> Change<T> putRange(
      T result, @Nullable Entry current, long offset, byte[] bytes) {
    if (current != null && current.shownElements() instanceof MapElements parts) {
      return edit(result, DataType.STRING, StringParts.putting(parts, offset, bytes));
    }
    byte[] before = current == null ? new byte[0] : current.stringValue();
    long length = Math.max(before.length, offset + bytes.length);
    if (length >= StringParts.MIN_STRING_BYTES) {
      ElementEdits parts = StringParts.of(before, offset, bytes);
      return updateCollection(result, current, DataType.STRING, parts);
    }
    byte[] after = Arrays.copyOf(before, (int) length);
    System.arraycopy(bytes, 0, after, (int) offset, bytes.length);
    return updateString(result, current, after);
  }

  /** Edits a collection; without edits, the key does not change. */
  public static <T extends @Nullable Object> Change<T> edit(
      T result, DataType type, ElementEdits edits) {
    return edits.isEmpty() ? keep(result) : new Change<>(result, new Edit(type, edits));
  }

  /**
   * Removes the elements that a client has named.
   *
   * @param edits the removals, including those of elements that do not exist
   * @param findsAny whether any of the elements exists; if not, the key does not change
   */
  public static <T extends @Nullable Object> Change<T> remove(
      T result, DataType type, ElementEdits edits, boolean findsAny) {
    Edit edit = new Edit(type, edits);
    return new Change<>(result, findsAny ? edit : new Keep(edit));
  }

  /** Makes the key a collection without an expiry. */
  public static <T extends @Nullable Object> Change<T> putCollection(
      T result, DataType type, ElementEdits edits) {
    return putCollection(result, type, edits, Entry.NO_EXPIRY);
  }

  /** Makes the key a collection with an expiry ({@link Entry#NO_EXPIRY} for none). */
  public static <T extends @Nullable Object> Change<T> putCollection(
      T result, DataType type, ElementEdits edits, long expireAtMillis) {
    return new Change<>(result, new PutCollection(type, edits, expireAtMillis));
  }

  /** Copies the visible contents and the expiry of another entry. */
  public static <T extends @Nullable Object> Change<T> putCopy(T result, Entry source) {
    return source.shownElements() instanceof MapElements elements
        ? putCollection(
            result, source.type(), ElementEdits.copyOf(elements), source.expireAtMillis())
        : putString(result, source.stringValue(), source.expireAtMillis());
  }

  /** See {@link Adopt}. */
  public static <T extends @Nullable Object> Change<T> adopt(
      T result, Entry source, long expireAtMillis) {
    return new Change<>(result, new Adopt(source, expireAtMillis));
  }

  /** Sets or removes the expiry. */
  public static <T extends @Nullable Object> Change<T> expire(T result, long expireAtMillis) {
    return new Change<>(result, new Expire(expireAtMillis));
  }
}
