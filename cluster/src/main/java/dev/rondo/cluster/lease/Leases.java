package dev.rondo.cluster.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.clock.ClusterClock;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Requests;
import dev.rondo.cluster.coordinator.SlotLeases;
import dev.rondo.cluster.coordinator.SlotLeases.Lease;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Store;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leases of this node: as a replica it grants them, and as a coordinator it requests those of
 * the slots that it should coordinate. For this node, a slot goes through these states:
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
 * <p>Thread-safe. Only {@link #tick}, and answers of other nodes, take the lock.
 */
public final class Leases implements SlotLeases {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * How long writes wait for a lease that does not come. After that this node serves without one.
   */
  private static final long PATIENCE_NANOS = 1000 * NANOS_PER_MILLI;

  private static final int ROUNDS_A_SECOND = 1000 / Terms.RENEWAL_MILLIS;

  /** A monotonic clock stands still while its machine is suspended, the wall clock does not. */
  private static final long SUSPENDED_NANOS = 50 * NANOS_PER_MILLI;

  private final ClusterState state;
  private final Requests requests;
  private final Replica local;
  private final Store store;
  private final ClusterClock clock;
  private final LongSupplier nanoClock;
  private final LongSupplier incarnation;
  private final Supplier<BitSet> slotsBeingWritten;

  private final WantedSlots shouldHold;
  private final GrantedLeases granted;
  private final HeldLeases held = new HeldLeases();

  /** Since when this node has wanted the lease of a slot without holding it; 0 when it does not. */
  private final AtomicLongArray missingSinceNanos = new AtomicLongArray(Slots.COUNT);

  // Guarded by this.

  /** The slots that this node should coordinate. */
  private BitSet wanted = new BitSet(Slots.COUNT);

  /** Those of them whose lease it did not hold in the last round. */
  private BitSet missing = new BitSet(Slots.COUNT);

  /** Those that it gave to itself in the last round, and those with open writes. */
  private BitSet requested = new BitSet(Slots.COUNT);

  /** The encoded slots for each replica, as in the last round; empty to find them anew. */
  private Map<NodeId, byte[]> openRequests = Map.of();

  /** The replicas that may have granted something. */
  private final Set<NodeId> asked = new HashSet<>();

  private final Map<NodeId, Heard> heard = new HashMap<>();
  private long lastNumber;
  private long rounds;
  private long gaps;

  /**
   * The last answer of a replica.
   *
   * @param number of the latest request that it answered
   * @param changed see {@link Message.LeaseReply#changed}
   */
  private record Heard(long number, long changed) {}

  private volatile long lastRoundNanos;

  private volatile long heldSince = Long.MAX_VALUE;

  /** Replaced, never changed. */
  private volatile BitSet settled = new BitSet();

  /** Whether this node may have to hold other slots than before. */
  private volatile boolean hasChanged = true;

  /** Whether a write waits for a lease. */
  private volatile boolean isAwaited;

  private volatile boolean isCommitting;

  /** Whether the last commit failed. */
  private volatile boolean hasFailed;

  /**
   * @param incarnation of this node
   * @param slotsBeingWritten those of which this node coordinates a write that has not ended
   */
  public Leases(
      ClusterState state,
      Requests requests,
      Replica local,
      Store store,
      ClusterClock clock,
      LongSupplier nanoClock,
      LongSupplier incarnation,
      Supplier<BitSet> slotsBeingWritten) {
    this.state = state;
    this.requests = requests;
    this.local = local;
    this.store = store;
    this.clock = clock;
    this.nanoClock = nanoClock;
    this.incarnation = incarnation;
    this.slotsBeingWritten = slotsBeingWritten;
    this.shouldHold = new WantedSlots(state);
    this.granted = new GrantedLeases(nanoClock.getAsLong());
    this.lastRoundNanos = nanoClock.getAsLong();
  }

  // What the coordinator uses.

  @Override
  public @Nullable Lease held(int slot) {
    HeldLeases.Round round = held.round(slot);
    return round != null && isValid(round, nanoClock.getAsLong()) ? round.lease() : null;
  }

  private boolean isValid(HeldLeases.@Nullable Round round, long now) {
    return round != null
        && now - round.fromNanos() < Terms.HELD_NANOS
        && Math.abs(clock.machineOffsetNanos(now) - round.machineOffsetNanos()) < SUSPENDED_NANOS;
  }

  @Override
  public boolean areUsed(int slot) {
    return shouldHold.canBeGranted(state.replicas(slot));
  }

  @Override
  public boolean isComing(int slot) {
    long since = missingSinceNanos.get(slot);
    if (!shouldHold.contains(slot)
        || (since != 0 && nanoClock.getAsLong() - since > PATIENCE_NANOS)) {
      return false;
    }
    isAwaited = true;
    return true;
  }

  @Override
  public boolean isSettled(int slot) {
    return settled.get(slot);
  }

  @Override
  public long heldSince() {
    return heldSince;
  }

  @Override
  public void unsettle(int slot) {
    BitSet one = new BitSet(Slots.COUNT);
    one.set(slot);
    unsettle(one);
  }

  /** The slots that this node holds the lease of, without those that are settled. */
  synchronized BitSet unsettled() {
    BitSet open = (BitSet) wanted.clone();
    open.andNot(missing);
    open.andNot(settled);
    return open;
  }

  @Override
  public synchronized void writtenWithoutLease(int slot) {
    granted.writtenWithoutLease(slot, nanoClock.getAsLong());
  }

  /** How often slots were unsettled. */
  synchronized long gaps() {
    return gaps;
  }

  /**
   * This node's copies of some slots have every acknowledged write, as a comparison found.
   *
   * @param gapsBefore the {@link #gaps} when it began: it is void if a lease was lost meanwhile
   */
  synchronized void settle(BitSet slots, long gapsBefore) {
    if (gaps == gapsBefore) {
      BitSet more = (BitSet) slots.clone();
      more.and(wanted);
      more.or(settled);
      settled = more;
    }
  }

  @Override
  public @Nullable NodeId holder(int slot) {
    return granted.holder(slot, nanoClock.getAsLong());
  }

  @Override
  public boolean isSuperseded(int slot, NodeId writer, long number) {
    return granted.isSuperseded(slot, writer, number);
  }

  /** Requests and renews leases when it is time; called every few milliseconds. */
  public void tick() {
    long now = nanoClock.getAsLong();
    boolean isDue =
        now - lastRoundNanos
            >= (hasChanged || isAwaited ? Terms.SHORTEST_ROUND_NANOS : Terms.RENEWAL_NANOS);
    if (isDue) {
      lastRoundNanos = now;
      if (storeAnswers()) {
        isAwaited = false;
        round(now).forEach(Runnable::run);
      }
    }
  }

  /**
   * A node whose disk does not answer must lose its leases, so that another node gets them. So
   * leases are renewed only when the commit that the previous round began has succeeded.
   */
  private boolean storeAnswers() {
    if (isCommitting) {
      return false;
    }
    boolean hasAnswered = !hasFailed;
    hasFailed = false;
    isCommitting = true;
    try {
      Store.Commit commit =
          store.commit(
              failure -> {
                hasFailed = failure != null;
                isCommitting = false;
              });
      if (commit == Store.Commit.DONE) {
        isCommitting = false;
      }
      return hasAnswered;
    } catch (StoreException failed) {
      isCommitting = false; // the store has logged it; the next round tries again
      return false;
    }
  }

  /** Begins a round; returns what sends the requests. */
  private synchronized List<Runnable> round(long now) {
    if (hasChanged || rounds++ % ROUNDS_A_SECOND == 0) {
      hasChanged = false;
      BitSet before = wanted;
      wanted = shouldHold.all();
      before.andNot(wanted);
      stopUsing(before); // first, and then the next request returns them
      openRequests = Map.of();
    }
    BitSet slots = (BitSet) requested.clone();
    slots.andNot(wanted);
    if (!slots.isEmpty()) {
      slots.and(slotsBeingWritten.get());
    }
    slots.or(wanted);
    BitSet mine = grantToSelf(slots, now);
    if (!mine.equals(requested)) {
      openRequests = Map.of();
    }
    requested = mine;
    HeldLeases.Round round =
        new HeldLeases.Round(
            new Lease(lastNumber, Terms.lastTime(lastNumber), gaps),
            now,
            clock.machineOffsetNanos(now));
    BitSet usable = (BitSet) mine.clone();
    usable.and(wanted);
    held.granted(state.self(), round, usable, state::replicas);
    noteMissing(now);
    return requestsTo(mine, round);
  }

  private void stopUsing(BitSet slots) {
    if (!slots.isEmpty()) {
      held.drop(slots);
      unsettle(slots);
    }
  }

  private void noteGap() {
    gaps++;
    heldSince = local.nextHybridTime();
  }

  private synchronized void unsettle(BitSet slots) {
    if (!slots.isEmpty()) {
      noteGap();
    }
    if (settled.intersects(slots)) {
      BitSet rest = (BitSet) settled.clone();
      rest.andNot(slots);
      settled = rest;
    }
  }

  /** This node's own vote; the others are asked only for slots that it gives to itself. */
  private BitSet grantToSelf(BitSet slots, long now) {
    while (true) {
      long before = lastNumber;
      lastNumber = local.nextHybridTime();
      GrantedLeases.Answer answer =
          granted.request(
              state.self(),
              new GrantedLeases.Request(incarnation.getAsLong(), lastNumber, before, slots),
              now,
              switching());
      if (answer.after() == 0) {
        return answer.slots();
      }
      local.observe(answer.after()); // so that the next number is higher
    }
  }

  private @Nullable IntPredicate switching() {
    return state.isSwitching() ? state::isSwitching : null;
  }

  /** Records which leases are missing, and since when. */
  private void noteMissing(long now) {
    BitSet before = missing;
    missing = held.missing(wanted, round -> isValid(round, now));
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

  private List<Runnable> requestsTo(BitSet slots, HeldLeases.Round round) {
    if (openRequests.isEmpty()) {
      openRequests = bySlotsOfNodes(slots);
    }
    List<Runnable> sending = new ArrayList<>();
    openRequests.forEach(
        (node, runs) -> {
          Heard last = heard.get(node);
          long number = last == null ? 0 : last.number();
          sending.add(() -> request(node, runs, round, number));
        });
    return sending;
  }

  /** For each replica the slots that it has. */
  private Map<NodeId, byte[]> bySlotsOfNodes(BitSet slots) {
    Map<NodeId, BitSet> byNode = new HashMap<>();
    asked.forEach(node -> byNode.put(node, new BitSet())); // returns what it had granted
    int end = 0;
    for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(end)) {
      end = SlotRuns.endOfSameReplicas(first, slots.nextClearBit(first), state::replicas);
      for (NodeId node : state.replicas(first)) {
        if (!node.equals(state.self())) {
          byNode.computeIfAbsent(node, id -> new BitSet(Slots.COUNT)).set(first, end);
        }
      }
    }
    asked.clear();
    Map<NodeId, byte[]> encoded = new HashMap<>();
    byNode.forEach(
        (node, subset) -> {
          encoded.put(node, SlotRuns.encode(subset));
          if (!subset.isEmpty()) {
            asked.add(node);
          }
        });
    return encoded;
  }

  private void request(NodeId node, byte[] runs, HeldLeases.Round round, long answered) {
    long number = round.lease().number();
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.GOSSIP, // as heartbeats: clients' requests must not delay it
        requests.deadlineIn(Terms.HELD_MILLIS),
        id -> new Message.LeaseRequest(id, incarnation.getAsLong(), number, answered, runs),
        new Requests.Outcome() {
          @Override
          public void replied(Message.Reply reply) {
            if (reply instanceof Message.LeaseReply granting) {
              answered(node, round, granting);
            }
          }

          @Override
          public void failed(Requests.Failure failure) {
            // the next round asks again
          }
        });
  }

  private void answered(NodeId node, HeldLeases.Round round, Message.LeaseReply reply) {
    BitSet slots = SlotRuns.decode(reply.slots());
    synchronized (this) {
      slots.and(wanted);
      Heard last = heard.get(node);
      if (last == null || last.changed() != reply.changed()) {
        noteGap();
        settled = new BitSet(); // before this answer renews leases that have run out
      }
      if (missing.intersects(slots)) {
        heldSince = local.nextHybridTime(); // before this answer may complete a majority
      }
      held.granted(node, round, slots, state::replicas);
      long number = round.lease().number();
      heard.put(
          node,
          new Heard(last == null ? number : Math.max(number, last.number()), reply.changed()));
    }
    if (reply.after() != 0) {
      local.observe(reply.after());
      isAwaited = true;
    }
  }

  /** Answers the request of another node. */
  public void answer(NodeId from, Message.LeaseRequest request, ReplyTo replyTo) {
    BitSet slots = SlotRuns.decode(request.slots());
    local.observe(request.number());
    GrantedLeases.Answer answer;
    synchronized (this) {
      answer =
          granted.request(
              from,
              new GrantedLeases.Request(
                  request.incarnation(), request.number(), request.heard(), slots),
              nanoClock.getAsLong(),
              switching());
    }
    byte[] runs = answer.slots().equals(slots) ? request.slots() : SlotRuns.encode(answer.slots());
    replyTo.send(new Message.LeaseReply(request.id(), answer.after(), answer.changed(), runs));
  }

  // Changes of the cluster.

  /** The ring or its plan has changed: leases of slots with other replicas end at once. */
  public synchronized void ringChanged(IntPredicate hasOtherReplicas) {
    BitSet ended = new BitSet(Slots.COUNT);
    for (int slot = wanted.nextSetBit(0); slot >= 0; slot = wanted.nextSetBit(slot + 1)) {
      if (shouldHold.isMoving(slot) || hasOtherReplicas.test(slot)) {
        ended.set(slot);
      }
    }
    wanted.andNot(ended); // an answer that is under way must not bring them back
    stopUsing(ended);
    hasChanged = true;
  }

  /** The members have changed: this node may have to take over slots, or to return them. */
  public void membersChanged() {
    hasChanged = true;
  }

  /** Returns all leases, before a planned stop. */
  public void stop() {
    shouldHold.stop();
    hasChanged = true;
    round(nanoClock.getAsLong()).forEach(Runnable::run);
  }

  /** The number of slots that this node holds the lease of. */
  public synchronized int count() {
    return wanted.cardinality() - missing.cardinality();
  }
}
