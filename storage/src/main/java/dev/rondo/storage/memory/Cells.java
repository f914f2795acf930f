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
 * Allocates runs of bytes, <i>cells</i>, in large slabs, so that the garbage collector sees few
 * objects. A slab has cells of one size. Each cell has the hash of its row as its <i>owner</i>, so
 * that it can be moved or evicted.
 *
 * <p>Thread-safe. A cell is allocated, used and freed under the latch of its owner.
 */
final class Cells {
  /** The address of no cell. */
  static final long NONE = 0;

  /** An address is a slab's number, followed by an offset of this many bits, in alignment units. */
  private static final int OFFSET_BITS = 14;

  static final int ADDRESS_BITS = 36;

  private static final int MAX_SLABS = 1 << (ADDRESS_BITS - OFFSET_BITS);
  private static final int MIN_CELL_BYTES = 32;
  static final int MAX_CELL_BYTES = 16 << 10;
  private static final int ALIGNMENT = 8;

  /** The size of a CPU cache line. */
  private static final int LINE_BYTES = 64;

  /**
   * Sets the spacing of cell sizes. In slabs of 128 KB each size is a fortieth above the last;
   * smaller slabs have fewer sizes.
   */
  private static final int SLAB_BYTES_PER_STEP = 3200;

  private static final int MIN_STEPS = 4;

  /** How many slabs a compaction compares to find the emptiest. */
  private static final int CANDIDATES = 32;

  /** The cells of one size. */
  private static final class Size {
    final int cellBytes;
    final int cellsInSlab;

    /** The slabs with free cells that are not draining. */
    @GuardedBy("this")
    final List<Slab> open = new ArrayList<>(0);

    /** The free cells of the open slabs; read without the lock as an estimate. */
    @GuardedBy("this")
    int freeCells;

    Size(int cellBytes, int slabBytes) {
      this.cellBytes = cellBytes;
      this.cellsInSlab = slabBytes / cellBytes;
    }

    @GuardedBy("this")
    void open(Slab slab) {
      slab.place = open.size();
      open.add(slab);
    }

    @GuardedBy("this")
    void close(Slab slab) {
      Slab last = open.removeLast();
      if (last != slab) {
        last.place = slab.place;
        open.set(slab.place, last);
      }
      slab.place = -1;
      freeCells -= slab.cells() - slab.used();
    }
  }

  private final Budget budget;
  private final boolean isLent;
  private final Size[] sizes;

  /** The index of the size for each length, in units of {@link #ALIGNMENT}. */
  private final short[] sizeOfLength;

  private final AtomicLong weightBytes = new AtomicLong();

  // Changed under this object's lock. The owner's latch publishes a slab to other threads.
  private volatile @Nullable Slab[] slabs = new Slab[16];

  private final SlabArrays arrays;

  /** The cell length of each slab. It is kept outside the slabs to save a CPU cache miss. */
  private volatile int[] capacities = new int[16];

  @GuardedBy("this")
  private final BitSet numbers = new BitSet();

  /** Whether the collector was seen to have taken a slab. */
  private volatile boolean hasLostSlabs;

  // The hand of the CLOCK algorithm; for one thread at a time.
  private int handSlab;
  private int handCell;

  /**
   * @param isLent whether the collector may take the slabs
   */
  Cells(Budget budget, boolean isLent) {
    this.budget = budget;
    this.isLent = isLent;
    this.arrays = new SlabArrays(isLent);
    int slabBytes = budget.slabBytes();
    int steps = Math.max(MIN_STEPS, slabBytes / SLAB_BYTES_PER_STEP);
    List<Size> all = new ArrayList<>();
    for (int least = MIN_CELL_BYTES; least <= Math.min(MAX_CELL_BYTES, slabBytes / 4); ) {
      // rounds up to the largest size at which a slab holds the same number of cells
      int cellBytes = slabBytes / (slabBytes / least) / ALIGNMENT * ALIGNMENT;
      all.add(new Size(cellBytes, slabBytes));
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

  /** The largest cell that shares a slab. A longer cell has a slab of its own. */
  int maxCellBytes() {
    return sizes[sizes.length - 1].cellBytes;
  }

  /** Returns the address of a cell of at least this length, with any contents. */
  long allocate(int length, int owner) {
    if (length > maxCellBytes()) {
      Slab own = newSlab(-1, length, new byte[length]);
      return address(own, own.take(owner));
    }
    int index = sizeOf(length);
    Size size = sizes[index];
    synchronized (size) {
      if (size.open.isEmpty()) {
        size.open(newSlab(index, size.cellBytes, budget.takeSlab()));
        size.freeCells += size.cellsInSlab;
      }
      Slab slab = size.open.getLast();
      int cell = slab.take(owner);
      size.freeCells--;
      if (slab.isFull()) {
        size.close(slab);
      }
      return address(slab, cell);
    }
  }

  /** A new cell with a copy of some bytes; {@link #NONE} if the collector has taken its slab. */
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

  /** A new cell with the bytes of another one; {@link #NONE} if a slab was taken. */
  long copy(long address, int length, int owner) {
    byte[] from = array(address);
    return from == null ? NONE : add(from, offset(address), length, owner);
  }

  /** Whether a cell has the size that {@link #allocate} chooses for a length that fits a slab. */
  boolean suits(long address, int length) {
    return capacity(address) == sizes[sizeOf(length)].cellBytes;
  }

  private int sizeOf(int length) {
    return sizeOfLength[(length + ALIGNMENT - 1) / ALIGNMENT];
  }

  void free(long address) {
    Slab slab = slab(address);
    if (slab.size < 0) {
      release(slab);
      return;
    }
    Size size = sizes[slab.size];
    synchronized (size) {
      slab.free(offset(address) / slab.cellBytes);
      if (!slab.isDraining) {
        size.freeCells++;
        if (slab.place < 0) {
          size.open(slab);
        }
        if (slab.used() == 0) {
          size.close(slab);
        }
      }
      if (slab.used() == 0) {
        release(slab);
      }
    }
  }

  private static long address(Slab slab, int cell) {
    return (long) slab.number << OFFSET_BITS | (long) cell * slab.cellBytes / ALIGNMENT;
  }

  Slab slab(long address) {
    return Objects.requireNonNull(slabs[(int) (address >>> OFFSET_BITS)]);
  }

  /** Where a cell begins in its slab's array. */
  static int offset(long address) {
    return ((int) address & ((1 << OFFSET_BITS) - 1)) * ALIGNMENT;
  }

  /** The array with a cell; null if the collector has taken it. */
  byte @Nullable [] array(long address) {
    byte[] bytes = arrays.get((int) (address >>> OFFSET_BITS));
    if (bytes == null) {
      hasLostSlabs = true;
    }
    return bytes;
  }

  /** Returns the array with a cell, or null, without the latch: the address may be stale. */
  byte @Nullable [] guessArray(long address) {
    return arrays.get((int) (address >>> OFFSET_BITS));
  }

  /**
   * Prefetches the beginnings of some cells; the CPU fetches the rest by itself. The loops are
   * short, so that the CPU waits for many addresses at once.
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

  private synchronized Slab newSlab(int size, int cellBytes, byte[] bytes) {
    int number = numbers.nextClearBit(0);
    if (number == MAX_SLABS) {
      throw new IllegalStateException("there are too many slabs");
    }
    Slab slab = new Slab(number, size, cellBytes, bytes.length);
    if (number == slabs.length) {
      slabs = Arrays.copyOf(slabs, 2 * number);
      capacities = Arrays.copyOf(capacities, 2 * number);
    }
    slabs[number] = slab;
    capacities[number] = cellBytes;
    arrays.set(number, bytes);
    numbers.set(number);
    count(slab.weightBytes());
    return slab;
  }

  private synchronized void release(Slab slab) {
    byte[] bytes = arrays.get(slab.number);
    slabs[slab.number] = null;
    arrays.set(slab.number, null);
    numbers.clear(slab.number);
    count(-slab.weightBytes());
    if (bytes != null && slab.size >= 0) {
      budget.giveBack(bytes);
    }
  }

  private void count(long bytes) {
    weightBytes.addAndGet(bytes);
    budget.add(bytes, isLent);
  }

  /** The memory of all slabs, in bytes. */
  long weightBytes() {
    return weightBytes.get();
  }

  /** About how many bytes of the slabs are in free cells. */
  @SuppressWarnings("GuardedBy") // a stale count is good enough for an estimate
  long freeBytes() {
    long bytes = 0;
    for (Size size : sizes) {
      bytes += (long) size.freeCells * size.cellBytes;
    }
    return bytes;
  }

  /** Gives all slabs back; no cell may be used any more. */
  void close() {
    for (Slab slab : slabs) {
      if (slab != null) {
        release(slab);
      }
    }
  }

  // For the one thread that evicts.

  /** Advances the CLOCK hand by a number of cells, wrapping around, and passes on their owners. */
  void advanceHand(int cells, IntConsumer owner) {
    @Nullable Slab[] all = slabs;
    for (int left = cells, skipped = 0; left > 0 && skipped <= all.length; ) {
      Slab slab = all[handSlab];
      if (slab == null || handCell >= slab.cells()) {
        handSlab = (handSlab + 1) % all.length;
        handCell = 0;
        skipped++;
      } else {
        left--;
        pass(slab, handCell++, owner);
      }
    }
  }

  private static void pass(Slab slab, int cell, IntConsumer owner) {
    int rowHash = slab.owner(cell);
    if (rowHash >= 0) {
      owner.accept(rowHash);
    }
  }

  /**
   * Empties a slab whose cells fit the free ones of other slabs.
   *
   * @param owner must move its cells that are in draining slabs
   * @return false if there is no such slab
   */
  @SuppressWarnings("GuardedBy") // stale counts only choose a worse size
  boolean compact(IntConsumer owner) {
    Size best = sizes[0];
    for (Size size : sizes) {
      best = size.freeCells / size.cellsInSlab > best.freeCells / best.cellsInSlab ? size : best;
    }
    Slab emptiest;
    synchronized (best) {
      if (best.freeCells < best.cellsInSlab) {
        return false;
      }
      // the first ones have waited longest for allocations, which take from the end
      emptiest =
          Collections.min(
              best.open.subList(0, Math.min(CANDIDATES, best.open.size())),
              Comparator.comparingInt(Slab::used));
      beginDraining(emptiest);
    }
    drain(emptiest, owner);
    return true;
  }

  /** The slabs that the collector has taken since the last call; to be {@link #drain}ed. */
  synchronized List<Slab> takeLost() {
    if (!hasLostSlabs) {
      return List.of();
    }
    hasLostSlabs = false;
    return Stream.of(slabs)
        .filter(slab -> slab != null && arrays.get(slab.number) == null)
        .toList();
  }

  private void beginDraining(Slab slab) {
    Size size = sizes[slab.size];
    synchronized (size) {
      slab.isDraining = true;
      if (slab.place >= 0) {
        size.close(slab);
      }
    }
  }

  /** Empties a slab; see {@link #compact}. */
  void drain(Slab slab, IntConsumer owner) {
    beginDraining(slab);
    for (int cell = 0; cell < slab.cells(); cell++) {
      pass(slab, cell, owner);
    }
  }
}
