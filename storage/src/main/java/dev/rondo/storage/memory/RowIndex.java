package dev.rondo.storage.memory;

/**
 * A part of the index of a {@link RowTable}: from the hashes of rows to the addresses of their
 * heads, by linear probing in an array of numbers. Several rows may have one row hash. Each part
 * grows by itself, so that growing takes only microseconds.
 *
 * <p>It is also the {@link Latch} of its rows: it guards the index and their cells. It is held for
 * one copy of a row, never while waiting.
 */
final class RowIndex extends Latch {
  /** The place of no row. */
  static final int NOWHERE = -1;

  private static final int MIN_CAPACITY = 8;
  private static final int GUESSED_PLACES = 8;
  private static final long ADDRESS_MASK = (1L << Cells.ADDRESS_BITS) - 1;

  /** Shared by all empty parts; never written. */
  private static final long[] EMPTY = new long[1];

  private final Budget budget;

  /** The lower bits of a row hash, and an address; 0 for none. The upper bits select the part. */
  private long[] entries = EMPTY;

  private int size;

  /** Whether every row of the table whose row hash belongs here is in memory. */
  boolean isComplete;

  RowIndex(Budget budget, boolean isComplete) {
    this.budget = budget;
    this.isComplete = isComplete;
  }

  /** The place of the first row with a row hash, or {@link #NOWHERE}. */
  int first(int rowHash) {
    return from(rowHash & (entries.length - 1), rowHash);
  }

  /** The place of the next row with the same row hash, or {@link #NOWHERE}. */
  int next(int place, int rowHash) {
    return from((place + 1) & (entries.length - 1), rowHash);
  }

  /**
   * Searches for a row hash from a place on, inclusive. After a removal, the search continues at
   * the same place.
   */
  int from(int start, int rowHash) {
    long[] all = entries;
    long wanted = (long) rowHash << Cells.ADDRESS_BITS;
    for (int place = start; all[place] != 0; place = (place + 1) & (all.length - 1)) {
      if ((all[place] & ~ADDRESS_MASK) == wanted) {
        return place;
      }
    }
    return NOWHERE;
  }

  /** Reads the place at which the search for a row hash begins; see {@link Prefetcher}. */
  int touch(int rowHash) {
    long[] all = entries;
    return (int) all[rowHash & (all.length - 1)];
  }

  /**
   * The likely address of a row with a row hash, found without the latch; else {@link Cells#NONE}.
   */
  long guessAddress(int rowHash) {
    long[] all = entries;
    long wanted = (long) rowHash << Cells.ADDRESS_BITS;
    for (int step = 0; step < GUESSED_PLACES; step++) {
      long entry = all[(rowHash + step) & (all.length - 1)];
      if (entry == 0 || (entry & ~ADDRESS_MASK) == wanted) {
        return entry & ADDRESS_MASK;
      }
    }
    return Cells.NONE;
  }

  int places() {
    return entries.length;
  }

  boolean isUsed(int place) {
    return entries[place] != 0;
  }

  long address(int place) {
    return entries[place] & ADDRESS_MASK;
  }

  void set(int place, long address) {
    entries[place] = (entries[place] & ~ADDRESS_MASK) | address;
  }

  /** Notes that a row has moved. */
  void move(int rowHash, long from, long to) {
    int place = first(rowHash);
    while (address(place) != from) {
      place = next(place, rowHash);
    }
    set(place, to);
  }

  /** Adds a row; others may change their places. */
  void add(int rowHash, long address) {
    if (4L * (size + 1) > 3L * entries.length) {
      resize(Math.max(MIN_CAPACITY, 2 * entries.length));
    }
    insert((long) rowHash << Cells.ADDRESS_BITS | address);
    size++;
  }

  private void insert(long entry) {
    int place = home(entry);
    while (entries[place] != 0) {
      place = (place + 1) & (entries.length - 1);
    }
    entries[place] = entry;
  }

  private int home(long entry) {
    return (int) (entry >>> Cells.ADDRESS_BITS) & (entries.length - 1);
  }

  /** Removes a row; later ones move up, so that no search ends early (Knuth, algorithm 6.4 R). */
  void remove(int place) {
    int mask = entries.length - 1;
    int hole = place;
    for (int next = (place + 1) & mask; entries[next] != 0; next = (next + 1) & mask) {
      if (((next - home(entries[next])) & mask) >= ((next - hole) & mask)) {
        entries[hole] = entries[next];
        hole = next;
      }
    }
    entries[hole] = 0;
    size--;
  }

  /** Gives memory back after many removals; rows may change their places. */
  void shrink() {
    if (entries.length > MIN_CAPACITY && size < entries.length / 8) {
      resize(entries.length / 2);
    }
  }

  private void resize(int capacity) {
    long[] old = entries;
    entries = new long[capacity];
    for (long entry : old) {
      if (entry != 0) {
        insert(entry);
      }
    }
    budget.add((long) Long.BYTES * (capacity - old.length), false);
  }

  /** Forgets all rows. */
  void clear() {
    budget.add((long) Long.BYTES * (EMPTY.length - entries.length), false);
    entries = EMPTY;
    size = 0;
    isComplete = false;
  }
}
