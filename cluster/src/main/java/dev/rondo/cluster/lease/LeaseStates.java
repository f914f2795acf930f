package dev.rondo.cluster.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases that this node wants and holds, as a state machine: it receives events with their
 * times, and has no clock, store or network. Each slot goes through these states:
 *
 * <pre>
 *   NONE      -> REQUESTED  this node should coordinate the slot; see {@link WantedSlots}
 *   REQUESTED -> HELD       a majority granted the lease: writes run here
 *   HELD      -> SETTLED    this node's copy has every acknowledged write: quorum reads need no
 *                           other replica
 *   HELD, SETTLED -> RETURNING  another node should coordinate it, its slots move, or this node
 *                           stops: no request uses the lease any more, but open writes end first
 *   RETURNING -> NONE       the next request does not name the slot, which returns the lease
 *   HELD, SETTLED -> REQUESTED  it was not renewed in time; if no other node wrote to the slot
 *                           meanwhile, it is SETTLED again as soon as it is renewed
 * </pre>
 *
 * <p>One thread at a time sends events. {@link #round}, {@link #missingSinceNanos}, {@link
 * #returnedAt}, {@link #isSettled}, {@link #gaps} and {@link #heldSince} may be called on any
 * thread.
 */
final class LeaseStates {
  private final IntFunction<List<NodeId>> replicas;
  private final HeldLeases held = new HeldLeases();

  /** Since when this node has wanted the lease of a slot without holding it; 0 when it does not. */
  private final AtomicLongArray missingSinceNanos = new AtomicLongArray(Slots.COUNT);

  /** The hybrid time at which each slot last became RETURNING. */
  private final AtomicLongArray returnedAt = new AtomicLongArray(Slots.COUNT);

  /** The slots that this node should coordinate. */
  private BitSet wanted = new BitSet(Slots.COUNT);

  /** Those of them whose lease it did not hold in the last round. */
  private BitSet missing = new BitSet(Slots.COUNT);

  private final Map<NodeId, Heard> heard = new HashMap<>();
  private volatile long gaps;
  private volatile long heldSince = Long.MAX_VALUE;

  /** Replaced, never changed. */
  private volatile BitSet settled = new BitSet();

  /**
   * The last answer of a replica.
   *
   * @param number of the latest request that it answered
   * @param changed see {@link GrantedLeases.Answer#changed}
   */
  private record Heard(long number, long changed) {}

  /**
   * @param replicas of a slot
   */
  LeaseStates(IntFunction<List<NodeId>> replicas) {
    this.replicas = replicas;
  }

  // Events.

  /**
   * This node should coordinate exactly these slots: new ones are REQUESTED, all others RETURNING.
   */
  void want(BitSet slots, long hybridTime) {
    BitSet returning = wanted;
    wanted = slots;
    returning.andNot(slots);
    if (!returning.isEmpty()) {
      returning.stream().forEach(slot -> returnedAt.set(slot, hybridTime));
      held.drop(returning);
      unsettle(returning, hybridTime);
    }
  }

  /**
   * A round begins with this node's own vote. Slots whose last round is not valid any more are
   * REQUESTED again.
   */
  void roundBegan(
      NodeId self,
      HeldLeases.Round round,
      BitSet ownVote,
      Predicate<HeldLeases.@Nullable Round> isValid) {
    BitSet usable = (BitSet) ownVote.clone();
    usable.and(wanted);
    held.granted(self, round, usable, replicas);
    long now = round.fromNanos();
    BitSet before = missing;
    missing = held.missing(wanted, isValid);
    if (missing.equals(before)) {
      return;
    }
    BitSet found = (BitSet) before.clone();
    found.andNot(missing);
    found.stream().forEach(slot -> missingSinceNanos.set(slot, 0));
    BitSet lost = (BitSet) missing.clone();
    lost.andNot(before);
    lost.stream().forEach(slot -> missingSinceNanos.set(slot, now == 0 ? 1 : now));
  }

  /** Another replica has answered: slots with a majority are HELD. */
  void answered(NodeId node, HeldLeases.Round round, BitSet slots, long changed, long hybridTime) {
    slots.and(wanted);
    Heard last = heard.get(node);
    if (last == null || last.changed() != changed) {
      noteGap(hybridTime);
      settled = new BitSet(); // before this answer renews leases that have run out
    }
    if (missing.intersects(slots)) {
      heldSince = hybridTime; // before this answer may complete a majority
    }
    held.granted(node, round, slots, replicas);
    long number = round.lease().number();
    heard.put(node, new Heard(last == null ? number : Math.max(number, last.number()), changed));
  }

  /**
   * This node's copies of some slots have every acknowledged write, as a comparison found: they are
   * SETTLED.
   *
   * @param gapsBefore the {@link #gaps} when it began: it is void if a lease was lost meanwhile
   */
  void settle(BitSet slots, long gapsBefore) {
    if (gaps == gapsBefore) {
      BitSet more = (BitSet) slots.clone();
      more.and(wanted);
      more.or(settled);
      settled = more;
    }
  }

  /** This node's copies of some slots may miss writes: they are not SETTLED any more. */
  void unsettle(BitSet slots, long hybridTime) {
    noteGap(hybridTime);
    if (settled.intersects(slots)) {
      BitSet rest = (BitSet) settled.clone();
      rest.andNot(slots);
      settled = rest;
    }
  }

  private void noteGap(long hybridTime) {
    long before = gaps;
    gaps = before + 1;
    heldSince = hybridTime;
  }

  // The present states.

  /** The latest round in which a majority granted a slot's lease; null for none. */
  HeldLeases.@Nullable Round round(int slot) {
    return held.round(slot);
  }

  /** See {@link HeldLeases#touch}. */
  int touch(int slot) {
    return held.touch(slot);
  }

  /** Since when a slot is REQUESTED; 0 if it is not. */
  long missingSinceNanos(int slot) {
    return missingSinceNanos.get(slot);
  }

  long returnedAt(int slot) {
    return returnedAt.get(slot);
  }

  boolean isSettled(int slot) {
    return settled.get(slot);
  }

  /** The hybrid time at which this node last gained a lease, or had a gap in one. */
  long heldSince() {
    return heldSince;
  }

  /** How often slots were unsettled. */
  long gaps() {
    return gaps;
  }

  /** A copy of the slots that are REQUESTED, HELD or SETTLED. */
  BitSet wanted() {
    return (BitSet) wanted.clone();
  }

  /** The slots that are HELD. */
  BitSet unsettled() {
    BitSet open = wanted();
    open.andNot(missing);
    open.andNot(settled);
    return open;
  }

  /** How many slots are HELD or SETTLED. */
  int count() {
    BitSet slots = wanted();
    slots.andNot(missing);
    return slots.cardinality();
  }

  /** The number of the latest request that a replica has answered; 0 for none. */
  long lastAnswered(NodeId node) {
    Heard last = heard.get(node);
    return last == null ? 0 : last.number();
  }
}
