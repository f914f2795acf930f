package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Allocates runs of bytes, <i>cells</i>, in large pages, so that the collector sees few objects. A
 * page has cells of one size. Each cell has the hash of its row as its <i>owner</i>, so that it can
 * be moved or evicted.
 *
 * <p>Thread-safe. A cell is allocated, used and freed under the latch of its owner.
 */
final class Cells {
  /** The address of no cell. */
  static final long NONE = 0;

  /** An address has a page's number and, in so many bits, an offset in units of the alignment. */
  private static final int OFFSET_BITS = 14;

  static final int ADDRESS_BITS = 36;

  private static final int MAX_PAGES = 1 << (ADDRESS_BITS - OFFSET_BITS);
  private static final int MIN_CELL_BYTES = 32;
  static final int MAX_CELL_BYTES = 16 << 10;
  private static final int ALIGNMENT = 8;

  /** Of the processor's cache. */
  private static final int LINE_BYTES = 64;

  /** In pages of 128 KB each size is a fortieth above the last; smaller pages have fewer sizes. */
  private static final int PAGE_BYTES_PER_STEP = 3200;

  private static final int MIN_STEPS = 4;

  /** The emptiest page is looked for among so many. */
  private static final int CANDIDATES = 32;

  /** The cells of one size. */
  private static final class Size {
    final int cellBytes;
    final int cellsInPage;

    /** The pages with free cells that are not draining. */
    @GuardedBy("this")
    final List<CellPage> open = new ArrayList<>(0);

    /** Of those pages; read without the lock as an estimate. */
    @GuardedBy("this")
    int freeCells;

    Size(int cellBytes, int pageBytes) {
      this.cellBytes = cellBytes;
      this.cellsInPage = pageBytes / cellBytes;
    }

    @GuardedBy("this")
    void open(CellPage page) {
      page.place = open.size();
      open.add(page);
    }

    @GuardedBy("this")
    void close(CellPage page) {
      CellPage last = open.remove(open.size() - 1);
      if (last != page) {
        last.place = page.place;
        open.set(page.place, last);
      }
      page.place = -1;
      freeCells -= page.cells() - page.used();
    }
  }

  private final Budget budget;
  private final boolean isLent;
  private final Size[] sizes;

  /** The index of the size for each length, in units of {@link #ALIGNMENT}. */
  private final short[] sizeOfLength;

  private final AtomicLong weightBytes = new AtomicLong();

  // Changed under this object's lock. The owner's latch publishes a page to other threads.
  private volatile @Nullable CellPage[] pages = new CellPage[16];

  private final PageArrays arrays;

  /** The length of each page's cells, apart from the pages: a look-up mostly waits for memory. */
  private volatile int[] capacities = new int[16];

  private final BitSet numbers = new BitSet();

  /** Whether the collector was seen to have taken a page. */
  private volatile boolean hasLostPages;

  // The hand of the CLOCK algorithm; for one thread at a time.
  private int handPage;
  private int handCell;

  /**
   * @param isLent whether the collector may take the pages
   */
  Cells(Budget budget, boolean isLent) {
    this.budget = budget;
    this.isLent = isLent;
    this.arrays = new PageArrays(isLent);
    int pageBytes = budget.pageBytes();
    int steps = Math.max(MIN_STEPS, pageBytes / PAGE_BYTES_PER_STEP);
    List<Size> all = new ArrayList<>();
    for (int least = MIN_CELL_BYTES; least <= Math.min(MAX_CELL_BYTES, pageBytes / 4); ) {
      // as large as the same number of cells can be
      int cellBytes = pageBytes / (pageBytes / least) / ALIGNMENT * ALIGNMENT;
      all.add(new Size(cellBytes, pageBytes));
      least = cellBytes + Math.max(1, cellBytes / steps / ALIGNMENT) * ALIGNMENT;
    }
    sizes = all.toArray(Size[]::new);
    sizeOfLength = new short[sizes[sizes.length - 1].cellBytes / ALIGNMENT + 1];
    for (int units = 0, size = 0; units < sizeOfLength.length; units++) {
      size += sizes[size].cellBytes < units * ALIGNMENT ? 1 : 0;
      sizeOfLength[units] = (short) size;
    }
    numbers.set(0);
  }

  /** A longer cell has a page of its own. */
  int maxCellBytes() {
    return sizes[sizes.length - 1].cellBytes;
  }

  /** Returns the address of a cell of at least this length, with any contents. */
  long allocate(int length, int owner) {
    if (length > maxCellBytes()) {
      CellPage own = newPage(-1, length, new byte[length]);
      return address(own, own.take(owner));
    }
    int index = sizeOf(length);
    Size size = sizes[index];
    synchronized (size) {
      if (size.open.isEmpty()) {
        size.open(newPage(index, size.cellBytes, budget.takePage()));
        size.freeCells += size.cellsInPage;
      }
      CellPage page = size.open.get(size.open.size() - 1);
      int cell = page.take(owner);
      size.freeCells--;
      if (page.isFull()) {
        size.close(page);
      }
      return address(page, cell);
    }
  }

  /** A new cell with a copy of some bytes; {@link #NONE} if the collector has taken its page. */
  long add(byte[] from, int at, int length, int owner) {
    long address = allocate(length, owner);
    byte[] into = array(address);
    if (into == null) {
      free(address);
      return NONE;
    }
    System.arraycopy(from, at, into, offset(address), length);
    return address;
  }

  /** A new cell with the bytes of another one; {@link #NONE} if a page was taken. */
  long copy(long address, int length, int owner) {
    byte[] from = array(address);
    return from == null ? NONE : add(from, offset(address), length, owner);
  }

  /** Whether a cell has the size that {@link #allocate} chooses for a length that fits a page. */
  boolean suits(long address, int length) {
    return capacity(address) == sizes[sizeOf(length)].cellBytes;
  }

  private int sizeOf(int length) {
    return sizeOfLength[(length + ALIGNMENT - 1) / ALIGNMENT];
  }

  void free(long address) {
    CellPage page = page(address);
    if (page.size < 0) {
      release(page);
      return;
    }
    Size size = sizes[page.size];
    synchronized (size) {
      page.free(offset(address) / page.cellBytes);
      if (!page.isDraining) {
        size.freeCells++;
        if (page.place < 0) {
          size.open(page);
        }
        if (page.used() == 0) {
          size.close(page);
        }
      }
      if (page.used() == 0) {
        release(page);
      }
    }
  }

  private static long address(CellPage page, int cell) {
    return (long) page.number << OFFSET_BITS | (long) cell * page.cellBytes / ALIGNMENT;
  }

  CellPage page(long address) {
    return Objects.requireNonNull(pages[(int) (address >>> OFFSET_BITS)]);
  }

  /** Where a cell begins in its page's array. */
  static int offset(long address) {
    return ((int) address & ((1 << OFFSET_BITS) - 1)) * ALIGNMENT;
  }

  /** The array with a cell; null if the collector has taken it. */
  byte @Nullable [] array(long address) {
    byte[] bytes = arrays.get((int) (address >>> OFFSET_BITS));
    if (bytes == null) {
      hasLostPages = true;
    }
    return bytes;
  }

  /** As {@link #array}, without the latch: the address may be stale. */
  byte @Nullable [] guessArray(long address) {
    return arrays.get((int) (address >>> OFFSET_BITS));
  }

  /**
   * Reads the beginnings of some cells, from which the processor goes on by itself. The loops are
   * short, so that it waits for many addresses at once.
   */
  int touch(long[] addresses) {
    byte[][] found = new byte[addresses.length][];
    for (int i = 0; i < found.length; i++) {
      found[i] = guessArray(addresses[i]);
    }
    int sum = 0;
    for (byte[] bytes : found) {
      sum += bytes == null ? 0 : bytes.length; // far from the cell, and needed to read it
    }
    for (int i = 0; i < found.length; i++) {
      byte[] bytes = found[i];
      int at = offset(addresses[i]);
      if (bytes != null && at + 2 * LINE_BYTES <= bytes.length) {
        sum += bytes[at] + bytes[at + LINE_BYTES] + bytes[at + 2 * LINE_BYTES - ALIGNMENT];
      }
    }
    return sum;
  }

  /** The length of a cell. */
  int capacity(long address) {
    return capacities[(int) (address >>> OFFSET_BITS)];
  }

  private synchronized CellPage newPage(int size, int cellBytes, byte[] bytes) {
    int number = numbers.nextClearBit(0);
    if (number == MAX_PAGES) {
      throw new IllegalStateException("there are too many pages");
    }
    CellPage page = new CellPage(number, size, cellBytes, bytes.length);
    if (number == pages.length) {
      pages = Arrays.copyOf(pages, 2 * number);
      capacities = Arrays.copyOf(capacities, 2 * number);
    }
    pages[number] = page;
    capacities[number] = cellBytes;
    arrays.set(number, bytes);
    numbers.set(number);
    count(page.weightBytes());
    return page;
  }

  private synchronized void release(CellPage page) {
    byte[] bytes = arrays.get(page.number);
    pages[page.number] = null;
    arrays.set(page.number, null);
    numbers.clear(page.number);
    count(-page.weightBytes());
    if (bytes != null && page.size >= 0) {
      budget.giveBack(bytes);
    }
  }

  private void count(long bytes) {
    weightBytes.addAndGet(bytes);
    budget.add(bytes, isLent);
  }

  /** The memory of all pages, in bytes. */
  long weightBytes() {
    return weightBytes.get();
  }

  /** About how many bytes of the pages are in free cells. */
  @SuppressWarnings("GuardedBy") // a stale count is good enough for an estimate
  long freeBytes() {
    long bytes = 0;
    for (Size size : sizes) {
      bytes += (long) size.freeCells * size.cellBytes;
    }
    return bytes;
  }

  /** Gives all pages back; no cell may be used any more. */
  void close() {
    for (CellPage page : pages) {
      if (page != null) {
        release(page);
      }
    }
  }

  // For the one thread that evicts.

  /** Passes the owners of the next so many cells, going round and round. */
  void advanceHand(int cells, IntConsumer owner) {
    @Nullable CellPage[] all = pages;
    for (int left = cells, skipped = 0; left > 0 && skipped <= all.length; ) {
      CellPage page = all[handPage];
      if (page == null || handCell >= page.cells()) {
        handPage = (handPage + 1) % all.length;
        handCell = 0;
        skipped++;
      } else {
        left--;
        pass(page, handCell++, owner);
      }
    }
  }

  private static void pass(CellPage page, int cell, IntConsumer owner) {
    int rowHash = page.owner(cell);
    if (rowHash >= 0) {
      owner.accept(rowHash);
    }
  }

  /**
   * Empties a page whose cells fit the free ones of other pages.
   *
   * @param owner must move its cells that are in draining pages
   * @return false if there is no such page
   */
  @SuppressWarnings("GuardedBy") // stale counts only choose a worse size
  boolean compact(IntConsumer owner) {
    Size best = sizes[0];
    for (Size size : sizes) {
      best = size.freeCells / size.cellsInPage > best.freeCells / best.cellsInPage ? size : best;
    }
    CellPage emptiest;
    synchronized (best) {
      if (best.freeCells < best.cellsInPage) {
        return false;
      }
      // the first ones have waited longest for allocations, which take from the end
      emptiest =
          Collections.min(
              best.open.subList(0, Math.min(CANDIDATES, best.open.size())),
              Comparator.comparingInt(CellPage::used));
      beginDraining(emptiest);
    }
    drain(emptiest, owner);
    return true;
  }

  /** The pages that the collector has taken since the last call; to be {@link #drain}ed. */
  synchronized List<CellPage> takeLost() {
    if (!hasLostPages) {
      return List.of();
    }
    hasLostPages = false;
    return Stream.of(pages)
        .filter(page -> page != null && arrays.get(page.number) == null)
        .toList();
  }

  private void beginDraining(CellPage page) {
    Size size = sizes[page.size];
    synchronized (size) {
      page.isDraining = true;
      if (page.place >= 0) {
        size.close(page);
      }
    }
  }

  /** Empties a page; see {@link #compact}. */
  void drain(CellPage page, IntConsumer owner) {
    beginDraining(page);
    for (int cell = 0; cell < page.cells(); cell++) {
      pass(page, cell, owner);
    }
  }
}
