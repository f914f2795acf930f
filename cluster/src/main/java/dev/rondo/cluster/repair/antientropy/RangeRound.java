package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a range of slots with the other replicas, one after another, and settles the slots in
 * which all replicas are equal up to the promised event.
 */
final class RangeRound {
  private static final Logger LOG = LoggerFactory.getLogger(RangeRound.class);

  /**
   * How many slots are compared at once if only old differences are repaired. Most of that time is
   * spent waiting for writes in flight.
   */
  private static final int SETTLING_WIDTH = 8;

  private final RepairParts parts;
  private final Purge purge;
  private final SlotRange range;
  private final Goal goal;
  private final RepairCounts tally = new RepairCounts();

  @GuardedBy("this")
  private final BitSet unequal = new BitSet();

  RangeRound(RepairParts parts, Purge purge, SlotRange range, Goal goal) {
    this.parts = parts;
    this.purge = purge;
    this.range = range;
    this.goal = goal;
  }

  SlotRange range() {
    return range;
  }

  /** What was found; complete at the end. */
  RepairCounts tally() {
    return tally;
  }

  /**
   * Starts.
   *
   * @param done runs at the end, also after a failure
   */
  void run(Runnable done) {
    Loop.forEach(range.peers(), this::compareWith, () -> compareAgain(() -> settle(done)));
  }

  /**
   * This node may have received old versions after it was compared with a replica: from a later
   * replica, or by a read repair. So all replicas but the last are compared a second time.
   */
  private void compareAgain(Runnable done) {
    List<NodeId> peers = range.peers();
    if (peers.size() > 1 && (tally.repairedKeys() > 0 || !slotsToSettle().isEmpty())) {
      Loop.forEach(peers.subList(0, peers.size() - 1), this::compareWith, done);
    } else {
      done.run();
    }
  }

  private void compareWith(NodeId peer, Runnable next) {
    Consumer<List<Integer>> compare =
        differing ->
            Loop.forEach(
                differing,
                goal.repairsAll() ? 1 : SETTLING_WIDTH,
                (slot, ended) -> compareSlot(slot, peer, ended),
                Completions.always(next));
    SlotComparison.findDiffering(parts, range, peer, orFailing(next, compare));
  }

  private void compareSlot(int slot, NodeId peer, Completion<Done> done) {
    RepairCounts ofSlot = new RepairCounts();
    SlotComparison.run(
        parts,
        slot,
        peer,
        goal,
        ofSlot,
        () -> {
          if (!ofSlot.allowsSettling()) {
            noteUnequal(slot, slot);
          }
          tally.add(ofSlot);
          done.success(Done.DONE);
        });
  }

  private synchronized void noteUnequal(int firstSlot, int lastSlot) {
    unequal.set(firstSlot, lastSlot + 1);
  }

  private synchronized BitSet slotsToSettle() {
    BitSet equal = new BitSet();
    if (goal.promisedUpTo() != 0 && range.isComplete()) {
      equal.set(range.first(), range.last() + 1);
      equal.andNot(unequal);
    }
    return equal;
  }

  private <T> Completion<T> orFailing(Runnable end, Consumer<T> next) {
    return Completions.of(
        next,
        cause -> {
          LOG.debug("slots {} to {} could not be compared", range.first(), range.last(), cause);
          noteUnequal(range.first(), range.last());
          tally.failed();
          end.run();
        });
  }

  private void settle(Runnable done) {
    BitSet equal = slotsToSettle();
    if (equal.isEmpty()) {
      done.run();
      return;
    }
    byte[] slots = SlotNumbers.encode(equal); // a node that misses them receives the next ones
    Loop.forEach(
        range.peers(),
        (peer, next) ->
            parts.client().settle(peer, slots, goal.promisedUpTo(), Completions.always(next)),
        () -> {
          purge.settled(equal, goal.promisedUpTo());
          done.run();
        });
  }
}
