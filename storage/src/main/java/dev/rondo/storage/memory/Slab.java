package dev.rondo.storage.memory;

import java.util.Arrays;

/**
 * Tracks the used and free cells of a slab of {@link Cells}, all of one size. Changed under its
 * size's lock.
 */
final class Slab {
  /** This object and the headers of its arrays. */
  private static final int OVERHEAD_BYTES = 144;

  final int number;
  final int cellBytes;

  /** The index of its size; negative for a slab with one cell of any size. */
  final int size;

  /** The slab's index among those of its size with free cells; negative if it is not there. */
  int place = -1;

  /** Whether its cells are being moved away. */
  volatile boolean isDraining;

  private final long weightBytes;

  /** The owner of each used cell. A free cell has the complement of the next free one's index. */
  private final int[] owners;

  private int firstFree;
  private int used;

  Slab(int number, int size, int cellBytes, int slabBytes) {
    this.number = number;
    this.size = size;
    this.cellBytes = cellBytes;

    this.owners = new int[slabBytes / cellBytes];
    this.weightBytes = OVERHEAD_BYTES + slabBytes + (long) Integer.BYTES * owners.length;
    Arrays.setAll(owners, cell -> ~(cell + 1));
  }

  long weightBytes() {
    return weightBytes;
  }

  int cells() {
    return owners.length;
  }

  int used() {
    return used;
  }

  boolean isFull() {
    return used == owners.length;
  }

  /** Returns the index of a cell that was free. */
  int take(int owner) {
    int cell = firstFree;
    firstFree = ~owners[cell];
    owners[cell] = owner;
    used++;
    return cell;
  }

  void free(int cell) {
    owners[cell] = ~firstFree;
    firstFree = cell;
    used--;
  }

  /** The owner of a cell, or a negative number for a free one. Without the lock it may be stale. */
  int owner(int cell) {
    return owners[cell];
  }
}
