package dev.rondo.cluster.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases that this node, as a replica, has granted. It grants a slot to one node at a time. A
 * grant ends in one of three ways:
 *
 * <ul>
 *   <li>it is not renewed for {@link Terms#GRANTED_MILLIS},
 *   <li>the holder returns it: its next request does not name the slot any more,
 *   <li>the holder has started again, and its new run sends a request.
 * </ul>
 *
 * A refused connection or a suspicion ends nothing, because the holder may still serve clients.
 *
 * <p>For this time after its start, a node grants nothing: it does not remember what its former run
 * granted. The last holder of a slot is remembered after the end of its lease, so that its late
 * writes can be recognized.
 *
 * <p>One thread at a time changes this object; {@link #holder} and {@link #isSuperseded} may be
 * called on any thread.
 */
final class GrantedLeases {
  /**
   * The request of a node.
   *
   * @param incarnation of the node
   * @param number of this request; a hybrid time
   * @param heard the number of the latest request that this replica answered, as far as the sender
   *     knows; 0 for none
   * @param slots all slots of this replica whose leases the sender has or wants
   */
  record Request(long incarnation, long number, long heard, BitSet slots) {}

  /**
   * The answer to a request.
   *
   * @param slots the granted ones
   * @param after if a returned lease was refused because the request's number was too low: the next
   *     one has to be higher than this; otherwise 0
   * @param changed another value than in the previous answer if another node may have written to a
   *     slot of the sender since
   */
  record Answer(BitSet slots, long after, long changed) {
    private static Answer refusal(Requester requester) {
      return new Answer(new BitSet(), 0, requester.changed);
    }
  }

  /** What one node holds, or held last, of a slot. */
  private static final class Grant {
    final NodeId node;
    volatile long number;
    volatile long lastTime;
    volatile long untilNanos;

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

    /** Of the first request that this run has received from it. */
    final long firstNumber;

    /** Of the latest request of this run. */
    long lastNumber;

    /** Renewed for all slots at once. */
    final Grant grant;

    /** The slots that it was the last to hold. */
    final BitSet slots = new BitSet(Slots.COUNT);

    /** Those of them that its present grant includes. */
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

    /** A node also raises its incarnation to refute a suspicion. Then it remembers the answers. */
    boolean hasRestarted(Request request) {
      return request.incarnation() > incarnation
          && (request.heard() < firstNumber || request.heard() > lastNumber);
    }
  }

  private final long silentUntilNanos;
  private final Map<NodeId, Requester> requesters = new ConcurrentHashMap<>();

  /** The present or last holder of each slot. */
  private final AtomicReferenceArray<@Nullable Grant> bySlot =
      new AtomicReferenceArray<>(Slots.COUNT);

  /** For each slot, the number of the request with which its holder took it from another node. */
  private final AtomicLongArray takenAt = new AtomicLongArray(Slots.COUNT);

  /** The highest of these, which saves most writes the look-up. */
  private volatile long lastTakenAt;

  GrantedLeases(long startedNanos) {
    this.silentUntilNanos = startedNanos + Terms.GRANTED_NANOS;
  }

  /**
   * Answers a request.
   *
   * @param isSwitching the slots of which this node may not grant leases now; null for none
   */
  Answer request(NodeId from, Request request, long nowNanos, @Nullable IntPredicate isSwitching) {
    Requester requester = requesters.get(from);
    if (requester == null || requester.hasRestarted(request)) {
      if (requester != null) {
        requester.grant.untilNanos = nowNanos; // its former run has ended
      }
      requester = new Requester(from, request.incarnation(), request.number(), nowNanos);
      requesters.put(from, requester);
    } else if (request.incarnation() < requester.incarnation) {
      return Answer.refusal(requester);
    } else if (request.number() <= requester.grant.number) {
      // overtaken by a later request on another connection: what that one got covers this one
      return new Answer(stillGranted(requester, request.slots()), 0, requester.changed);
    }
    if (request.incarnation() > requester.incarnation) {
      requester.incarnation = request.incarnation();
      requester.changed++; // it was suspected, so it may have missed writes
    }
    requester.lastNumber = Math.max(requester.lastNumber, request.number());
    takeBack(requester, request, nowNanos);
    if (!hearsAnswers(requester, request.heard(), nowNanos) || silentUntilNanos - nowNanos > 0) {
      return Answer.refusal(requester);
    }
    if (isSwitching == null && request.slots().equals(requester.renewed)) {
      renew(requester.grant, request.number(), nowNanos); // the usual case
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
        // a lease that was not returned: the sender's clock has to pass its last time by itself, or
        // each change of the holder would set hybrid time ahead of the clocks a little more
        after = last.isReturned() ? Math.max(after, last.lastTime) : after;
      } else {
        granted.set(slot);
        if (isOther) {
          forget(last.node, slot);
          lastTakenAt = Math.max(lastTakenAt, request.number());
          takenAt.set(slot, request.number());
        }
      }
    }
    grant(requester, request.number(), granted, nowNanos);
    return new Answer(granted, after, requester.changed);
  }

  private BitSet stillGranted(Requester requester, BitSet slots) {
    BitSet granted = (BitSet) slots.clone();
    granted.and(requester.renewed);
    return granted;
  }

  private void forget(NodeId lastHolder, int slot) {
    Requester former = requesters.get(lastHolder);
    if (former != null) {
      former.slots.clear(slot);
      former.renewed.clear(slot);
      former.changed++;
    }
  }

  private void grant(Requester requester, long number, BitSet granted, long nowNanos) {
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
    renew(present, number, nowNanos); // first: others read it as soon as a slot refers to it
    for (int slot = next(added, 0); slot >= 0; slot = next(added, slot + 1)) {
      bySlot.set(slot, present);
    }
    requester.slots.or(granted);
    requester.renewed = (BitSet) granted.clone();
  }

  private static void renew(Grant grant, long number, long nowNanos) {
    grant.number = number;
    grant.lastTime = Terms.lastTime(number);
    grant.untilNanos = nowNanos + Terms.GRANTED_NANOS;
  }

  /** Ends the leases that a request does not name any more. */
  private void takeBack(Requester requester, Request request, long nowNanos) {
    // the holder had no open write when it sent this request, so it gave no later time to any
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
   * Whether the answers reach a node that holds leases. If its requests arrive, but no answer
   * reaches it, it has no valid lease, and would keep others from getting one.
   */
  private static boolean hearsAnswers(Requester requester, long heard, long nowNanos) {
    if (heard > requester.heard) {
      requester.heard = heard;
      requester.heardNanos = nowNanos;
    }
    return nowNanos - requester.heardNanos <= Terms.GRANTED_NANOS;
  }

  /** A client's write of a slot was carried out without a lease. */
  void writtenWithoutLease(int slot, long nowNanos) {
    Grant last = bySlot.get(slot);
    Requester former = last == null || last.isActive(nowNanos) ? null : requesters.get(last.node);
    if (former != null) {
      former.changed++; // if it gets the lease again, its copy may be old
    }
  }

  /** A reader has got a version of a key, which the last holder may not have unless it made it. */
  void shown(int slot, Predicate<NodeId> isAuthor, long nowNanos) {
    Grant last = bySlot.get(slot);
    if (last != null && !last.isReturned() && !isAuthor.test(last.node)) {
      writtenWithoutLease(slot, nowNanos);
    }
  }

  /** Reads the slot's entry, for prefetching. */
  int touch(int slot) {
    return bySlot.getPlain(slot) == null ? 0 : 1;
  }

  /** The node whose lease of a slot has not ended; null when there is none. */
  @Nullable NodeId holder(int slot, long nowNanos) {
    Grant grant = bySlot.get(slot);
    return grant != null && grant.isActive(nowNanos) ? grant.node : null;
  }

  /**
   * Whether another node may have got the lease of a slot after the writer had it. That includes
   * what this node's former run granted. A writer that held the lease all the time sends its write
   * again, with a later number.
   */
  boolean isSuperseded(int slot, NodeId writer, long number, LongSupplier nanoClock) {
    Grant grant = bySlot.get(slot);
    if (grant != null
        && (grant.node.equals(writer)
            ? lastTakenAt > number && takenAt.get(slot) > number
            : grant.number > number)) {
      return true;
    }
    Requester requester = requesters.get(writer);
    return requester == null
        ? silentUntilNanos - nanoClock.getAsLong() > 0
        : requester.firstNumber > number;
  }
}
