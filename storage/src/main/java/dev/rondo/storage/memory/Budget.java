package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap memory of rows: how much they may take, how much they do, and the empty pages.
 *
 * <p>A part of it is <i>kept</i>: it belongs to the rows. The rest is <i>lent</i>: it is held by
 * soft references, so the collector takes it back before it would fail another allocation.
 * Thread-safe.
 */
final class Budget {
  private static final int MIN_PAGE_BYTES = 16 << 10;

  /** Small beside a region of the collector, whose end stays empty if no page fits there. */
  private static final int MAX_PAGE_BYTES = 128 << 10;

  /** Each size of cells has a partly filled page, which must matter little. */
  private static final int MIN_PAGES = 512;

  /** With its header an array is a power of two, so that pages fill the collector's regions. */
  private static final int ARRAY_HEADER_BYTES = 16;

  private final int pageBytes;
  private final AtomicLong keptBytes = new AtomicLong();
  private final AtomicLong lentBytes = new AtomicLong();

  @GuardedBy("itself")
  private final Deque<SoftReference<byte[]>> spare = new ArrayDeque<>();

  private volatile long maxKeptBytes;
  private volatile long maxBytes;

  /** The arguments are those of {@link #resize}. */
  Budget(long maxKeptBytes, long maxBytes) {
    long share = Long.highestOneBit(maxBytes / MIN_PAGES);
    this.pageBytes =
        (int) Math.max(MIN_PAGE_BYTES, Math.min(MAX_PAGE_BYTES, share)) - ARRAY_HEADER_BYTES;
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

  int pageBytes() {
    return pageBytes;
  }

  /** A page with any contents; the caller counts it. */
  byte[] takePage() {
    synchronized (spare) {
      while (!spare.isEmpty()) {
        byte[] page = spare.removeLast().get();
        if (page != null) {
          return page;
        }
      }
    }
    return new byte[pageBytes];
  }

  /** Keeps an empty page, because the collector would copy a new one. */
  void giveBack(byte[] page) {
    synchronized (spare) {
      spare.add(new SoftReference<>(page));
    }
  }

  /** Drops the empty pages that exceed the limit. */
  void trimSpare() {
    synchronized (spare) {
      long room = Math.max(1, (maxBytes - bytes()) / pageBytes);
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
    long margin = Math.max(4L * pageBytes, maxKeptBytes / 64);
    return keptBytes.get() > maxKeptBytes + margin || bytes() > maxBytes + margin;
  }
}
