package dev.rondo.cluster.ring;

/**
 * Neighbouring slots.
 *
 * @param first the lowest
 * @param last the highest, included
 */
public record SlotRun(int first, int last) {
  /** The number of slots. */
  public int slots() {
    return last - first + 1;
  }
}
