package dev.rondo.storage.memory;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HeadCodec;
import dev.rondo.storage.entry.StoredRow;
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
 * <p>The body of a session is a cell in lent memory, with a copy of the bytes on the disk. Trees,
 * long strings and collections of many elements are objects, because decoding them for each command
 * would take too long. They cannot be evicted until the table has them.
 *
 * <p>Thread-safe. A handle is used under the latch of its owner.
 */
final class Contents {
  /** The handle of contents that are not in memory. */
  static final long NONE = 0;

  /** Replaced objects are garbage, for which the collector needs as much room again. */
  static final int OBJECT_FACTOR = 2;

  private static final int OBJECT_OVERHEAD_BYTES = 128;

  // A handle has its kind, and then a cell's length and address, or an object's number.
  private static final int KIND_SHIFT = 62;

  private static final long CACHED = 2L << KIND_SHIFT;
  private static final long OBJECT = 3L << KIND_SHIFT;
  private static final long ADDRESS_MASK = (1L << Cells.ADDRESS_BITS) - 1;

  /** The last cell that a thread has borrowed; it stays in the CPU cache. */
  private static final ThreadLocal<ByteCursor> BORROWED =
      ThreadLocal.withInitial(() -> ByteCursor.allocate(Cells.MAX_CELL_BYTES));

  /** Contents as objects. */
  private static final class Held {
    final int owner;
    Elements elements = Elements.NONE;
    long weightBytes;

    Held(int owner) {
      this.owner = owner;
    }
  }

  /** Copies of bodies. */
  final Cells cached;

  private final Budget budget;
  private final Map<Long, Held> objects = new ConcurrentHashMap<>();
  private final AtomicLong lastObject = new AtomicLong();
  private final AtomicLong objectBytes = new AtomicLong();
  private Iterator<Held> hand = Collections.emptyIterator();

  Contents(Budget budget) {
    this.budget = budget;

    this.cached = new Cells(budget, true);
  }

  static boolean isObject(long handle) {
    return (handle & OBJECT) == OBJECT;
  }

  static boolean isCached(long handle) {
    return (handle & OBJECT) == CACHED;
  }

  private static int length(long handle) {
    return (int) ((handle & ~OBJECT) >>> Cells.ADDRESS_BITS);
  }

  private static long handle(int length, long address) {
    return address == Cells.NONE ? NONE : CACHED | (long) length << Cells.ADDRESS_BITS | address;
  }

  /** The length of the cell for the contents of a loaded entry; 0 if they are kept as objects. */
  private int flatLength(Entry entry) {
    int length = Body.isSmall(entry.elements()) ? BodyCodec.sizeOf(Body.NO_ID, entry) : 0;
    return length <= cached.maxCellBytes() ? length : 0;
  }

  /** Replaces some contents by those of a row with a new body or a tree. */
  long replace(long handle, StoredRow row, int owner) {
    Body body = row.body();
    Entry entry = row.entry();
    int length = body != null && body.isLogged() ? flatLength(entry) : 0;
    if (length == 0 && entry.isLoaded()) {
      return replaceByObject(handle, entry.elements(), owner);
    }
    long address = handle & ADDRESS_MASK;
    if (length == 0 || !isCached(handle) || !cached.suits(address, length)) {
      free(handle);
      if (length == 0 || budget.isFarExceeded()) {
        return NONE;
      }
      address = cached.allocate(length, owner);
    }
    long next = handle(length, address);
    ByteCursor cell = bytes(next);
    if (cell == null) {
      free(next);
      return NONE;
    }
    BodyCodec.encode(Body.NO_ID, entry, cell);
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
        entry.isLoaded() && (isObject(handle) || (handle == NONE && flatLength(entry) == 0));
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
   * Keeps the contents of a row that was read from the disk, unless they are too large.
   *
   * @param body the bytes that they were decoded from; null for a row without a body
   */
  long cache(StoredRow row, byte @Nullable [] body, int owner) {
    Entry entry = row.entry();
    if (flatLength(entry) > 0) {
      byte[] bytes = body != null ? body : BodyCodec.encode(Body.NO_ID, entry);
      if (bytes.length <= cached.maxCellBytes()) {
        return handle(bytes.length, cached.add(bytes, 0, bytes.length, owner));
      }
    }
    return isTooLarge(entry.elements()) ? NONE : replaceByObject(NONE, entry.elements(), owner);
  }

  /** Whether some contents would displace too many others. */
  boolean isTooLarge(Elements elements) {
    return elements.memoryBytes() > budget.maxKeptBytes() / 16;
  }

  /** The bytes of a cell; null for other contents. */
  byte @Nullable [] copyCached(long handle) {
    ByteCursor cell = isCached(handle) ? bytes(handle) : null;
    if (cell == null) {
      return null;
    }
    return cell.getBytes(cell.remaining());
  }

  /** Another handle with the same objects. */
  long duplicate(long object, int owner) {
    return replaceByObject(NONE, elements(object), owner);
  }

  /** Moves a cell out of a draining slab. */
  long relocate(long handle, int owner) {
    long address = handle & ADDRESS_MASK;
    if (!isCached(handle) || !cached.slab(address).isDraining) {
      return handle;
    }
    long next = handle(length(handle), cached.copy(address, length(handle), owner));
    free(handle);
    return next;
  }

  void free(long handle) {
    if (isObject(handle)) {
      countObjects(-Objects.requireNonNull(objects.remove(handle)).weightBytes);
    } else if (handle != NONE) {
      cached.free(handle & ADDRESS_MASK);
    }
  }

  private @Nullable ByteCursor bytes(long handle) {
    long address = handle & ADDRESS_MASK;
    byte[] bytes = cached.array(address);
    return bytes == null ? null : ByteCursor.wrap(bytes, Cells.offset(address), length(handle));
  }

  /** The address of a handle's cell, or {@link Cells#NONE}; the handle may be any number. */
  static long addressOf(long handle) {
    return isCached(handle) ? handle & ADDRESS_MASK : Cells.NONE;
  }

  Elements elements(long object) {
    return held(object).elements;
  }

  /**
   * A row with its contents, if they are in memory; the result shares nothing with a cell.
   *
   * @param needsElements whether a cell is worth decoding
   * @param borrows whether long values stay in this thread's copy of the cell
   */
  StoredRow load(Head head, boolean needsElements, boolean borrows) {
    long handle = head.contents();
    if (isObject(handle)) {
      return head.row().with(elements(handle));
    }
    long address = handle & ADDRESS_MASK;
    byte[] slab = needsElements && handle != NONE ? cached.array(address) : null;
    if (slab == null) {
      return head.row();
    }
    ByteCursor version = head.value();
    // a touch of an older format's row writes its first body, and so needs the contents for longer
    boolean lends = borrows && HeadCodec.isHead(version);
    ByteCursor body =
        lends
            ? BORROWED.get().clear().put(slab, Cells.offset(address), length(handle)).flip()
            : ByteCursor.wrap(slab, Cells.offset(address), length(handle));
    return HeadCodec.decodeWithBody(version, body, lends);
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

    cached.close();
    countObjects(-objectBytes.get());
    objects.clear();
  }
}
