package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap memory of rows: how much they may take, how much they do, and the empty slabs.
 *
 * <p>A part of it is <i>kept</i>: it belongs to the rows. The rest is <i>lent</i>: it is held by
 * soft references, so the collector takes it back before it would fail another allocation.
 * Thread-safe.
 */
final class Budget {
  private static final int MIN_SLAB_BYTES = 16 << 10;

  /** Small beside a region of the collector, whose end stays empty if no slab fits there. */
  private static final int MAX_SLAB_BYTES = 128 << 10;

  /** Each size of cells has a partly filled slab, which must matter little. */
  private static final int MIN_SLABS = 512;

  /** With its header an array is a power of two, so that slabs fill the collector's regions. */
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
    this.slabBytes =
        (int) Math.max(MIN_SLAB_BYTES, Math.min(MAX_SLAB_BYTES, share)) - ARRAY_HEADER_BYTES;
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

  /** A slab with any contents; the caller counts it. */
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

  /** Keeps an empty slab, because the collector would copy a new one. */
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

  /** Counts so much more, or less. */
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

  /** Whether eviction has fallen behind, so that nothing is cached that need not be. */
  boolean isFarExceeded() {
    long margin = Math.max(4L * slabBytes, maxKeptBytes / 64);
    return keptBytes.get() > maxKeptBytes + margin || bytes() > maxBytes + margin;
  }
}
