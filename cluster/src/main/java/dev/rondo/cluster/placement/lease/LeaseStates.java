package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases that this node wants and holds, as a state machine: it receives events with their
 * times, and has no clock, store or network. Each slot goes through these states:
 *
 * <pre>
 *   NONE      -> REQUESTED   this node should coordinate the slot; see {@link WantedSlots}
 *   REQUESTED -> HELD        a majority granted the lease: writes run here
 *   HELD      -> UP_TO_DATE  this node's copy has every acknowledged write: no key has to be
 *                            read from other replicas
 *   HELD, UP_TO_DATE -> RETURNING  another node should coordinate it, its slots move, or this node
 *                            stops: no request uses the lease any more, but open writes end first
 *   RETURNING -> NONE        the next request does not name the slot, which returns the lease
 *   HELD, UP_TO_DATE -> REQUESTED  it was not renewed in time; if no other node wrote to the slot
 *                            meanwhile, it has its former state again as soon as it is renewed
 * </pre>
 *
 * <p>A slot's <i>term</i> begins when it becomes HELD. It ends when the slot is returned, or when
 * the lease has run out and a replica reports that another node may have written.
 *
 * <p>One thread at a time sends events. {@link #round}, {@link #missingSinceNanos}, {@link
 * #isUpToDate} and {@link #terms} may be called on any thread.
 */
final class LeaseStates {
  private final IntFunction<List<NodeId>> replicas;
  private final HeldLeases held = new HeldLeases();

  /** Since when this node has wanted the lease of a slot without holding it; 0 when it does not. */
  private final AtomicLongArray missingSinceNanos = new AtomicLongArray(Slots.COUNT);

  /** The slots that this node should coordinate. */
  private BitSet wanted = new BitSet(Slots.COUNT);

  /** The wanted slots whose lease this node did not hold in the last round. */
  private BitSet missing = new BitSet(Slots.COUNT);

  /**
   * For each wanted slot, the last round before it became wanted. A later request may have returned
   * what was granted up to that round, so a late answer must not count.
   */
  private final long[] wantedAfter = new long[Slots.COUNT];

  /** The maximum of {@link #wantedAfter}, which saves most answers the lookup. */
  private long lastWantedAfter;

  private long lastRound;
  private long acquired;

  private final Map<NodeId, Heard> heard = new HashMap<>();
  private volatile Terms terms = Terms.NONE;

  /**
   * The lower bound of new terms, because a replica may have granted lower numbers to another node.
   */
  private long lowestTerm;

  /** The slots that are UP_TO_DATE. The set is replaced, never modified. */
  private volatile BitSet upToDate = new BitSet();

  /**
   * The current terms of the clean slots, so that one read gives both a term and whether it is
   * clean.
   */
  private volatile Terms clean = Terms.NONE;

  /**
   * The last answer of a replica.
   *
   * @param number the number of the latest request that the replica answered
   * @param changed see {@link GrantedLeases.Answer#changed}
   */
  private record Heard(long number, long changed) {}

  /**
   * Starts with no leases.
   *
   * @param replicas returns the replicas of a slot
   */
  LeaseStates(IntFunction<List<NodeId>> replicas) {
    this.replicas = replicas;
  }

  // Events.

  /**
   * This node should coordinate exactly these slots: new ones are REQUESTED, all others RETURNING.
   */
  void want(BitSet slots) {
    BitSet added = (BitSet) slots.clone();
    added.andNot(wanted);
    if (!added.isEmpty()) {
      lastWantedAfter = lastRound;
      added.stream().forEach(slot -> wantedAfter[slot] = lastRound);
    }
    BitSet returning = wanted;
    wanted = slots;
    returning.andNot(slots);
    if (!returning.isEmpty()) {
      endTerms(returning);
      held.drop(returning);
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
      long changed,
      Predicate<HeldLeases.@Nullable Round> isValid) {
    lastRound = round.lease().number();
    granted(self, round, (BitSet) ownVote.clone(), changed, isValid);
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
  void answered(
      NodeId node,
      HeldLeases.Round round,
      BitSet slots,
      long changed,
      Predicate<HeldLeases.@Nullable Round> isValid) {
    lowestTerm = Math.max(lowestTerm, round.lease().number());
    granted(node, round, slots, changed, isValid);
  }

  private void granted(
      NodeId node,
      HeldLeases.Round round,
      BitSet slots,
      long changed,
      Predicate<HeldLeases.@Nullable Round> isValid) {
    Heard last = heard.get(node);
    if (last == null || last.changed() != changed) {
      endTerms(held.missing(wanted, isValid)); // before this answer renews them
    }
    long number = round.lease().number();
    heard.put(node, new Heard(last == null ? number : Math.max(number, last.number()), changed));
    slots.and(wanted);
    if (number <= lastWantedAfter) {
      wanted.stream().filter(slot -> number <= wantedAfter[slot]).forEach(slots::clear);
    }
    held.granted(node, round, slots, replicas);
    beginTerms(isValid);
  }

  private void beginTerms(Predicate<HeldLeases.@Nullable Round> isValid) {
    BitSet begun = terms.missing(wanted);
    if (begun.isEmpty()) {
      return;
    }
    begun.andNot(held.missing(begun, isValid));
    begun.stream()
        .mapToLong(slot -> Objects.requireNonNull(held.round(slot)).lease().number())
        .max()
        .ifPresent(number -> terms = terms.with(Math.max(number, lowestTerm), begun));
    acquired += begun.cardinality();
  }

  /**
   * Marks slots as UP_TO_DATE, after a comparison has found that this node's copies have every
   * acknowledged write.
   *
   * @param before the terms when the comparison began; a slot whose term has ended since is skipped
   */
  void setUpToDate(BitSet slots, Terms before) {
    BitSet more = inSameTerm(slots, before);
    more.or(upToDate);
    upToDate = more;
  }

  /**
   * Marks slots as clean and UP_TO_DATE, except those whose term has ended since {@code before}.
   */
  void setClean(BitSet slots, Terms before) {
    setUpToDate(slots, before);
    BitSet unclean = clean.missing(wanted);
    unclean.andNot(inSameTerm(slots, before));
    clean = terms.without(unclean);
  }

  private BitSet inSameTerm(BitSet slots, Terms before) {
    BitSet same = new BitSet();
    slots.stream()
        .filter(slot -> before.of(slot) != SlotLeases.NO_TERM && before.of(slot) == terms.of(slot))
        .forEach(same::set);
    return same;
  }

  /** All slots get new terms, which are not lower than a hybrid time. */
  void endTerms(long hybridTime) {
    lowestTerm = hybridTime;
    endTerms(wanted);
  }

  private void endTerms(BitSet slots) {
    terms = terms.without(slots);
    clean = clean.without(slots);
    if (upToDate.intersects(slots)) {
      BitSet rest = (BitSet) upToDate.clone();
      rest.andNot(slots);
      upToDate = rest;
    }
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

  boolean isUpToDate(int slot) {
    return upToDate.get(slot);
  }

  /** Whether a slot is clean in a term. On any thread. */
  boolean isClean(int slot, long term) {
    return term != SlotLeases.NO_TERM && clean.of(slot) == term;
  }

  /** The slots that have a term, and are not clean. */
  BitSet unclean() {
    return clean.missing(withTerm());
  }

  Terms terms() {
    return terms;
  }

  /** The terms that are known to last, because their leases have not run out. */
  Terms validTerms(Predicate<HeldLeases.@Nullable Round> isValid) {
    return terms.without(held.missing(wanted, isValid));
  }

  /** Returns the subset of {@code slots} whose lease this node holds. */
  BitSet validAmong(BitSet slots, Predicate<HeldLeases.@Nullable Round> isValid) {
    BitSet valid = (BitSet) slots.clone();
    valid.andNot(held.missing(slots, isValid));
    return valid;
  }

  /** Whether a replica has granted a slot in its present term. */
  boolean hasGranted(NodeId replica, int slot) {
    return held.lastGranted(replica, slot) >= terms.of(slot);
  }

  /** A copy of the slots that are REQUESTED, HELD or UP_TO_DATE. */
  BitSet wanted() {
    return (BitSet) wanted.clone();
  }

  /** The slots that have a term, and are not UP_TO_DATE. */
  BitSet notUpToDate() {
    BitSet open = withTerm();
    open.andNot(upToDate);
    return open;
  }

  private BitSet withTerm() {
    BitSet slots = wanted();
    slots.andNot(terms.missing(wanted));
    return slots;
  }

  /** How many terms have begun, summed over the slots. */
  long acquired() {
    return acquired;
  }

  /** How many slots are HELD or UP_TO_DATE. */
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
