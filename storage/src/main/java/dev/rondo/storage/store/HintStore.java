package dev.rondo.storage.store;

import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores the writes that other nodes are missing, until they are delivered: the disk side of hinted
 * handoff (Dynamo paper, section 4.6). There is a log of hints for each node, the target, in the
 * order in which they were added. To deliver them, read from the beginning, send, and remove what
 * has arrived.
 *
 * <p>A log has a limit of hints and of bytes. Beyond it a hint is dropped, and the target is
 * flagged as overflown: then delivering its hints is not enough, and anti-entropy has to find what
 * else it is missing. The flag stays until {@link #repaired}, also after restarts.
 *
 * <p>All methods may be called on any thread, also on event loops; none waits for the disk. Changes
 * become durable with the store's next {@link dev.rondo.storage.store.Store#commit}, together with
 * the changed rows. Database numbers are stored as they were given: flushing or swapping databases
 * does not change hints.
 */
public interface HintStore {
  /**
   * Adds a hint: the target is missing a write of a key. To be called after the write was applied
   * here.
   *
   * <p>A hint without a row also covers later writes of the same key until {@link #next} returns
   * it: then nothing is added, if the store still remembers it.
   *
   * @param row the entry to send, as {@link dev.rondo.storage.entry.EntryCodec} encodes it; must
   *     not be empty, and the caller must not use it any more. Null when this node's row at the
   *     time of delivery is to be sent
   * @return false when the hint was dropped: it exceeds a limit, the disk is nearly full, too many
   *     changes wait to be written, or writing is impossible. A fallback node must not acknowledge
   *     the write then
   */
  boolean add(long target, Key key, byte @Nullable [] row);

  /**
   * Reads a target's next hints, in order. Commits first, so it returns every hint that was added
   * before the call, and none that a crash of the process could undo. Completes on a thread of the
   * store.
   *
   * @param afterSequence the last hint that was returned before, or 0
   * @param maxHints the most hints to return, at least 1
   * @param maxBytes about how many bytes of them at most; a larger one is returned alone
   * @param done receives the hints; none when there are no more. Fails with CORRUPT when a hint
   *     cannot be read: then call {@link #removeAll}, and let anti-entropy repair the target
   */
  void next(
      long target, long afterSequence, int maxHints, int maxBytes, Completion<List<Hint>> done);

  /**
   * Removes a target's hints up to a sequence, inclusive. If a crash loses the removal, the hints
   * are returned again.
   */
  void remove(long target, long upToSequence);

  /**
   * Removes undelivered hints up to a sequence, inclusive. They count as dropped, so the target is
   * flagged as overflown.
   */
  void giveUp(long target, long upToSequence);

  /** Removes all present hints for a target. The overflow flag stays. */
  default void removeAll(long target) {
    remove(target, Long.MAX_VALUE);
  }

  /** How many hints there are for a target, those added and not committed yet included. */
  long count(long target);

  /** The approximate size of a target's hints in bytes. */
  long bytes(long target);

  /** The targets for which there are hints. */
  Set<Long> targets();

  /**
   * The slots of a target's hints, and possibly others: a slot stays until the target has no hints,
   * and hints from before the store was opened count for all slots. The set belongs to the caller.
   */
  BitSet slots(long target);

  /** Whether hints for a target were dropped since it was last {@link #repaired}. */
  boolean overflown(long target);

  /** How many hints for a target were dropped since the store was opened. */
  long dropped(long target);

  /**
   * Records that repair has given a target everything that it missed. Removes the overflow flag,
   * unless more hints were dropped meanwhile.
   *
   * @param droppedBefore the value of {@link #dropped} when the repair began
   */
  void repaired(long target, long droppedBefore);
}
