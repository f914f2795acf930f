package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardBatch;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pub/sub in a region is that of one server, and no subscriber misses a message unnoticed. */
final class MessageSimulationTest {
  private static final class Subscriber {
    final SimConnection connection;
    int closings;

    Subscriber(SimCluster cluster, SimMember at, String subscription) {
      connection = at.connect(Witness.NONE, Level.Named.QUORUM);
      connection.whenClosed = () -> closings++;
      List<Answer> answers = new ArrayList<>();
      connection.send(List.of(subscription), answers::add);
      cluster.simulation.runUntil(
          "the subscription", Duration.ofSeconds(5), () -> !answers.isEmpty());
    }

    List<String> received() {
      return connection.pushed.stream().map(push -> push.lines().toList().getLast()).toList();
    }
  }

  private static void onThreeNodes(Consumer<SimCluster> scenario) {
    Seeds.run(
        Seeds.count(1, 20),
        simulation ->
            scenario.accept(SimCluster.of(simulation, 3).seeds(3).fixedShares().formed()));
  }

  @Test
  void publishCountsAndReachesTheSubscribersOfAllNodesBeforeItsReply() {
    onThreeNodes(cluster -> {
      Subscriber one = new Subscriber(cluster, cluster.member(1), "SUBSCRIBE news");
      Subscriber other = new Subscriber(cluster, cluster.member(2), "PSUBSCRIBE n*");
      for (int i = 0; i < 30; i++) {
        SimMember at = cluster.member(i % 3);
        String publish = "PUBLISH news m" + i;
        boolean isAlone = i % 2 == 0;
        List<String> lines =
            isAlone ? List.of(publish) : List.of("MULTI", "SET k" + i + " v", publish, "EXEC");

        assertThat(cluster.ask(at, Level.Named.QUORUM, lines).text())
            .isEqualTo(isAlone ? "2" : "OK, 2");
        assertThat(one.received())
            .isEqualTo(other.received())
            .isEqualTo(SimClient.keys("m", i + 1));
      }
    });
  }

  @Test
  void pipelinedMessagesShareRoundTrips() {
    onThreeNodes(cluster -> {
      Subscriber subscriber = new Subscriber(cluster, cluster.member(1), "SUBSCRIBE news");
      cluster.network.setQuality(
          new LinkQuality(Duration.ofMillis(9), Duration.ofMillis(10), 0, 0));
      String pipeline = String.join(Model.THEN, SimClient.keys("PUBLISH news m", 200));

      assertThat(SimClient.await(cluster, cluster.member(0), pipeline).millis()).isLessThan(100);
      assertThat(subscriber.received()).isEqualTo(SimClient.keys("m", 200));
    });
  }

  /** Publishes ten messages per second while a node hangs, and returns their number. */
  private static int publishDuringHang(SimCluster cluster, int seconds) {
    cluster.member(1).pause();
    List<Exchange> writes = new ArrayList<>();
    for (String key : SimClient.keys("k", 20)) {
      writes.add(
          SimClient.send(
              cluster, cluster.member(0), Level.Named.QUORUM, "SET " + key + " v", _ -> {}));
    }
    List<Long> waits = new ArrayList<>();
    for (String line : SimClient.keys("PUBLISH news m", 10 * seconds)) {
      Exchange publish = SimClient.await(cluster, cluster.member(0), line);
      assertThat(publish.reply()).isEqualTo("0");
      waits.add(publish.millis());
      cluster.simulation.runFor(Duration.ofMillis(100));
    }
    assertThat(waits.removeFirst())
        .isLessThanOrEqualTo(writes.stream().mapToLong(Exchange::millis).max().orElseThrow());
    assertThat(waits).allMatch(millis -> millis < 10);
    cluster.member(1).resume();
    cluster.simulation.runFor(Duration.ofSeconds(5));
    return 10 * seconds;
  }

  @Test
  void aShortInterruptionIsBridged() {
    onThreeNodes(cluster -> {
      Subscriber subscriber = new Subscriber(cluster, cluster.member(1), "SUBSCRIBE news");

      int messages = publishDuringHang(cluster, 3);

      assertThat(subscriber.received()).isEqualTo(SimClient.keys("m", messages));
      assertThat(subscriber.closings).isZero();
    });
  }

  @Test
  void aGapClosesOnlyTheAffectedSubscribersOnceBeforeAnyLaterMessage() {
    onThreeNodes(cluster -> {
      Subscriber affected = new Subscriber(cluster, cluster.member(1), "PSUBSCRIBE n*");
      Subscriber other = new Subscriber(cluster, cluster.member(1), "SUBSCRIBE sports");

      publishDuringHang(cluster, 15);

      assertThat(affected.closings).isOne();
      assertThat(affected.received()).isSubsetOf("m0");
      assertThat(other.closings).isZero();
      Subscriber again = new Subscriber(cluster, cluster.member(1), "SUBSCRIBE news");
      assertThat(cluster.ask(cluster.member(0), "PUBLISH news later").text()).isEqualTo("1");
      assertThat(again.received()).containsExactly("later");
      assertThat(again.closings).isZero();
    });
  }

  @Test
  void aLiveNodeThatDoesNotAnswerDelaysOnlyOnePublish() {
    onThreeNodes(cluster -> {
      SimMember silent = cluster.member(1);
      Subscriber subscriber = new Subscriber(cluster, silent, "SUBSCRIBE news");
      cluster.network.drop(
          (_, to, message) -> message instanceof ForwardBatch && to.id().equals(silent.id()));

      assertThat(SimClient.await(cluster, cluster.member(0), "PUBLISH news m0").millis())
          .isLessThan(2100);
      assertThat(SimClient.await(cluster, cluster.member(0), "PUBLISH news m1").millis())
          .isLessThan(10);
      assertThat(subscriber.received()).isEmpty();
    });
  }

  /** Member 0 sends messages and events for a second, and then ends or rests. */
  private static List<Integer> closingsAfter(SimCluster cluster, String event, Runnable end) {
    List<Subscriber> all =
        Stream.of("SUBSCRIBE news", "SUBSCRIBE __keyevent@0__:" + event, "PSUBSCRIBE __key*__:*")
            .map(subscription -> new Subscriber(cluster, cluster.member(1), subscription))
            .toList();
    SimMember sender = cluster.member(0);
    KeyNotification notification =
        new KeyNotification(new Key(0, Bytes.of("k")), event, false, true);
    for (String line : SimClient.keys("PUBLISH news m", 10)) {
      sender.machine.onLoop(
          0, () -> sender.frontEnd().subscribers.eventBroadcast().send(notification));
      assertThat(SimClient.await(cluster, sender, line).reply()).isEqualTo("1");
      cluster.simulation.runFor(Duration.ofMillis(100));
    }
    end.run();
    cluster.simulation.runFor(Duration.ofSeconds(30));
    return all.stream().map(subscriber -> subscriber.closings).toList();
  }

  @Test
  void aCrashClosesOnlyTheSubscribersWhoseEventsItMayHaveLost() {
    onThreeNodes(cluster ->
        assertThat(closingsAfter(cluster, "del", cluster.member(0)::crash))
            .containsExactly(0, 1, 1));
    onThreeNodes(cluster ->
        assertThat(closingsAfter(cluster, "expired", cluster.member(0)::crash)).containsOnly(0));
  }

  @Test
  void aCrashOfTheSenderDuringAnInterruptionClosesAllSubscribers() {
    onThreeNodes(cluster -> {
      Runnable loseMessages =
          () -> {
            cluster.member(1).pause();
            assertThat(SimClient.await(cluster, cluster.member(0), "PUBLISH news lost").reply())
                .isEqualTo("0");
            cluster.member(0).crash();
            cluster.member(1).resume();
          };
      assertThat(closingsAfter(cluster, "expired", loseMessages)).containsOnly(1);
    });
  }

  @Test
  void aBatchAfterAnInterruptionDoesNotHideTheBacklogBehindIt() {
    onThreeNodes(cluster -> {
      SimMember sender = cluster.member(0);
      Runnable loseMessages =
          () -> {
            cluster.member(1).pause();
            var _ = SimClient.await(cluster, sender, "PUBLISH news first");
            cluster.member(1).resume();
            cluster.simulation.runFor(Duration.ofMillis(600));
            var _ = SimClient.await(cluster, sender, "PUBLISH news second");
            sender.crash();
          };
      assertThat(closingsAfter(cluster, "expired", loseMessages)).containsOnly(1);
    });
  }

  @Test
  void aStreamThatRestsOrStopsGracefullyClosesNobody() {
    onThreeNodes(cluster -> assertThat(closingsAfter(cluster, "del", () -> {})).containsOnly(0));
    onThreeNodes(cluster -> {
      SimMember sender = cluster.member(0);
      Runnable stop =
          () -> {
            List<Boolean> sent = new ArrayList<>();
            sender.machine.onLoop(
                0, () -> sender.frontEnd().subscribers.beforeStop(() -> sent.add(true)));
            cluster.simulation.runUntil(
                "the end of the streams", Duration.ofMillis(100), () -> !sent.isEmpty());
            sender.crash();
          };
      assertThat(closingsAfter(cluster, "del", stop)).containsOnly(0);
    });
  }

  @Test
  void publishDoesNotWaitForAnotherRegion() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 4)
                  .seeds(2)
                  .centres(List.of("east", "west"))
                  .fixedShares()
                  .formed();
          Subscriber far = new Subscriber(cluster, cluster.in("west").getFirst(), "SUBSCRIBE news");
          cluster.in("west").forEach(SimMember::pause);

          for (String line : SimClient.keys("PUBLISH news m", 20)) {
            assertThat(SimClient.await(cluster, cluster.in("east").getFirst(), line).millis())
                .isLessThan(10);
          }
          cluster.in("west").forEach(SimMember::resume);
          simulation.runFor(Duration.ofSeconds(2));

          assertThat(far.received()).isEqualTo(SimClient.keys("m", 20));
        });
  }
}
