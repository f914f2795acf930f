package dev.rondo.storage.store;

import dev.rondo.storage.Completion;
import java.util.BitSet;
import java.util.List;

/**
 * Summaries of a node's rows for anti-entropy: hashes that stand for many rows, and the event up to
 * which rows are known to be complete.
 *
 * <p>All methods may be called on any thread, also on event loops.
 */
public interface MerkleStore {
  /**
   * Returns the leaves of some slots, each slot as it is at one moment during the call, with all
   * changes from before the call. Known leaves are in memory; the others are computed from the
   * rows. Completes as the operations of a {@link Store} do.
   *
   * @param lastSlot inclusive
   */
  void leaves(int firstSlot, int lastSlot, Completion<List<SlotLeaves>> done);

  /**
   * Records that this node has every write to some slots whose number is at most {@code upTo}: see
   * {@link #settledUpTo(int)}. Becomes durable with the next commit. Slots that are settled up to a
   * later event are not changed.
   *
   * @param upTo the number of an event, as in vector clocks
   */
  void settle(BitSet slots, long upTo);

  /**
   * The event up to which a slot is settled; 0 for none. An entry that has seen no later event, and
   * of whose key this node has no row, was deleted or has expired, and was purged. It must not
   * return from another node.
   */
  long settledUpTo(int slot);

  /**
   * Whether scans return all rows of some slots, as far as is known. They skip rows in corrupt
   * parts of the disk, so a missing row may exist.
   *
   * @param lastSlot inclusive
   */
  boolean isWhole(int firstSlot, int lastSlot);

  /** The latest event up to which any slot is settled. */
  long settledUpTo();
}
