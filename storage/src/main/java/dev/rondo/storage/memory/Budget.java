package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap memory of rows: its limits, its usage, and the empty slabs.
 *
 * <p>A part of it is <i>kept</i>: it belongs to the rows. The rest is <i>lent</i>: it is held by
 * soft references, so the garbage collector takes it back before it would fail another allocation.
 * Thread-safe.
 */
final class Budget {
  private static final int MIN_SLAB_BYTES = 16 << 10;

  /** Small compared with a region of the garbage collector, whose end is wasted if no slab fits. */
  private static final int MAX_SLAB_BYTES = 128 << 10;

  /**
   * The fewest slabs in the budget. Each cell size has a partly filled slab, and that waste must
   * stay small.
   */
  private static final int MIN_SLABS = 512;

  /**
   * Subtracted from a slab's length, so that with its header the array takes a power of two, and
   * slabs fill the garbage collector's regions.
   */
  private static final int ARRAY_HEADER_BYTES = 16;

  private final int slabBytes;
  private final AtomicLong keptBytes = new AtomicLong();
  private final AtomicLong lentBytes = new AtomicLong();

  @GuardedBy("itself")
  private final Deque<SoftReference<byte[]>> spare = new ArrayDeque<>();

  private volatile long maxKeptBytes;
  private volatile long maxBytes;

  /** The arguments are those of {@link #resize}. */
  Budget(long maxKeptBytes, long maxBytes) {
    long share = Long.highestOneBit(maxBytes / MIN_SLABS);
    this.slabBytes = Math.clamp(share, MIN_SLAB_BYTES, MAX_SLAB_BYTES) - ARRAY_HEADER_BYTES;
    resize(maxKeptBytes, maxBytes);
  }

  /**
   * Sets the limits.
   *
   * @param all kept and lent bytes together
   */
  void resize(long kept, long all) {
    maxKeptBytes = kept;
    maxBytes = all;
  }

  int slabBytes() {
    return slabBytes;
  }

  /** Returns a slab with arbitrary contents; the caller accounts for its memory. */
  byte[] takeSlab() {
    synchronized (spare) {
      while (!spare.isEmpty()) {
        byte[] slab = spare.removeLast().get();
        if (slab != null) {
          return slab;
        }
      }
    }
    return new byte[slabBytes];
  }

  /** Keeps an empty slab for reuse, because the garbage collector would have to copy a new one. */
  void giveBack(byte[] slab) {
    synchronized (spare) {
      spare.add(new SoftReference<>(slab));
    }
  }

  /** Drops the empty slabs that exceed the limit. */
  void trimSpare() {
    synchronized (spare) {
      long room = Math.max(1, (maxBytes - bytes()) / slabBytes);
      while (spare.size() > room) {
        spare.removeFirst();
      }
    }
  }

  /** Adds to the kept or the lent memory in use; a negative number subtracts. */
  void add(long bytes, boolean isLent) {
    (isLent ? lentBytes : keptBytes).addAndGet(bytes);
  }

  long bytes() {
    return keptBytes.get() + lentBytes.get();
  }

  long maxBytes() {
    return maxBytes;
  }

  long maxKeptBytes() {
    return maxKeptBytes;
  }

  boolean keepsTooMuch() {
    return keptBytes.get() > maxKeptBytes;
  }

  /** Whether a sixteenth of each limit is unused. */
  boolean hasRoom() {
    return keptBytes.get() < maxKeptBytes / 16 * 15 && bytes() < maxBytes / 16 * 15;
  }

  boolean isExceeded() {
    return keepsTooMuch() || bytes() > maxBytes;
  }

  /** Whether eviction has fallen behind. Nothing optional is cached then. */
  boolean isFarExceeded() {
    long margin = Math.max(4L * slabBytes, maxKeptBytes / 64);
    return keptBytes.get() > maxKeptBytes + margin || bytes() > maxBytes + margin;
  }
}
