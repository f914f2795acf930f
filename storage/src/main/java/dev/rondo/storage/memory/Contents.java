package dev.rondo.storage.memory;

import dev.rondo.storage.entry.ArrayElements;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the rows whose {@link Head} does not have them, each behind a <i>handle</i>.
 *
 * <p>The body of a session is a cell with the bytes that the table gets. It is in kept memory until
 * the table has it, and then in lent memory. Trees, long strings and collections of many elements
 * are objects, because decoding them for each command would take too long.
 *
 * <p>Thread-safe. A handle is used under the latch of its owner.
 */
final class Contents {
  /** The handle of contents that are not in memory. */
  static final long NONE = 0;

  /** A collection with more elements is kept as objects. */
  private static final int MAX_FLAT_ELEMENTS = 32;

  /** Replaced objects are garbage, for which the collector needs as much room again. */
  static final int OBJECT_FACTOR = 2;

  private static final int OBJECT_OVERHEAD_BYTES = 128;

  // A handle has its kind, and then a cell's length and address, or an object's number.
  private static final int KIND_SHIFT = 62;
  private static final long UNWRITTEN = 1L << KIND_SHIFT;
  private static final long CACHED = 2L << KIND_SHIFT;
  private static final long OBJECT = 3L << KIND_SHIFT;
  private static final long ADDRESS_MASK = (1L << Cells.ADDRESS_BITS) - 1;

  /** Contents as objects. */
  private static final class Held {
    final int owner;
    Elements elements = Elements.NONE;
    long weightBytes;

    Held(int owner) {
      this.owner = owner;
    }
  }

  /** Bodies that the table may not have yet. */
  final Cells unwritten;

  /** Copies of the table's bodies. */
  final Cells cached;

  private final Budget budget;
  private final Map<Long, Held> objects = new ConcurrentHashMap<>();
  private final AtomicLong lastObject = new AtomicLong();
  private final AtomicLong objectBytes = new AtomicLong();
  private Iterator<Held> hand = Collections.emptyIterator();

  Contents(Budget budget) {
    this.budget = budget;
    this.unwritten = new Cells(budget, false);
    this.cached = new Cells(budget, true);
  }

  static boolean isObject(long handle) {
    return (handle & OBJECT) == OBJECT;
  }

  static boolean isUnwritten(long handle) {
    return (handle & OBJECT) == UNWRITTEN;
  }

  static boolean isCached(long handle) {
    return (handle & OBJECT) == CACHED;
  }

  private static int length(long handle) {
    return (int) ((handle & ~OBJECT) >>> Cells.ADDRESS_BITS);
  }

  private static long handle(long kind, int length, long address) {
    return address == Cells.NONE ? NONE : kind | (long) length << Cells.ADDRESS_BITS | address;
  }

  private Cells poolOf(long handle) {
    return isCached(handle) ? cached : unwritten;
  }

  /** The length of the cell for some contents; 0 if they are kept as objects. */
  private int flatLength(long id, Entry entry) {
    Elements elements = entry.elements();
    boolean isSmall =
        elements.weightBytes() < 2L * cached.maxCellBytes()
            && (elements instanceof SingleElement
                || (elements instanceof ArrayElements array && array.size() <= MAX_FLAT_ELEMENTS));
    int length = isSmall ? BodyCodec.sizeOf(id, entry) : 0;
    return length <= cached.maxCellBytes() ? length : 0;
  }

  /** Replaces some contents by those of a loaded row with a new body or a tree. */
  long replace(long handle, StoredRow row, int owner) {
    Body body = row.body();
    int length = body == null ? 0 : flatLength(body.id(), row.entry());
    if (body == null || length == 0) {
      return replaceByObject(handle, row.entry().elements(), owner);
    }
    free(handle);
    long next = handle(UNWRITTEN, length, unwritten.allocate(length, owner));
    BodyCodec.encode(body.id(), row.entry(), Objects.requireNonNull(bytes(next)));
    return next;
  }

  /** The contents of a row that has kept its body. A cell stays, because the head has the patch. */
  long update(long handle, StoredRow row, int owner) {
    Entry entry = row.entry();
    if (isObject(handle) && !entry.isLoaded()) {
      // a reader has cached them since the change read the head, whose patch may be another now
      return replaceByObject(
          handle, Objects.requireNonNull(row.body()).patched(elements(handle)), owner);
    }
    boolean needsObject =
        entry.isLoaded() && (isObject(handle) || (handle == NONE && flatLength(0, entry) == 0));
    return needsObject ? replaceByObject(handle, entry.elements(), owner) : handle;
  }

  long replaceByObject(long handle, Elements elements, int owner) {
    long next = handle;
    if (!isObject(handle)) {
      free(handle);
      next = OBJECT | lastObject.incrementAndGet();
      objects.put(next, new Held(owner));
    }
    Held held = held(next);
    long weightBytes = OBJECT_OVERHEAD_BYTES + elements.memoryBytes();
    countObjects(weightBytes - held.weightBytes);
    held.elements = elements;
    held.weightBytes = weightBytes;
    return next;
  }

  private Held held(long handle) {
    return Objects.requireNonNull(objects.get(handle));
  }

  private void countObjects(long bytes) {
    if (bytes != 0) {
      objectBytes.addAndGet(bytes);
      budget.add(OBJECT_FACTOR * bytes, false);
    }
  }

  /**
   * Keeps the contents of a row that was read from the table, unless they are too large.
   *
   * @param body the bytes that they were decoded from; null for a row without a body
   */
  long cache(StoredRow row, byte @Nullable [] body, int owner) {
    Entry entry = row.entry();
    if (flatLength(Body.NO_ID, entry) > 0) {
      byte[] bytes = body != null ? body : BodyCodec.encode(Body.NO_ID, entry);
      if (bytes.length <= cached.maxCellBytes()) {
        return handle(CACHED, bytes.length, cached.add(bytes, 0, bytes.length, owner));
      }
    }
    return isTooLarge(entry.elements()) ? NONE : replaceByObject(NONE, entry.elements(), owner);
  }

  /** Whether some contents would displace too many others. */
  boolean isTooLarge(Elements elements) {
    return elements.memoryBytes() > budget.maxKeptBytes() / 16;
  }

  /** Restores what {@link #copyUnwritten} returned. */
  long addUnwritten(byte[] body, int owner) {
    return handle(UNWRITTEN, body.length, unwritten.add(body, 0, body.length, owner));
  }

  /** The bytes of a body that the table may not have; null for other contents. */
  byte @Nullable [] copyUnwritten(long handle) {
    if (!isUnwritten(handle)) {
      return null;
    }
    long address = handle & ADDRESS_MASK;
    int at = Cells.offset(address);
    return Arrays.copyOfRange(
        Objects.requireNonNull(unwritten.array(address)), at, at + length(handle));
  }

  /** Another handle with the same contents. */
  long duplicate(long handle, int owner) {
    return isObject(handle)
        ? replaceByObject(NONE, elements(handle), owner)
        : copy(handle, handle & OBJECT, owner);
  }

  private long copy(long handle, long kind, int owner) {
    int length = length(handle);
    Cells to = poolOf(kind);
    return handle(kind, length, poolOf(handle).copy(handle & ADDRESS_MASK, length, owner, to));
  }

  /** The table has an unwritten body, which moves to lent memory. */
  long stored(long handle, int owner) {
    long next = copy(handle, CACHED, owner);
    free(handle);
    return next;
  }

  /** Moves a cell out of a draining page. */
  long relocate(long handle, int owner) {
    if (handle == NONE
        || isObject(handle)
        || !poolOf(handle).page(handle & ADDRESS_MASK).isDraining) {
      return handle;
    }
    long next = duplicate(handle, owner);
    free(handle);
    return next;
  }

  void free(long handle) {
    if (isObject(handle)) {
      countObjects(-Objects.requireNonNull(objects.remove(handle)).weightBytes);
    } else if (handle != NONE) {
      poolOf(handle).free(handle & ADDRESS_MASK);
    }
  }

  private @Nullable ByteBuffer bytes(long handle) {
    long address = handle & ADDRESS_MASK;
    byte[] bytes = poolOf(handle).array(address);
    return bytes == null ? null : ByteBuffer.wrap(bytes, Cells.offset(address), length(handle));
  }

  /** See {@link Cells#touch}; the handle may be any number. */
  int touch(long handle) {
    return isObject(handle) ? 0 : poolOf(handle).touch(handle & ADDRESS_MASK);
  }

  /** The id of an unwritten body. */
  long idOf(long handle) {
    return BodyCodec.decodeId(Objects.requireNonNull(bytes(handle)));
  }

  Elements elements(long object) {
    return held(object).elements;
  }

  /**
   * A row with these contents, if they are in memory; the result shares nothing with a cell.
   *
   * @param needsElements whether a cell is worth decoding
   */
  StoredRow load(long handle, StoredRow head, boolean needsElements) {
    if (isObject(handle)) {
      return head.with(elements(handle));
    }
    ByteBuffer body = needsElements && handle != NONE ? bytes(handle) : null;
    return body == null ? head : BodyCodec.decode(head, body);
  }

  /** The memory of some contents, in bytes. */
  long weightBytes(long handle) {
    return isObject(handle) ? held(handle).weightBytes : length(handle);
  }

  long objectBytes() {
    return objectBytes.get();
  }

  /** As {@link Cells#advanceHand}, for objects. */
  void advanceObjectHand(int count, IntConsumer owner) {
    for (int i = 0; i < count && !objects.isEmpty(); i++) {
      if (hand.hasNext()) {
        owner.accept(hand.next().owner);
      } else {
        hand = objects.values().iterator();
      }
    }
  }

  /** Gives all memory back; no handle may be used any more. */
  void close() {
    unwritten.close();
    cached.close();
    countObjects(-objectBytes.get());
    objects.clear();
  }
}
