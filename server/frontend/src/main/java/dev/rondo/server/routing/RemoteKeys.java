package dev.rondo.server.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.keyspace.blocking.AwaitedKeys;
import dev.rondo.server.keyspace.blocking.WaitTarget;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.storage.entry.DataType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Waits for keys that this node has no copy of, while its clients wait for them: repeatedly asks
 * the nearest replica, which answers when the key has data. Thread-safe.
 */
public final class RemoteKeys {
  /** The maximum number of pending long polls. Clients of further keys rely on periodic checks. */
  static final int MAX_QUESTIONS = 128;

  private static final int MAX_AWAIT_MILLIS = 1000;

  /** The pause after a failed poll. */
  private static final long PAUSE_MILLIS = 200;

  /** The pause after a poll woke a client, which gives the client time to take the element. */
  private static final long SHORT_PAUSE_MILLIS = 5;

  private final ClusterState state;
  private final Peers peers;
  private final int awaitMillis;
  private final Predicate<WaitTarget> isAwaited;
  private final Consumer<WaitTarget> wake;

  @GuardedBy("this")
  private final Map<WaitTarget, Long> answers = new HashMap<>();

  /**
   * @param isAwaited whether a client waits for a target
   * @param wake makes a blocked client retry its command
   */
  public RemoteKeys(Peers peers, Predicate<WaitTarget> isAwaited, Consumer<WaitTarget> wake) {
    this.state = peers.state();
    this.peers = peers;
    this.awaitMillis =
        (int) Math.min(MAX_AWAIT_MILLIS, peers.settings().requestTimeoutMillis() / 2);
    this.isAwaited = isAwaited;
    this.wake = wake;
  }

  /** To be called when a client has begun to wait for a target. */
  public void awaited(WaitTarget waitTarget) {
    if (state.replicas(waitTarget.key().slot()).contains(state.self())) {
      return;
    }
    synchronized (this) {
      if (answers.size() >= MAX_QUESTIONS
          || answers.putIfAbsent(waitTarget, AwaitedKeys.NOTHING) != null) {
        return;
      }
    }
    ask(waitTarget);
  }

  private void ask(WaitTarget waitTarget) {
    long seen;
    synchronized (this) {
      if (!isAwaited.test(waitTarget)) {
        answers.remove(waitTarget);
        return;
      }
      seen = answers.getOrDefault(waitTarget, AwaitedKeys.NOTHING);
    }
    NodeId node = state.nearest(waitTarget.key().slot(), Level.Named.ONE);
    if (node == null || node.equals(state.self())) {
      askAfter(PAUSE_MILLIS, waitTarget);
      return;
    }
    peers.ask(
        node,
        new ForwardRequest.Await(waitTarget, seen, awaitMillis),
        ForwardReplyCodec::decodeNumber,
        Completions.of(
            something -> answered(waitTarget, something), _ -> askAfter(PAUSE_MILLIS, waitTarget)));
  }

  private void answered(WaitTarget waitTarget, long something) {
    if (something == AwaitedKeys.NOTHING) {
      ask(waitTarget);
    } else {
      if (waitTarget.type() == DataType.STREAM) {
        synchronized (this) {
          answers.replace(waitTarget, something);
        }
      }
      wake.accept(waitTarget);
      askAfter(SHORT_PAUSE_MILLIS, waitTarget);
    }
  }

  private void askAfter(long millis, WaitTarget waitTarget) {
    peers.after(millis, () -> ask(waitTarget));
  }
}
