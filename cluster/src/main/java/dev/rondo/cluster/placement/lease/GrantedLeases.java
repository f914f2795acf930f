package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases that this node, as a replica, has granted. It grants a slot to one node at a time. A
 * grant ends in one of three ways:
 *
 * <ul>
 *   <li>it is not renewed for {@link LeaseTimes#GRANTED_MILLIS},
 *   <li>the leaseholder returns it: its next request does not name the slot any more,
 *   <li>the leaseholder has started again, and its new run sends a request.
 * </ul>
 *
 * A refused connection or a suspicion ends nothing, because the leaseholder may still serve
 * clients.
 *
 * <p>For {@link LeaseTimes#GRANTED_MILLIS} after its start, a node grants nothing: it does not
 * remember what its former run granted. For the same reason it grants nothing to a node, and
 * confirms none of its writes, before that node shows that it has heard from this run. The last
 * leaseholder of a slot is remembered after the end of its lease, so that its late writes can be
 * recognized.
 *
 * <p>One thread at a time changes this object; {@link #leaseholder}, {@link #promisedTerm} and
 * {@link #isSuperseded} may be called on any thread.
 */
final class GrantedLeases {
  /**
   * A node's request for leases.
   *
   * @param incarnation the incarnation of the sender
   * @param number the number of this request; a hybrid time
   * @param heard the number of the latest request that this replica answered, as far as the sender
   *     knows; 0 for none
   * @param slots all slots of this replica whose leases the sender has or wants
   * @param terms the terms of the slots that the sender holds
   */
  record Request(long incarnation, long number, long heard, BitSet slots, Terms terms) {}

  /**
   * The answer to a request.
   *
   * @param slots the granted slots
   * @param after the number that the next request must exceed, if a free slot was refused because
   *     this request's number was too low; otherwise 0
   * @param changed a value that differs from that in the previous answer if another node may have
   *     written to one of the sender's slots since then
   */
  record Answer(BitSet slots, long after, long changed) {
    private static Answer refusal(Requester requester) {
      return new Answer(new BitSet(), 0, requester.changed);
    }
  }

  /** A lease that a node holds, or was the last to hold. */
  private static final class Grant {
    final NodeId node;
    volatile long number;
    volatile long lastTime;
    volatile long untilNanos;
    volatile Terms terms = Terms.NONE;

    Grant(NodeId node, long number, long lastTime, long untilNanos) {
      this.node = node;
      this.number = number;
      this.lastTime = lastTime;
      this.untilNanos = untilNanos;
    }

    boolean isReturned() {
      return number == lastTime;
    }

    boolean isActive(long nowNanos) {
      return untilNanos - nowNanos > 0;
    }
  }

  /** A node that requests leases. */
  private static final class Requester {
    long incarnation;

    /** The number of the first request that this run has received from the node. */
    final long firstNumber;

    /**
     * The lowest lease number under which the node's writes are confirmed. A lower one may predate
     * what a former run of either node has granted.
     */
    volatile long validFrom = Long.MAX_VALUE;

    /** The number of the latest request that this run has received from the node. */
    long lastNumber;

    /** The node's current grant, which is renewed for all its slots at once. */
    final Grant grant;

    /** The slots that the node was the last to hold. */
    final BitSet slots = new BitSet(Slots.COUNT);

    /** The subset of {@link #slots} that the current grant includes. */
    BitSet renewed = new BitSet();

    long heard;
    long heardNanos;

    /** See {@link Answer#changed}. */
    long changed;

    Requester(NodeId node, long incarnation, long firstNumber, long nowNanos) {
      this.incarnation = incarnation;
      this.firstNumber = firstNumber;
      this.changed = firstNumber;
      this.grant = new Grant(node, 0, 0, nowNanos);
      this.heardNanos = nowNanos;
    }

    /**
     * Whether a request comes from a new run of the node. A higher incarnation alone does not show
     * that: a node also raises it to refute a suspicion, but then still remembers the answers.
     */
    boolean hasRestarted(Request request) {
      return request.incarnation() > incarnation && !hasHeardThisRun(request);
    }

    boolean hasHeardThisRun(Request request) {
      return firstNumber <= request.heard() && request.heard() <= lastNumber;
    }
  }

  private final long silentUntilNanos;
  private final Map<NodeId, Requester> requesters = new ConcurrentHashMap<>();

  /** The present or last leaseholder of each slot. */
  private final AtomicReferenceArray<@Nullable Grant> bySlot =
      new AtomicReferenceArray<>(Slots.COUNT);

  /**
   * For each slot, the number of the request with which its leaseholder took it from another node.
   */
  private final AtomicLongArray takenAt = new AtomicLongArray(Slots.COUNT);

  /** The maximum of {@link #takenAt}, which saves most writes the lookup. */
  private volatile long lastTakenAt;

  GrantedLeases(long startedNanos) {
    this.silentUntilNanos = startedNanos + LeaseTimes.GRANTED_NANOS;
  }

  /**
   * Answers a request.
   *
   * @param isSwitching tests for the slots whose leases this node may not grant now; null for none
   */
  Answer request(NodeId from, Request request, long nowNanos, @Nullable IntPredicate isSwitching) {
    Requester requester = requesters.get(from);
    if (requester == null || requester.hasRestarted(request)) {
      Requester former = requester;
      requester = new Requester(from, request.incarnation(), request.number(), nowNanos);
      if (former != null) {
        former.grant.untilNanos = nowNanos; // the requester's former run has ended
        requester.validFrom = request.number();
      }
      requesters.put(from, requester);
    } else if (request.incarnation() < requester.incarnation) {
      return Answer.refusal(requester);
    } else if (request.number() <= requester.grant.number) {
      // a later request on another connection has overtaken this one, so answer with what that
      // request was granted
      return new Answer(stillGranted(requester, request.slots()), 0, requester.changed);
    }
    if (request.incarnation() > requester.incarnation) {
      requester.incarnation = request.incarnation();
      requester.changed++; // the requester was suspected, so it may have missed writes
    }
    if (requester.hasHeardThisRun(request)) {
      requester.validFrom = Math.min(requester.validFrom, request.number());
    }
    requester.lastNumber = Math.max(requester.lastNumber, request.number());
    takeBack(requester, request, nowNanos);
    if (!hearsAnswers(requester, request.heard(), nowNanos)
        || isSilent(nowNanos)
        || request.number() < requester.validFrom) {
      return Answer.refusal(requester);
    }
    if (isSwitching == null && request.slots().equals(requester.renewed)) {
      renew(requester.grant, request, nowNanos); // the usual case
      return new Answer(request.slots(), 0, requester.changed);
    }
    BitSet granted = isSwitching == null ? (BitSet) requester.renewed.clone() : new BitSet();
    long after = 0;
    BitSet wanted = (BitSet) request.slots().clone();
    wanted.andNot(granted);
    for (int slot = next(wanted, 0); slot >= 0; slot = next(wanted, slot + 1)) {
      Grant last = bySlot.get(slot);
      boolean isOther = last != null && !last.node.equals(from);
      if ((isSwitching != null && isSwitching.test(slot)) || (isOther && last.isActive(nowNanos))) {
        continue;
      }
      if (isOther && request.number() <= last.lastTime) {
        // After a lease has expired, the sender's clock gets a moment to pass the lease's last
        // time. Otherwise each failover would move hybrid time ahead of the wall clocks.
        boolean isOverdue = nowNanos - last.untilNanos > LeaseTimes.CLOCK_SLACK_NANOS;
        after = last.isReturned() || isOverdue ? Math.max(after, last.lastTime) : after;
      } else {
        granted.set(slot);
        if (isOther) {
          forget(last.node, slot);
          requester.changed++;
          lastTakenAt = Math.max(lastTakenAt, request.number());
          takenAt.set(slot, request.number());
        }
      }
    }
    grant(requester, request, granted, nowNanos);
    return new Answer(granted, after, requester.changed);
  }

  /** Whether this node has started so recently that it grants nothing. */
  boolean isSilent(long nowNanos) {
    return silentUntilNanos - nowNanos > 0;
  }

  private BitSet stillGranted(Requester requester, BitSet slots) {
    BitSet granted = (BitSet) slots.clone();
    granted.and(requester.renewed);
    return granted;
  }

  private void forget(NodeId lastLeaseholder, int slot) {
    Requester former = requesters.get(lastLeaseholder);
    if (former != null) {
      former.slots.clear(slot);
      former.renewed.clear(slot);
    }
  }

  private void grant(Requester requester, Request request, BitSet granted, long nowNanos) {
    Grant present = requester.grant;
    Grant notRenewed =
        new Grant(present.node, present.number, present.lastTime, present.untilNanos);
    BitSet refused = (BitSet) requester.renewed.clone();
    refused.andNot(granted);
    for (int slot = next(refused, 0); slot >= 0; slot = next(refused, slot + 1)) {
      bySlot.set(slot, notRenewed);
    }
    BitSet added = (BitSet) granted.clone();
    added.andNot(requester.renewed);
    // renew first, because other threads read the grant as soon as a slot refers to it
    renew(present, request, nowNanos);
    for (int slot = next(added, 0); slot >= 0; slot = next(added, slot + 1)) {
      bySlot.set(slot, present);
    }
    requester.slots.or(granted);
    requester.renewed = (BitSet) granted.clone();
  }

  private static void renew(Grant grant, Request request, long nowNanos) {
    grant.number = request.number();
    grant.terms = request.terms();
    grant.lastTime = LeaseTimes.lastTime(request.number());
    grant.untilNanos = nowNanos + LeaseTimes.GRANTED_NANOS;
  }

  /** Ends the leases that a request does not name any more. */
  private void takeBack(Requester requester, Request request, long nowNanos) {
    // the leaseholder had no write in flight when it sent this request, so no write has a later
    // time
    Grant ended = new Grant(requester.grant.node, request.number(), request.number(), nowNanos);
    BitSet returned = (BitSet) requester.slots.clone();
    returned.andNot(request.slots());
    for (int slot = next(returned, 0); slot >= 0; slot = next(returned, slot + 1)) {
      bySlot.set(slot, ended);
    }
    requester.slots.andNot(returned);
    requester.renewed.andNot(returned);
  }

  private static int next(BitSet slots, int from) {
    return slots.nextSetBit(from);
  }

  /**
   * Whether this replica's answers reach a requester. A node whose requests arrive but that gets no
   * answers has no valid lease, and would keep other nodes from getting one.
   */
  private static boolean hearsAnswers(Requester requester, long heard, long nowNanos) {
    if (heard > requester.heard) {
      requester.heard = heard;
      requester.heardNanos = nowNanos;
    }
    return nowNanos - requester.heardNanos <= LeaseTimes.GRANTED_NANOS;
  }

  /** Records that a client's write of a slot was applied without a lease. */
  void writtenWithoutLease(int slot, long nowNanos) {
    Grant last = bySlot.get(slot);
    Requester former = last == null || last.isActive(nowNanos) ? null : requesters.get(last.node);
    if (former != null) {
      former.changed++; // if it gets the lease again, its copy may be old
    }
  }

  /** Reads the slot's entry, for prefetching. */
  int touch(int slot) {
    return bySlot.getPlain(slot) == null ? 0 : 1;
  }

  /** The node whose lease of a slot has not ended; null when there is none. */
  @Nullable NodeId leaseholder(int slot, long nowNanos) {
    Grant grant = bySlot.get(slot);
    return grant != null && grant.isActive(nowNanos) ? grant.node : null;
  }

  /** See {@link SlotLeases#promisedTerm}. A node that has yet to get the slot names no term. */
  long promisedTerm(int slot) {
    Grant grant = bySlot.get(slot);
    return grant == null ? SlotLeases.NO_TERM : Math.min(grant.terms.of(slot), grant.number);
  }

  /**
   * Whether another node may have got the lease of a slot after the writer had it. A writer that
   * has held the lease without interruption then sends its write again, with a later number.
   *
   * @param isReplica whether this node's former run may have granted the slot
   */
  boolean isSuperseded(int slot, NodeId writer, long number, BooleanSupplier isReplica) {
    Grant grant = bySlot.get(slot);
    if (grant != null
        && (grant.node.equals(writer)
            ? lastTakenAt > number && takenAt.get(slot) > number
            : grant.number > number)) {
      return true;
    }
    Requester requester = requesters.get(writer);
    return (requester == null || requester.validFrom > number) && isReplica.getAsBoolean();
  }

  /** See {@link SlotLeases#isPromised}. */
  boolean isPromised(int slot, NodeId writer, long number) {
    Grant grant = bySlot.get(slot);
    return grant != null
        && grant.node.equals(writer)
        && !isSuperseded(slot, writer, number, () -> true);
  }
}
