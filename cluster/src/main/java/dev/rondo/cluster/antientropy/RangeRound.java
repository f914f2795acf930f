package dev.rondo.cluster.antientropy;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.storage.Completion;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a range of slots with the other replicas, one after another, and settles the slots in
 * which all replicas are equal.
 */
final class RangeRound {
  private static final Logger LOG = LoggerFactory.getLogger(RangeRound.class);

  private final RepairParts parts;
  private final Purge purge;
  private final SlotRange range;
  private final long promisedUpTo;
  private final RepairCounts tally = new RepairCounts();
  private final BitSet unequal = new BitSet();

  /** Slots in which something was repaired. */
  private final BitSet repaired = new BitSet();

  /**
   * @param promisedUpTo the event up to which equal slots can be settled; 0 for none
   */
  RangeRound(RepairParts parts, Purge purge, SlotRange range, long promisedUpTo) {
    this.parts = parts;
    this.purge = purge;
    this.range = range;
    this.promisedUpTo = promisedUpTo;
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
    Loop.forEach(range.peers(), this::compareWith, () -> passOn(() -> settle(done)));
  }

  private void compareWith(NodeId peer, Runnable next) {
    Consumer<List<Integer>> compare =
        differing -> Loop.forEach(differing, (slot, goOn) -> compareSlot(slot, peer, goOn), next);
    SlotComparison.findDiffering(parts, range, peer, orFailing(next, compare));
  }

  /** Entries that this node received from one replica may be missing on those compared before. */
  private void passOn(Runnable done) {
    if (range.peers().size() == 1 || repaired.isEmpty()) {
      done.run();
      return;
    }
    List<Integer> slots = repaired.stream().boxed().toList();
    Loop.forEach(
        range.peers(),
        (peer, next) -> Loop.forEach(slots, (slot, goOn) -> compareSlot(slot, peer, goOn), next),
        done);
  }

  private void compareSlot(int slot, NodeId peer, Runnable next) {
    RepairCounts ofSlot = new RepairCounts();
    SlotComparison.run(
        parts,
        slot,
        peer,
        ofSlot,
        () -> {
          if (!ofSlot.isClean()) {
            unequal.set(slot);
          }
          if (ofSlot.repairedKeys() > 0) {
            repaired.set(slot);
          }
          tally.add(ofSlot);
          next.run();
        });
  }

  private <T> Completion<T> orFailing(Runnable end, Consumer<T> next) {
    return Completions.of(
        next,
        cause -> {
          LOG.debug("slots {} to {} could not be compared", range.first(), range.last(), cause);
          unequal.set(range.first(), range.last() + 1);
          tally.failed();
          end.run();
        });
  }

  private void settle(Runnable done) {
    BitSet equal = new BitSet();
    equal.set(range.first(), range.last() + 1);
    equal.andNot(unequal);
    if (promisedUpTo == 0 || !range.isComplete() || equal.isEmpty()) {
      done.run();
      return;
    }
    byte[] slots = SlotNumbers.encode(equal); // a node that misses them receives the next ones
    Loop.forEach(
        range.peers(),
        (peer, next) -> parts.client().settle(peer, slots, promisedUpTo, Completions.always(next)),
        () -> {
          purge.settled(equal, promisedUpTo);
          done.run();
        });
  }
}
