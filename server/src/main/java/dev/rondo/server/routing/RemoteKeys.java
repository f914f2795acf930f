package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.server.blocking.AwaitedKeys;
import dev.rondo.server.blocking.Place;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Waits for keys that this node has no copy of, while its clients wait for them: repeatedly asks
 * the nearest replica, which answers when the key holds something. Thread-safe.
 */
public final class RemoteKeys {
  /** The most open questions; clients of further keys only check regularly. */
  static final int MAX_QUESTIONS = 128;

  private static final int MAX_AWAIT_MILLIS = 1000;

  /** The pause after a question that failed. */
  private static final long PAUSE_MILLIS = 200;

  /** The pause after a question that let a client try, which may take the element meanwhile. */
  private static final long SHORT_PAUSE_MILLIS = 5;

  private final ClusterState state;
  private final Forwarder forwarder;
  private final Scheduler scheduler;
  private final int awaitMillis;
  private final Predicate<Place> isAwaited;
  private final Consumer<Place> wake;
  private final Map<Place, Long> answers = new HashMap<>();

  /**
   * @param isAwaited whether a client waits for a place
   * @param wake lets a client try
   */
  public RemoteKeys(
      ClusterState state,
      Forwarder forwarder,
      Scheduler scheduler,
      RoutingSettings settings,
      Predicate<Place> isAwaited,
      Consumer<Place> wake) {
    this.state = state;
    this.forwarder = forwarder;
    this.scheduler = scheduler;
    this.awaitMillis = (int) Math.min(MAX_AWAIT_MILLIS, settings.requestTimeoutMillis() / 2);
    this.isAwaited = isAwaited;
    this.wake = wake;
  }

  /** To be called when a client has begun to wait for a place. */
  public void awaited(Place place) {
    if (state.replicas(place.key().slot()).contains(state.self())) {
      return;
    }
    synchronized (this) {
      if (answers.size() >= MAX_QUESTIONS
          || answers.putIfAbsent(place, AwaitedKeys.NOTHING) != null) {
        return;
      }
    }
    ask(place);
  }

  private void ask(Place place) {
    long seen;
    synchronized (this) {
      if (!isAwaited.test(place)) {
        answers.remove(place);
        return;
      }
      seen = answers.getOrDefault(place, AwaitedKeys.NOTHING);
    }
    NodeId node = state.nearest(place.key().slot(), Level.Named.ONE);
    if (node == null || node.equals(state.self())) {
      askAfter(PAUSE_MILLIS, place);
      return;
    }
    forwarder.forward(
        node,
        ForwardCodec.encode(new ForwardRequest.Await(place, seen, awaitMillis)),
        new Completion<>() {
          @Override
          public void success(byte[] reply) {
            answered(place, reply);
          }

          @Override
          public void failure(Throwable cause) {
            askAfter(PAUSE_MILLIS, place);
          }
        });
  }

  private void answered(Place place, byte[] reply) {
    long something;
    try {
      something = ForwardReplyCodec.decodeNumber(reply);
    } catch (MalformedForwardException e) {
      askAfter(PAUSE_MILLIS, place);
      return;
    }
    if (something == AwaitedKeys.NOTHING) {
      ask(place);
    } else {
      if (place.type() == DataType.STREAM) {
        synchronized (this) {
          answers.replace(place, something);
        }
      }
      wake.accept(place);
      askAfter(SHORT_PAUSE_MILLIS, place);
    }
  }

  private void askAfter(long millis, Place place) {
    Scheduler.Timer unused = scheduler.schedule(millis, () -> ask(place));
  }
}
