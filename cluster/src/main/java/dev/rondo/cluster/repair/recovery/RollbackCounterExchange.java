package dev.rondo.cluster.repair.recovery;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.RecoveryMessages;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's rollback counters to the live members, and keeps their latest answers. A
 * counter is raised after the first answer of a run, and regularly from then on. Thread-safe.
 */
final class RollbackCounterExchange {
  /** A copy of a running node's disk is exposed once the node has run on for this time. */
  private static final long RAISE_MILLIS = 10_000;

  private static final long TIMEOUT_MILLIS = 2000;

  /** Guarded by the lock of the exchange. */
  private static final class Peer {
    /** Null until the member has answered, since it was last unreachable. */
    RecoveryMessages.@Nullable RollbackCounterReply answer;

    boolean isAsked;
    long raiseMillis = Long.MIN_VALUE;
  }

  private final ClusterState state;
  private final Requests requests;
  private final Timers timers;
  private final RollbackCounters counters;
  private final BiConsumer<NodeId, RecoveryMessages.RollbackCounterReply> judge;
  private final Runnable whenAnswered;
  private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();

  /**
   * @param judge receives each answer before it has any effect here
   */
  RollbackCounterExchange(
      ClusterState state,
      Requests requests,
      Timers timers,
      RollbackCounters counters,
      BiConsumer<NodeId, RecoveryMessages.RollbackCounterReply> judge,
      Runnable whenAnswered) {
    this.state = state;
    this.requests = requests;
    this.timers = timers;
    this.counters = counters;
    this.judge = judge;
    this.whenAnswered = whenAnswered;
  }

  /**
   * Sends the counters that are due.
   *
   * @param live the other members that are live
   * @param needsAll whether to ask also those whose answers are known
   */
  void ask(List<NodeId> live, boolean needsAll) {
    peers.keySet().removeIf(member -> !state.isLive(member));
    for (NodeId member : live) {
      Peer peer = peers.computeIfAbsent(member, _ -> new Peer());
      if (tryBegin(member, peer, needsAll)) {
        requests.send(
            member,
            state.addressOf(member),
            ConnectionClass.GOSSIP,
            timers.deadlineIn(TIMEOUT_MILLIS),
            id -> new RecoveryMessages.RollbackCounter(id, counters.toSend(member)),
            new ReplyCallback<>(
                RecoveryMessages.RollbackCounterReply.class,
                reply -> answered(member, peer, reply),
                () -> failed(peer)));
      }
    }
  }

  private synchronized boolean tryBegin(NodeId member, Peer peer, boolean isNeeded) {
    RecoveryMessages.RollbackCounterReply last = peer.answer;
    boolean isDue =
        isNeeded
            || last == null
            || last.counter() < counters.toSend(member)
            || timers.monotonicMillis() >= peer.raiseMillis;
    boolean begins = isDue && !peer.isAsked;
    peer.isAsked |= begins;
    return begins;
  }

  private void answered(NodeId member, Peer peer, RecoveryMessages.RollbackCounterReply reply) {
    judge.accept(member, reply);
    synchronized (this) {
      long now = timers.monotonicMillis();
      if (now >= peer.raiseMillis || counters.isUnknown(member, reply.counter())) {
        counters.raise(member, reply.counter());
        peer.raiseMillis = now + RAISE_MILLIS;
      }
      peer.answer = reply;
      peer.isAsked = false;
    }
    whenAnswered.run();
  }

  private synchronized void failed(Peer peer) {
    peer.isAsked = false;
  }

  /** Whether a member is live and has answered. */
  boolean hasAnswered(NodeId member) {
    return state.isLive(member) && answerOf(member) != null;
  }

  synchronized RecoveryMessages.@Nullable RollbackCounterReply answerOf(NodeId member) {
    Peer peer = peers.get(member);
    return peer == null ? null : peer.answer;
  }
}
