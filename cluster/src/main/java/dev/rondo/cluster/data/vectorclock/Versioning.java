package dev.rondo.cluster.data.vectorclock;

import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import java.util.function.IntPredicate;

/**
 * What this node needs to create versions.
 *
 * @param actor this node's id in vector clocks
 * @param clock the node's only hybrid clock; numbers writes
 * @param deletions what a deletion leaves behind
 * @param pruning when vector clocks are shortened; unused on a single node, because it depends on
 *     the time of writes
 * @param isUndoable whether a flush of a database can be undone, so that removals are noted
 */
public record Versioning(
    long actor,
    HybridClock clock,
    Deletions deletions,
    ClockPruning pruning,
    IntPredicate isUndoable,
    GenerationRules generations) {

  public Versioning(long actor, HybridClock clock, Deletions deletions) {
    this(actor, clock, deletions, ClockPruning.DEFAULT, _ -> false, new GenerationRules());
  }

  /**
   * The vector clock of a version that this node makes from one that it has seen.
   *
   * <p>A single node counts its writes. In a cluster another node may have a write that this one
   * has lost, because its machine lost the end of the log, and two writes must never have the same
   * number. So there the number is the write's hybrid time, which never repeats.
   *
   * @param hybridTime the write's, later than everything seen
   * @param nowMillis since 1970. Hybrid time may be ahead of it when the clock of some node was; by
   *     that time recent writes would count as old
   */
  public RowVersion advance(RowVersion seen, long hybridTime, long nowMillis) {
    if (deletions == Deletions.PURGE) {
      return seen.increment(actor);
    }
    long number = Math.max(seen.clock().counterOf(actor) + 1, hybridTime);
    RowVersion next = seen.advance(actor, number);
    // the next leaseholder's version would not cover the floor of a failed write
    return LeaseActors.isLease(actor)
        ? next
        : next.withFloor(pruning.prune(next.clock(), nowMillis).floor());
  }

  /** Whether the deletion of a key leaves a row: for other replicas, or for the undo of a flush. */
  public boolean keepsTombstones(Key key) {
    return deletions == Deletions.KEEP_TOMBSTONE || isUndoable.test(key.database());
  }

  /** This node's versioning for the writes of another actor. */
  public Versioning as(long otherActor) {
    return otherActor == actor
        ? this
        : new Versioning(otherActor, clock, deletions, pruning, isUndoable, generations);
  }
}
