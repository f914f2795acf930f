package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases that replicas have granted to this node. This node asks all replicas at once, in
 * numbered rounds. It holds the lease of a slot from a round that a majority of the slot's replicas
 * granted, until {@link LeaseTimes#HELD_MILLIS} after that round began.
 *
 * <p>Renewals are frequent and rarely change the set of slots, so a renewal changes one field for
 * each majority and none for each slot. One thread changes this object; {@link #round} may be
 * called on any thread.
 */
final class HeldLeases {
  /**
   * A request to all replicas.
   *
   * @param lease the lease that results if a majority grants the request
   * @param fromNanos when the round began, on the monotonic clock
   * @param machineOffsetNanos the difference between wall clock and monotonic clock at that time
   */
  record Round(Lease lease, long fromNanos, long machineOffsetNanos) {
    private boolean isBefore(@Nullable Round other) {
      return other != null && lease.number() < other.lease.number();
    }
  }

  /** What one replica has granted. */
  private static final class Grantor {
    /** The granted slots. The set is replaced, never modified. */
    BitSet slots = new BitSet();

    @Nullable Round latest;
  }

  /** The replicas that have granted a slot's lease: at least as many as are needed. */
  private record Majority(List<Grantor> grantors, int needed) {

    /** Returns the latest round that enough of these replicas have granted; null for none. */
    @Nullable Round round() {
      Round best = null;
      for (int i = 0; i < grantors.size(); i++) {
        Round round = grantors.get(i).latest;
        if (round != null && (best == null || best.isBefore(round)) && has(round)) {
          best = round;
        }
      }
      return best;
    }

    private boolean has(Round round) {
      int count = 0;
      for (int i = 0; i < grantors.size(); i++) {
        Round latest = grantors.get(i).latest;
        count += latest != null && !latest.isBefore(round) ? 1 : 0;
      }
      return count >= needed;
    }
  }

  /**
   * The slots of one majority, with its latest round. Each request reads the round, so it is
   * computed in advance.
   */
  private static final class Granted {
    final BitSet slots = new BitSet();
    volatile @Nullable Round round;
  }

  private final Map<NodeId, Grantor> grantors = new HashMap<>();
  private final AtomicReferenceArray<@Nullable Granted> bySlot =
      new AtomicReferenceArray<>(Slots.COUNT);

  /** The reverse of {@link #bySlot}, so that a round need not visit each slot. */
  private final Map<Majority, Granted> byMajority = new HashMap<>();

  /** The latest round in which a majority granted a slot's lease; null for none. */
  @Nullable Round round(int slot) {
    Granted granted = bySlot.get(slot);
    return granted == null ? null : granted.round;
  }

  /** The number of the latest round in which a replica granted a slot; 0 if it refused it. */
  long lastGranted(NodeId by, int slot) {
    Grantor grantor = grantors.get(by);
    return grantor == null || grantor.latest == null || !grantor.slots.get(slot)
        ? 0
        : grantor.latest.lease().number();
  }

  /** Reads the slot's entry, for prefetching. */
  int touch(int slot) {
    return bySlot.getPlain(slot) == null ? 0 : 1;
  }

  /** Returns the subset of {@code slots} whose lease this node does not hold. */
  BitSet missing(BitSet slots, Predicate<@Nullable Round> isValid) {
    BitSet missing = (BitSet) slots.clone();
    for (Granted granted : byMajority.values()) {
      if (isValid.test(granted.round)) {
        missing.andNot(granted.slots);
      }
    }
    return missing;
  }

  /**
   * Records the leases that a replica has granted.
   *
   * @param slots all slots that the replica granted in this round
   * @param replicas returns the replicas of a slot
   */
  void granted(NodeId by, Round round, BitSet slots, IntFunction<List<NodeId>> replicas) {
    Grantor grantor = grantors.computeIfAbsent(by, _ -> new Grantor());
    Round latest = grantor.latest;
    if (latest != null && !latest.isBefore(round)) {
      return; // an answer that was overtaken by a later one
    }
    if (grantor.slots.equals(slots)) {
      renew(grantor, round);
      return;
    }
    BitSet refused = (BitSet) grantor.slots.clone();
    refused.andNot(slots);
    BitSet added = (BitSet) slots.clone();
    added.andNot(grantor.slots);
    grantor.slots = (BitSet) slots.clone();
    count(refused, replicas); // before the new round, which does not include them
    renew(grantor, round);
    count(added, replicas);
  }

  private void renew(Grantor grantor, Round round) {
    grantor.latest = round;
    byMajority.forEach((majority, granted) -> granted.round = majority.round());
  }

  /** Gives up the leases of some slots at once. */
  void drop(BitSet slots) {
    slots.stream().forEach(slot -> bySlot.set(slot, null));
    forgetMajorities(slots);
    for (Grantor grantor : grantors.values()) {
      if (grantor.slots.intersects(slots)) {
        BitSet rest = (BitSet) grantor.slots.clone();
        rest.andNot(slots);
        grantor.slots = rest;
      }
    }
  }

  /** Recomputes the majorities of some slots. */
  private void count(BitSet slots, IntFunction<List<NodeId>> replicas) {
    forgetMajorities(slots);
    int end = 0;
    for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(end)) {
      // a run of slots with the same replicas and the same grantors has one majority
      List<NodeId> all = replicas.apply(first);
      List<Grantor> having = new ArrayList<>(all.size());
      int limit = slots.nextClearBit(first);
      for (NodeId node : all) {
        Grantor grantor = grantors.get(node);
        int next = grantor == null ? -1 : grantor.slots.nextSetBit(first);
        if (grantor != null && next == first) {
          having.add(grantor);
          next = grantor.slots.nextClearBit(first);
        }
        limit = next < 0 ? limit : Math.min(limit, next);
      }
      end = SlotRuns.endOfSameReplicas(first, limit, replicas);
      int needed = all.size() / 2 + 1;
      set(first, end, having.size() < needed ? null : new Majority(having, needed));
    }
  }

  private void set(int first, int end, @Nullable Majority majority) {
    Granted granted = null;
    if (majority != null) {
      granted = byMajority.computeIfAbsent(majority, _ -> new Granted());
      granted.slots.set(first, end);
      granted.round = majority.round();
    }
    for (int slot = first; slot < end; slot++) {
      bySlot.setRelease(slot, granted);
    }
  }

  private void forgetMajorities(BitSet slots) {
    byMajority.values().forEach(granted -> granted.slots.andNot(slots));
    byMajority.values().removeIf(granted -> granted.slots.isEmpty());
  }
}
