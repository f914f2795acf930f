package dev.rondo.cluster.data.flush;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.FlushMessages.AskFlushState;
import dev.rondo.cluster.network.transport.FlushMessages.FlushState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members for their flush times while this node is in doubt, and remembers which of
 * them agree with it. Thread-safe.
 */
final class FlushInquiry {
  private static final long PERIOD_MILLIS = 200;
  private static final long TIMEOUT_MILLIS = 500;

  /** An older answer does not count, because this node may have been paused or cut off since. */
  private static final long VALID_NANOS = 1_000_000_000;

  /** A member had the same flush times as this node, as far as either may lack some. */
  private record Agreement(long askedNanos, boolean isHolding) {}

  /** Compares the state of another member with this node's. */
  interface Comparison {
    boolean agreesWith(FlushState other);
  }

  private final FlushPeers peers;
  private final Comparison comparison;
  private final Map<NodeId, Agreement> agreements = new ConcurrentHashMap<>();
  private final Set<NodeId> asked = ConcurrentHashMap.newKeySet();

  /** Answers to earlier questions are void. */
  private volatile long sinceNanos;

  private volatile long nextNanos;

  FlushInquiry(FlushPeers peers, Comparison comparison) {
    this.peers = peers;
    this.comparison = comparison;
  }

  /** Forgets all answers, and begins to ask after a delay. */
  void restart(long delayMillis) {
    sinceNanos = peers.timers().deadlineIn(delayMillis);
    nextNanos = sinceNanos;
  }

  /** Asks again when it is time. Called by one thread. */
  void tick() {
    long now = peers.timers().nowNanos();
    if (now - nextNanos < 0) {
      return;
    }
    nextNanos = peers.timers().deadlineIn(PERIOD_MILLIS);
    List<NodeId> others = peers.others();
    agreements.keySet().retainAll(others);
    for (NodeId node : peers.state().live(others)) {
      if (asked.add(node)) {
        peers.ask(
            node,
            TIMEOUT_MILLIS,
            AskFlushState::new,
            Completions.of(other -> answered(node, now, other), _ -> asked.remove(node)));
      }
    }
  }

  private void answered(NodeId node, long askedNanos, FlushState other) {
    if (comparison.agreesWith(other)) {
      agreements.put(node, new Agreement(askedNanos, other.isHolding()));
    } else {
      agreements.remove(node);
    }
    asked.remove(node);
  }

  private @Nullable Agreement agreementOf(NodeId node) {
    Agreement last = agreements.get(node);
    return last != null
            && last.askedNanos() - sinceNanos >= 0
            && peers.timers().nowNanos() - last.askedNanos() < VALID_NANOS
        ? last
        : null;
  }

  /** Whether a majority of some replicas has this node's flush times. */
  boolean isConfirmedBy(List<NodeId> replicas) {
    NodeId self = peers.state().self();
    long agreeing =
        replicas.stream().filter(node -> node.equals(self) || agreementOf(node) != null).count();
    return 2 * agreeing > replicas.size();
  }

  /** Whether all members have this node's flush times, and none can still apply another flush. */
  boolean isFinal() {
    return peers.others().stream()
        .map(this::agreementOf)
        .allMatch(agreement -> agreement != null && !agreement.isHolding());
  }
}
