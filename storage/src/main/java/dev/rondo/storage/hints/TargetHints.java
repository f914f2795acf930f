package dev.rondo.storage.hints;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.commit.OpenBatch;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.HintCodec;
import dev.rondo.storage.store.HintLimits;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of the log of hints for one target. Under its lock a hint gets its sequence and is
 * appended to the open batch, so hints reach the disk in order, and a reader of one can read all
 * earlier ones.
 */
final class TargetHints {
  private static final Logger LOG = LoggerFactory.getLogger(TargetHints.class);

  /** Decides about new hints, in addition to the limits of the log. */
  interface Admission {
    /** Whether there is room for a hint, apart from the limits of the log. */
    boolean hasRoom();
  }

  private final long target;
  private final HintLimits limits;
  private final Admission admission;
  private final OpenBatch open;

  @GuardedBy("this")
  private final HintCounts counts = new HintCounts();

  @GuardedBy("this")
  private final RecentHints recent = new RecentHints();

  /** See {@link dev.rondo.storage.store.HintStore#slots}. */
  @GuardedBy("this")
  private final BitSet slots = new BitSet();

  @GuardedBy("this")
  private long nextSequence;

  @GuardedBy("this")
  private long removedUpTo;

  @GuardedBy("this")
  private long dropped;

  @GuardedBy("this")
  private boolean overflown;

  /**
   * @param nextSequence higher than that of any earlier hint for the target
   */
  TargetHints(
      long target, long nextSequence, HintLimits limits, Admission admission, OpenBatch open) {
    this.target = target;
    this.nextSequence = nextSequence;
    this.limits = limits;
    this.admission = admission;
    this.open = open;
  }

  /** See {@link dev.rondo.storage.store.HintStore#add}. */
  synchronized boolean add(Key key, byte @Nullable [] row) {
    if (row == null && recent.contains(key)) {
      return true;
    }
    long size = HintCodec.sizeOf(key, row);
    boolean fits = counts.count() < limits.maxHints() && counts.bytes() + size <= limits.maxBytes();
    if (!fits
        || !admission.hasRoom()
        || !append(new BatchOperation.AddHint(target, nextSequence, key, row))) {
      drop();
      return false;
    }
    counts.add(nextSequence, size);
    slots.set(key.slot());
    if (row == null) {
      recent.add(key, nextSequence);
    }
    nextSequence++;
    return true;
  }

  @GuardedBy("this")
  private void drop() {
    dropped++;
    if (!overflown) {
      LOG.warn(
          "hints for node {} are dropped, having {} of {} bytes: it needs repair",
          Long.toHexString(target),
          counts.count(),
          counts.bytes());
      overflown = true;
      // if this fails, the flag stays in memory, and after a restart no acknowledged write depends
      // on it
      append(new BatchOperation.SetOverflow(target, true));
    }
  }

  /** False when nothing can be written any more; commits report that. */
  private boolean append(BatchOperation operation) {
    try {
      open.append(operation);
      return true;
    } catch (StoreException refused) {
      LOG.debug("no more hints are written", refused);
      return false;
    }
  }

  /** See {@link dev.rondo.storage.store.HintStore#remove}. */
  synchronized void removeUpTo(long sequence) {
    if (counts.count() == 0 || sequence < counts.first()) {
      return;
    }
    long last = Math.min(sequence, counts.last());
    if (append(new BatchOperation.RemoveHints(target, counts.first(), last))) {
      removedUpTo = last;
      counts.removeUpTo(last);
      recent.forgetUpTo(last);
      if (counts.count() == 0) {
        slots.clear();
      }
    }
  }

  /** See {@link dev.rondo.storage.store.HintStore#giveUp}. */
  synchronized void giveUp(long upToSequence) {
    if (counts.count() > 0 && upToSequence >= counts.first()) {
      drop();
      removeUpTo(upToSequence);
    }
  }

  /** The hints up to a sequence are about to be returned: equal ones count as new from now on. */
  synchronized void handedOut(long upToSequence) {
    recent.forgetUpTo(upToSequence);
  }

  /** See {@link dev.rondo.storage.store.HintStore#repaired}. */
  synchronized void repaired(long droppedBefore) {
    if (overflown
        && dropped == droppedBefore
        && append(new BatchOperation.SetOverflow(target, false))) {
      overflown = false;
    }
  }

  /** A hint was found on the disk, after all others. */
  synchronized void found(long sequence, long size) {
    slots.set(0, Slots.COUNT); // the hint's key was not read
    counts.add(sequence, size);
    nextSequence = Math.max(nextSequence, sequence + 1);
  }

  /** The flag was found on the disk. */
  synchronized void foundOverflown() {
    overflown = true;
  }

  /** Forgets the hints; those on the disk will be found again. */
  synchronized void forget() {
    removedUpTo = 0;
    counts.clear();
    recent.clear();
    slots.clear();
  }

  /** The sequence of the last hint that was removed since the start; 0 for none. */
  synchronized long removedUpTo() {
    return removedUpTo;
  }

  synchronized long count() {
    return counts.count();
  }

  synchronized BitSet slots() {
    return (BitSet) slots.clone();
  }

  synchronized long bytes() {
    return counts.bytes();
  }

  synchronized boolean overflown() {
    return overflown;
  }

  synchronized long dropped() {
    return dropped;
  }
}
