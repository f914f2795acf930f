package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A subscriber on each node, with a channel of its own, to which all nodes publish messages and
 * keyspace events. It subscribes again after it has lost its connection.
 *
 * <ul>
 *   <li>A PUBLISH that has counted the subscriber has reached it, so no later one can overtake it.
 *   <li>Of one node's messages, a subscriber gets a prefix: none twice, and none after a gap.
 *   <li>In the end it has all messages of the nodes that still run, or has been closed.
 * </ul>
 */
final class Subscribers {
  private final SimCluster cluster;
  private final SimClient client;
  private final Map<SimMember, Subscriber> present = new LinkedHashMap<>();
  private final List<Subscriber> all = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int messages;
  private int counted;
  private boolean isStopped;

  /** One run of a node. Its client publishes on one connection, which defines an order. */
  private record Sender(SimMember member, SimFrontEnd frontEnd, SimConnection connection) {}

  private final Map<SimFrontEnd, Sender> senders = new LinkedHashMap<>();

  private final class Subscriber {
    final SimMember at;
    final SimFrontEnd frontEnd;
    final SimConnection connection;
    final String event = "to" + all.size();
    final String channel = "__keyevent@0__:" + event;

    /** The messages of each node, and apart from them its events. */
    final Map<List<Object>, List<String>> sent = new LinkedHashMap<>();

    boolean isConfirmed;
    boolean isClosed;

    Subscriber(SimMember at) {
      this.at = at;
      this.frontEnd = at.frontEnd();
      this.connection = at.connect(Witness.NONE, cluster.level);
      connection.whenClosed =
          () -> {
            if (isClosed) {
              violations.add(channel + " was closed twice");
            }
            isClosed = true;
          };
      connection.send(List.of("SUBSCRIBE " + channel), answer -> isConfirmed = answer.isDone());
    }

    boolean isOpen() {
      return !isClosed && at.runs(frontEnd);
    }

    List<String> received() {
      return connection.pushed.stream().map(push -> push.lines().toList().getLast()).toList();
    }
  }

  Subscribers(SimCluster cluster) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster.simulation.randomFor("subscribers"), _ -> true);
    publishNext();
  }

  private void publishNext() {
    if (isStopped) {
      return;
    }
    SimMember from = client.anyNode();
    SimMember to = client.anyNode();
    Subscriber subscriber = present.get(to);
    if (subscriber == null || !subscriber.isOpen()) {
      if (to.takesClients()) {
        present.put(to, new Subscriber(to));
        all.add(present.get(to));
      }
    } else if (subscriber.isConfirmed && from.takesClients()) {
      Sender sender =
          senders.computeIfAbsent(
              from.frontEnd(),
              frontEnd -> new Sender(from, frontEnd, from.connect(Witness.NONE, cluster.level)));
      for (int burst = client.any(List.of(1, 1, 4)); burst > 0; burst--) {
        publish(sender, subscriber, "m" + messages++);
      }
    }
    client.after(Duration.ofMillis(client.random().nextInt(40)), this::publishNext);
  }

  private void publish(Sender sender, Subscriber to, String message) {
    boolean isEvent = client.random().nextInt(3) == 0;
    to.sent.computeIfAbsent(List.of(sender, isEvent), _ -> new ArrayList<>()).add(message);
    if (isEvent) {
      KeyNotification event =
          new KeyNotification(new Key(0, Bytes.of(message)), to.event, false, true);
      sender.member.machine.onLoop(
          0,
          () -> {
            event.publish(sender.frontEnd.subscriptions);
            sender.frontEnd.subscribers.eventBroadcast().send(event);
          });
      return;
    }
    sender.connection.send(
        List.of("PUBLISH " + to.channel + " " + message),
        answer -> {
          boolean isCounted = answer.isDone() && !answer.text().equals("0");
          counted += isCounted ? 1 : 0;
          if (isCounted && !(answer.text().equals("1") && to.received().contains(message))) {
            violations.add(
                "PUBLISH of %s on %s replied %s before %s had it"
                    .formatted(message, sender.member, answer.text(), to.at));
          }
        });
  }

  /** Stops publishing. The cluster must be healed, and have time to deliver, before the check. */
  void stop() {
    isStopped = true;
  }

  void check() {
    assertThat(violations).isEmpty();
    assertThat(counted).as("counted messages").isPositive();
    for (Subscriber subscriber : all) {
      List<String> received = subscriber.received();
      subscriber.sent.forEach((source, sent) -> {
        Sender sender = (Sender) source.getFirst();
        List<String> ofSender = received.stream().filter(Set.copyOf(sent)::contains).toList();
        boolean areConnected =
            subscriber.isOpen()
                && sender.member.runs(sender.frontEnd)
                && cluster.serving().containsAll(List.of(sender.member, subscriber.at));
        assertThat(ofSender)
            .as("the messages from %s to %s", sender.member, subscriber.at)
            .isEqualTo(
                areConnected ? sent : sent.subList(0, Math.min(sent.size(), ofSender.size())));
      });
    }
  }
}
