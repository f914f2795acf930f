package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardBatch;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Messages and events skip nodes without a subscriber, and no confirmed subscriber misses one. */
final class PubSubSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final String UNWANTED = "unwanted";

  private static final class Scene {
    final SimCluster cluster;
    final SimMember sender;
    final SimMember receiver;

    /** The nodes that were sent a message or an event without a subscriber. */
    private final Set<NodeAddress> bothered = new HashSet<>();

    Scene(SimCluster started) {
      cluster = started;
      sender = cluster.member(0);
      receiver = cluster.member(1);
      cluster.network.addTap((_, to, _, message) -> {
        if (message instanceof ForwardBatch batch
            && batch.commands().stream().anyMatch(each -> Bytes.text(each).contains(UNWANTED))) {
          bothered.add(to);
        }
      });
    }

    void pass(long millis) {
      cluster.simulation.runFor(Duration.ofMillis(millis));
    }

    void publish(String channel) {
      sender
          .connect(Witness.NONE, Level.Named.ONE)
          .send(List.of("PUBLISH " + channel + " hello"), _ -> {});
    }

    void raise(String event) {
      sender.machine.onLoop(
          0,
          () ->
              sender
                  .frontEnd()
                  .subscribers
                  .eventBroadcast()
                  .send(new KeyNotification(new Key(0, Bytes.of("k")), event, true, true)));
    }

    /** Sends unwanted messages and events for some time, and returns who gets them. */
    Set<NodeAddress> chatter(int millis) {
      bothered.clear();
      for (int i = 0; i < millis; i += 10) {
        publish(UNWANTED);
        raise(UNWANTED);
        pass(10);
      }
      return Set.copyOf(bothered);
    }

    void awaitFilters() {
      chatter(1300);
      assertThat(chatter(300)).isEmpty();
    }

    /** Subscribes, and expects the message that is sent at the moment of the confirmation. */
    void assertReceives(String subscription, Runnable send) {
      SimConnection client = receiver.connect(Witness.NONE, Level.Named.ONE);
      client.send(List.of(subscription), _ -> send.run());
      cluster.simulation.runUntil(
          "the message after " + subscription,
          Duration.ofSeconds(3),
          () -> !client.pushed.isEmpty());
    }
  }

  private static void onThreeNodes(Consumer<Scene> scenario) {
    Seeds.run(
        Seeds.count(1, 20),
        simulation ->
            scenario.accept(
                new Scene(SimCluster.of(simulation, 3).seeds(3).fixedShares().formed())));
  }

  private static Scene started(SimCluster cluster) {
    cluster.members.forEach(SimMember::start);
    cluster.awaitService(LIMIT);
    Scene s = new Scene(cluster);
    s.chatter(1000);
    return s;
  }

  @Test
  void onlyNodesWithASubscriberGetMessages() {
    onThreeNodes(s -> {
      s.awaitFilters();
      assertThat(s.chatter(3000)).isEmpty();

      SimConnection client = s.receiver.connect(Witness.NONE, Level.Named.ONE);
      client.send(List.of("SUBSCRIBE " + UNWANTED), _ -> {});
      s.chatter(20);
      client.pushed.clear();
      assertThat(s.chatter(2000)).containsExactly(s.receiver.machine.address());
      assertThat(client.pushed).hasSize(200);

      client.send(List.of("UNSUBSCRIBE"), _ -> {});
      s.awaitFilters();
    });
  }

  @Test
  void subscriptionTakesEffectWithinARoundTrip() {
    onThreeNodes(s -> {
      Map<String, Runnable> cases =
          new TreeMap<>(
              Map.of(
                  "SUBSCRIBE news", () -> s.publish("news"),
                  "PSUBSCRIBE sport*", () -> s.publish("sports"),
                  "SUBSCRIBE __keyevent@0__:del", () -> s.raise("del")));
      cases.forEach((subscription, send) -> {
        s.awaitFilters();
        long start = s.cluster.simulation.nowNanos();
        s.assertReceives(subscription, send);
        assertThat(Duration.ofNanos(s.cluster.simulation.nowNanos() - start))
            .isLessThan(Duration.ofMillis(100));
        s.awaitFilters();
        s.assertReceives(subscription, send);
      });
    });
  }

  @Test
  void subscriptionOutlastsTheFilterOfAnUnreachableNode() {
    onThreeNodes(s -> {
      s.sender.machine.setClockRate(0.9);
      s.awaitFilters();
      s.cluster.network.drop(
          (_, to, message) -> message instanceof ForwardBatch && to.id().equals(s.sender.id()));
      s.receiver.connect(Witness.NONE, Level.Named.ONE).send(List.of("SUBSCRIBE news"), _ -> {});
      s.pass(10);
      s.assertReceives("SUBSCRIBE news", () -> s.publish("news"));
    });
  }

  @Test
  void subscriptionOutlastsTheFiltersFromBeforeARestart() {
    onThreeNodes(s -> {
      s.pass(1500);
      s.chatter(50);
      s.receiver.crash();
      s.receiver.start();
      s.assertReceives("SUBSCRIBE news", () -> s.publish("news"));
    });
  }

  /** Grants and revocations use different connections, so they overtake each other. */
  @Test
  void subscriptionRacesWithRenewals() {
    onThreeNodes(s -> {
      s.cluster.network.setQuality(new LinkQuality(Duration.ZERO, Duration.ofMillis(40), 0, 0));
      RandomGenerator random = s.cluster.simulation.newRandom();
      for (int i = 0; i < 60; i++) {
        String channel = "news" + i;
        s.pass(500);
        s.chatter(10 + random.nextInt(60));
        s.assertReceives("SUBSCRIBE " + channel, () -> s.publish(channel));
      }
    });
  }

  @Test
  void otherRegionsGetEverything() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          Scene s =
              started(
                  SimCluster.of(simulation, 4)
                      .seeds(2)
                      .centres(List.of("east", "west"))
                      .fixedShares()
                      .build());
          assertThat(s.chatter(300))
              .hasSameElementsAs(
                  s.cluster.in("west").stream().map(each -> each.machine.address()).toList());
        });
  }
}
