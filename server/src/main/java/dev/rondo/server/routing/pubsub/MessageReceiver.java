package dev.rondo.server.routing.pubsub;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.Gap;
import dev.rondo.server.routing.peer.ForwardRequest.Message;
import dev.rondo.server.routing.peer.ForwardRequest.Messages;
import dev.rondo.server.session.Subscriptions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the batches of other nodes' {@link MessageStream}s to this node's subscribers, each
 * message once. At a gap it closes the subscribers that have missed something, because that is how
 * a Redis client learns of a loss. Thread-safe.
 */
final class MessageReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(MessageReceiver.class);

  /** Each start of another node begins a stream; the one that was idle longest is forgotten. */
  private static final int MAX_STREAMS = 4096;

  private final Subscriptions subscriptions;
  private final InstantSource clock;

  @GuardedBy("this")
  private final LinkedHashMap<Long, Position> streams = new LinkedHashMap<>(16, 0.75f, true);

  /** The end of a stream's delivered messages. Its own lock keeps their order. */
  private static final class Position {
    /** The number of the first message of the last batch. */
    long first;

    /** How many clients have received the messages from there on, for a retry of that batch. */
    final List<Integer> counts = new ArrayList<>();
  }

  MessageReceiver(Subscriptions subscriptions, InstantSource clock) {
    this.subscriptions = subscriptions;
    this.clock = clock;
  }

  /** Returns how many clients have received each message. */
  List<Integer> receive(Messages batch) {
    Position position = positionOf(batch.stream());
    synchronized (position) {
      long next = position.first + position.counts.size();
      if (batch.first() < position.first) {
        return Collections.nCopies(batch.messages().size(), 0); // its retry has overtaken it
      }
      if (batch.first() > next && batch.gap() != null) {
        closeSubscribers(batch.gap());
      }
      position.counts.subList(0, (int) (Math.min(next, batch.first()) - position.first)).clear();
      position.first = batch.first();
      List<Message> messages = batch.messages();
      for (int i = position.counts.size(); i < messages.size(); i++) {
        position.counts.add(deliver(messages.get(i)));
      }
      return List.copyOf(position.counts.subList(0, messages.size()));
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

  /** A client that has connected after the last dropped message has missed none. */
  private void closeSubscribers(Gap gap) {
    long nowMillis = clock.millis();
    int closed =
        subscriptions.close(
            gap.channels(),
            client -> {
              long ageMillis = nowMillis - client.activity().createdMillis();
              return ageMillis >= gap.ageMillis()
                  || ageMillis < 0; // the clock may have been set back
            });
    if (closed > 0) {
      LOG.warn("closed {} subscribers, because they have missed messages of another node", closed);
    }
  }
}
