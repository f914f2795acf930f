package dev.rondo.server.routing.pubsub;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.Gap;
import dev.rondo.server.routing.peer.ForwardRequest.Message;
import dev.rondo.server.routing.peer.ForwardRequest.Messages;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.Subscriptions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the batches of other nodes' {@link MessageStream}s to this node's subscribers, each
 * message once. At a gap it closes the subscribers that have missed something, because that is how
 * a Redis client learns of a loss. A stream that breaks off counts as a gap, too, because its
 * sender may have crashed with messages that it had not sent. Thread-safe.
 */
final class MessageReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(MessageReceiver.class);

  /** Each start of another node begins a stream; the one that was idle longest is forgotten. */
  private static final int MAX_STREAMS = 4096;

  private static final long TICK_MILLIS = 250;

  /** Time is counted in ticks, so that this node does not blame others for its own pause. */
  private static final long SILENT_TICKS =
      (MessageStream.BRIDGE_MILLIS + 2 * MessageStream.REST_MILLIS) / TICK_MILLIS;

  private final Peers peers;
  private final Subscriptions subscriptions;
  private final InstantSource clock;

  @GuardedBy("this")
  private final LinkedHashMap<Long, Position> streams = new LinkedHashMap<>(16, 0.75f, true);

  /** What a stream may have lost if it breaks off now; each includes the earlier ones. */
  private enum Risk {
    /** A PUBLISH is answered only after its delivery, and a successor repeats {@code expired}. */
    NONE,
    /** Writes do not wait for their events. */
    EVENTS,
    /** The sender is in another region, or may have stopped waiting for this node. */
    ALL
  }

  /** The end of a stream's delivered messages. Its own lock keeps their order. */
  private static final class Position {
    /** The number of the first message of the last batch. */
    long first;

    /** How many clients have received the messages from there on, for a retry of that batch. */
    final List<Integer> counts = new ArrayList<>();

    /** Whether the last batch had messages, so that another one must follow. */
    boolean isOpen;

    Risk risk = Risk.NONE;
    long silentTicks;
    boolean hasTimer;
  }

  MessageReceiver(Peers peers, Subscriptions subscriptions, InstantSource clock) {
    this.peers = peers;
    this.subscriptions = subscriptions;
    this.clock = clock;
  }

  /** Returns how many clients have received each message. */
  List<Integer> receive(Messages batch) {
    Position position = positionOf(batch.stream());
    synchronized (position) {
      long next = position.first + position.counts.size();
      if (batch.first() < position.first) {
        return Collections.nCopies(batch.messages().size(), 0); // overtaken by its retry
      }
      if (batch.first() > next && batch.gap() != null) {
        Gap gap = batch.gap();
        Set<String> channels = Set.copyOf(gap.channels());
        close(gap.ageMillis(), name -> channels.isEmpty() || name.coversAny(channels));
      }
      expectMore(position, batch);
      position.counts.subList(0, (int) (Math.min(next, batch.first()) - position.first)).clear();
      position.first = batch.first();
      List<Message> messages = batch.messages();
      for (int i = position.counts.size(); i < messages.size(); i++) {
        position.counts.add(deliver(messages.get(i)));
      }
      return List.copyOf(position.counts.subList(0, messages.size()));
    }
  }

  private void expectMore(Position position, Messages batch) {
    position.isOpen = !batch.messages().isEmpty();
    position.silentTicks = 0;
    if (!position.isOpen) {
      position.risk = Risk.NONE;
      return;
    }
    if (!peers.state().isNear(batch.sender())) {
      position.risk = Risk.ALL;
    } else if (position.risk == Risk.NONE) {
      // a batch lowers no risk: it may have waited in the socket, with a backlog behind it
      position.risk =
          Lists.any(batch.messages(), MessageReceiver::isNotRepeated) ? Risk.EVENTS : Risk.NONE;
    }
    if (!position.hasTimer) {
      position.hasTimer = true;
      tickLater(position);
    }
  }

  private static boolean isNotRepeated(Message message) {
    return message instanceof Message.Event(KeyNotification event)
        && !event.event().equals(KeyEvent.EXPIRED.name());
  }

  private void tickLater(Position position) {
    long sinceNanos = peers.nanoTime();
    peers.after(
        TICK_MILLIS,
        () -> tick(position, MessageStream.millisBetween(sinceNanos, peers.nanoTime())));
  }

  private void tick(Position position, long elapsedMillis) {
    boolean wasAway = elapsedMillis > 2 * TICK_MILLIS || peers.state().liveOthers().isEmpty();
    synchronized (position) {
      position.risk = wasAway ? Risk.ALL : position.risk;
      if (position.isOpen && ++position.silentTicks > SILENT_TICKS) {
        position.isOpen = false;
        if (position.risk != Risk.NONE) {
          close(
              MessageStream.BRIDGE_MILLIS,
              name -> position.risk == Risk.ALL || name.mayCover("__key"));
        }
      }
      position.hasTimer = position.isOpen;
      if (position.hasTimer) {
        tickLater(position);
      }
    }
  }

  private synchronized Position positionOf(long stream) {
    Position position = streams.computeIfAbsent(stream, _ -> new Position());
    if (streams.size() > MAX_STREAMS) {
      streams.pollFirstEntry();
    }
    return position;
  }

  private int deliver(Message message) {
    return switch (message) {
      case Message.Published(ForwardRequest.Publish one) ->
          subscriptions.publish(one.kind(), one.channel(), one.message());
      case Message.Event(KeyNotification event) -> {
        event.publish(subscriptions);
        yield 0;
      }
    };
  }

  /** Closes the subscribers that were connected {@code agoMillis} ago, when messages were lost. */
  private void close(long agoMillis, Predicate<Subscriptions.Name> isAffected) {
    long nowMillis = clock.millis();
    int closed =
        subscriptions.close(
            isAffected,
            client -> {
              long ageMillis = nowMillis - client.activity().createdMillis();
              return ageMillis >= agoMillis || ageMillis < 0; // the clock may have been set back
            });
    if (closed > 0) {
      LOG.warn(
          "closed {} subscribers, because they may have missed messages of another node", closed);
    }
  }
}
