package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Atomic records and the second copy: rules A1 to A7 of TRANSACTIONS.md, and rule 13 of WRITES.md.
 */
final class RecordSimulationTest {
  private static final String BOTH = "MULTI; INCRBY %sx 1; INCRBY %<sy 1; EXEC";
  private static final int FAMILIES = 24;
  private static final Set<Class<?>> CARRY_ROWS = Set.of(WriteMessages.class, RepairMessages.class);

  /**
   * Each round has records in flight when one or two faults begin. No disk is lost, so no
   * transaction may be torn. Repair runs at any time, and copies every row that it can get.
   */
  @Test
  void recordsStayWholeUnderRandomFaults() {
    Seeds.run(
        Seeds.count(4, 40),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 3).seeds(3).repair(FaultInjector.REPAIR).formed();
          cluster.awaitTime();
          KeyFamilies families = new KeyFamilies(cluster);
          RandomGenerator random = simulation.randomFor("faults of records");
          for (int round = 0; round < 3; round++) {
            families.begin(FAMILIES);
            simulation.runFor(Duration.ofMillis(100));
            for (int faults = 1 + random.nextInt(3); faults > 0; faults--) {
              List<SimMember> nodes = new ArrayList<>(cluster.present());
              Collections.shuffle(nodes, new Random(random.nextLong()));
              holdBackRecords(cluster, nodes, random);
              families.burst(FAMILIES, Duration.ofMillis(20));
              simulation.runFor(Duration.ofMillis(20 + random.nextInt(3) * random.nextInt(200)));
              failOver(cluster, nodes, random);
              simulation.runFor(Duration.ofMillis(random.nextInt(2500)));
              if (random.nextBoolean()) {
                cluster.network.heal();
                cluster.startIfDown(nodes.getFirst());
                if (random.nextBoolean()) {
                  cluster.network.isolate(List.of(nodes.get(1).machine));
                }
                simulation.runFor(Duration.ofMillis(random.nextInt(1500)));
              }
            }
            endFaults(cluster);
          }
          checkIsWhole(cluster, families);
        });
  }

  /**
   * One replica gets no rows, while the two others in turn write the same keys and fail. So
   * acknowledged versions lie under records in doubt on both of their copies.
   */
  @Test
  void recordsStayWholeWhileOneReplicaGetsNoRows() {
    Seeds.run(
        Seeds.count(2, 20),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 3).seeds(3).repair(FaultInjector.REPAIR).formed();
          cluster.awaitTime();
          KeyFamilies families = new KeyFamilies(cluster);
          RandomGenerator random = simulation.randomFor("faults of records");
          List<SimMember> nodes = new ArrayList<>(cluster.present());
          Collections.shuffle(nodes, new Random(random.nextLong()));
          RandomGenerator secondFailures = simulation.randomFor("second failures");
          SimNode behind = nodes.getLast().machine;
          cluster.network.drop((_, to, message) ->
              to == behind
                  && message instanceof Message.Request
                  && CARRY_ROWS.contains(message.getClass().getNestHost()));
          families.begin(FAMILIES);
          simulation.runFor(Duration.ofMillis(100));
          for (int turn = 0; turn < 2; turn++) {
            holdBackRecords(cluster, nodes, random);
            families.burst(FAMILIES, Duration.ofMillis(20));
            simulation.runFor(Duration.ofMillis(20 + random.nextInt(200)));
            failOver(cluster, nodes, random);
            if (secondFailures.nextInt(3) == 0) {
              cluster.network.isolate(List.of(nodes.get(1).machine));
              cluster.startIfDown(nodes.getFirst());
            }
            simulation.runFor(Duration.ofMillis(random.nextInt(2500)));
            Collections.swap(nodes, 0, 1);
          }
          endFaults(cluster);
          checkIsWhole(cluster, families);
        });
  }

  private static void endFaults(SimCluster cluster) {
    cluster.members.forEach(from ->
        cluster.members.forEach(
            to -> cluster.network.setQuality(from.machine, to.machine, LinkQuality.PERFECT)));
    cluster.endFaults();
    cluster.awaitService(Duration.ofMinutes(1));
    cluster.simulation.runFor(Duration.ofSeconds(1));
  }

  private static void checkIsWhole(SimCluster cluster, KeyFamilies families) {
    cluster.repair();
    families.check();
    assertThat(families.unproven()).isEmpty();
    assertThat(cluster.running())
        .allMatch(node -> node.node().doubts().areEndedBefore(Long.MAX_VALUE));
  }

  /**
   * Loses or delays the first node's records, so that each of its replicas has any part of them.
   */
  private static void holdBackRecords(
      SimCluster cluster, List<SimMember> nodes, RandomGenerator random) {
    SimMember leaseholder = nodes.getFirst();
    for (SimMember replica : nodes.subList(1, 3)) {
      int lostPercent = List.of(0, 50, 100, 100).get(random.nextInt(4));
      cluster.network.drop((from, to, message) ->
          from == leaseholder.machine
              && to == replica.machine
              && message instanceof WriteMessages.Batch
              && random.nextInt(100) < lostPercent);
      if (random.nextInt(3) == 0) {
        Duration delay = Duration.ofMillis(400 + random.nextInt(1500));
        cluster.network.setQuality(
            leaseholder.machine, replica.machine, new LinkQuality(delay, delay, 0, 0));
      }
    }
  }

  private static void failOver(SimCluster cluster, List<SimMember> nodes, RandomGenerator random) {
    SimMember leaseholder = nodes.getFirst();
    switch (random.nextInt(5)) {
      case 0 -> leaseholder.ifRunning(leaseholder::crash);
      case 1 -> cluster.network.isolate(List.of(leaseholder.machine));
      case 2 -> leaseholder.ifRunning(leaseholder::pause);
      case 3 -> {
        leaseholder.ifRunning(leaseholder::crash);
        cluster.startIfDown(leaseholder);
      }
      default -> {} // the delays alone may end its leases
    }
  }

  private static void dropRecordsOf(CommitScene s, SimMember leaseholder, SimMember... replicas) {
    List<SimNode> machines = Stream.of(replicas).map(each -> each.machine).toList();
    s.cluster.network.drop((from, to, message) ->
        from == leaseholder.machine
            && machines.contains(to)
            && message instanceof WriteMessages.Batch);
  }

  /** Returns the tag of two keys that are 1, and that A alone has made 2. */
  private static String inDoubtOnA(CommitScene s) {
    String tag = s.keyOf(s.a);
    assertThat(s.reply(s.a, BOTH, tag)).isEqualTo("1, 1");
    s.pass(100);
    dropRecordsOf(s, s.a, s.b, s.c);
    var _ = s.begin(s.a, BOTH.formatted(tag));
    s.pass(50);
    return tag;
  }

  private static void scenes(Consumer<CommitScene> test) {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3, false);
          s.pass(2000); // the slots become clean
          test.accept(s);
        });
  }

  @Test
  void busyKeysWaitForNoRoundTrips() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      Traffic traffic = new Traffic(s.cluster);
      for (int i = 0; i < 48; i++) {
        traffic.begin(
            s.cluster.member(i % 3), i % 4 == 0 ? "INCRBY " + tag + "x 1" : BOTH.formatted(tag));
        s.pass(1);
      }
      s.until("all replies", traffic::hasEnded);

      assertThat(traffic.exchanges()).allMatch(each -> each.millis() < 3 * CommitScene.HOP_MILLIS);
      traffic.checkIsAsOnOneServer();
      assertThat(s.tables()).isEmpty();
    });
  }

  @Test
  void returningLeaseholderTakesBackARecordThatNoReplicaHas() {
    scenes(s -> {
      String tag = inDoubtOnA(s);
      s.a.crash();
      s.pass(1500);
      assertThat(s.reply(s.b, "GET %sx", tag)).isEqualTo("1");

      s.endFaults();
      s.cluster.repair();

      assertThat(s.reply(s.a, "MGET %sx %<sy", tag)).isEqualTo("1, 1");
      assertThat(s.cluster.hasEqualCopies(CommitScene.key(tag + "y"))).isTrue();
    });
  }

  /**
   * The second DEL gives its key no version, so that key's ballot must not name the second record.
   */
  @Test
  void recordThatDeletesADeletedKeyStaysInDoubtAfterTheEarlierOne() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      assertThat(s.reply(s.a, BOTH, tag)).isEqualTo("1, 1");
      s.pass(100);
      CompletableFuture<Answer> first = s.begin(s.a, "DEL %sx %<sy".formatted(tag));
      s.pass(CommitScene.HOP_MILLIS + 1);
      dropRecordsOf(s, s.a, s.b, s.c);
      var _ = s.begin(s.a, "MULTI; DEL %sx; INCRBY %<sy 5; EXEC".formatted(tag));
      assertThat(s.await(first).text()).isEqualTo("2");
      s.pass(100);

      assertThat(s.a.store().doubts()).hasSize(1);
    });
  }

  @Test
  void replicaThatLacksEarlierWritesCompletesARecord() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      String like = "MULTI; HINCRBY %sx n 1; HINCRBY %<sy n 1; EXEC";
      String filler = " filler " + "x".repeat(4000);
      s.reply(s.a, "HSET %sx%s", tag, filler);
      s.cluster.network.drop((_, to, message) ->
          to == s.c.machine
              && (message instanceof WriteMessages.Batch
                  || message instanceof WriteMessages.Write));
      assertThat(s.reply(s.a, like, tag)).isEqualTo("1, 1");
      s.pass(50);
      s.cluster.network.heal();
      s.b.crash();

      List<CompletableFuture<Answer>> answers =
          Stream.generate(() -> s.begin(s.a, like.formatted(tag))).limit(3).toList();

      assertThat(answers).map(each -> s.await(each).text()).containsExactly("2, 2", "3, 3", "4, 4");
      s.a.crash();
      s.cluster.startIfDown(s.b);
      s.pass(5000);
      assertThat(s.reply(s.c, "MULTI; HGET %sx n; HGET %<sy n; EXEC", tag)).isEqualTo("4, 4");
    });
  }

  /**
   * B lacks the second record, and so asks for the rows of the third, which wait for its
   * confirmation. The resend of all three is given up, because the first is confirmed meanwhile.
   */
  @Test
  void recordThatFollowsLateOnesSurvivesAResendThatIsGivenUp() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      s.c.crash();
      s.pass(1500);
      assertThat(s.reply(s.a, BOTH, tag)).isEqualTo("1, 1");
      List<Message> delayed = new ArrayList<>();
      s.cluster.network.drop(
          (_, _, message) -> message instanceof WriteMessages.BatchReply && delayed.add(message));
      var _ = s.begin(s.a, BOTH.formatted(tag));
      s.pass(20);
      dropRecordsOf(s, s.a, s.b);
      var _ = s.begin(s.a, BOTH.formatted(tag));
      s.pass(20);
      s.cluster.network.heal();
      CompletableFuture<Answer> third = s.begin(s.a, BOTH.formatted(tag));
      s.pass(150);

      s.a.slowDisk(100);
      s.pass(70);
      s.a.receive(s.b.id(), delayed.getFirst(), _ -> {});
      s.a.slowDisk(0);

      assertThat(s.await(third).text()).isEqualTo("4, 4");
    });
  }

  @Test
  void restartBesideALostReplicaNeedsNoneForARecordThatTheOtherHas() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      s.c.crash();
      s.pass(1500);
      s.reply(s.a, BOTH, tag);
      var _ = s.begin(s.a, BOTH.formatted(tag));
      s.pass(CommitScene.HOP_MILLIS + 2);
      assertThat(s.a.node().doubts().has(CommitScene.key(tag + "x"))).isTrue();
      s.a.crash();
      s.cluster.startIfDown(s.a);
      s.pass(5000);

      assertThat(s.reply(s.b, "MGET %sx %<sy", tag)).isEqualTo("2, 2");
    });
  }

  @Test
  void afterTwoFailuresOnlyTheSlotsInDoubtWaitForTheSecondNode() {
    scenes(s -> {
      String other = s.keyOf(s.a);
      String tag = inDoubtOnA(s);
      s.a.crash();
      s.pass(1500);
      assertThat(s.reply(s.b, "GET %sx", tag)).isEqualTo("1");
      s.c.crash();
      s.cluster.network.heal();
      s.cluster.startIfDown(s.a);
      s.pass(5000);

      assertThat(s.reply(s.b, BOTH, other)).isEqualTo("1, 1");
      assertThat(s.reply(s.b, "GET %sy", tag)).startsWith("CLUSTERDOWN");
      assertThat(s.a.node().doubts().unresolved()).hasSize(1);

      s.endFaults();
      s.pass(1000);
      assertThat(s.reply(s.b, "MGET %sx %<sy", tag)).isEqualTo("1, 1");
    });
  }

  /** The client's node has answered, so the record was acknowledged although A is in doubt. */
  @Test
  void forgettingTheSecondCopyLosesNoAcknowledgedRecord() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      List<Key> unproven = new ArrayList<>();
      s.cluster.whenUnproven = unproven::add;
      dropRecordsOf(s, s.a, s.b);
      s.cluster.network.drop((_, _, message) -> message instanceof WriteMessages.BatchReply);
      assertThat(s.reply(s.c, BOTH, tag)).isEqualTo("1, 1");
      s.a.crash();
      s.cluster.lose(s.c);
      s.cluster.network.heal();
      s.cluster.startIfDown(s.a);
      s.pass(5000);
      assertThat(s.a.node().doubts().unresolved()).hasSize(1);

      var _ = s.b.node().admin().forget(s.c.id());
      s.cluster.healAndFinishPlans();

      assertThat(s.reply(s.b, "MGET %sx %<sy", tag)).isEqualTo("1, 1");
      assertThat(unproven).hasSize(2);
    });
  }

  @Test
  void replicaThatLostPowerStillProvesWhatItsOlderRowsShow() {
    scenes(s -> {
      String tag = inDoubtOnA(s);
      s.a.crash();
      s.pass(1500);
      assertThat(s.reply(s.b, "GET %sx", tag)).isEqualTo("1");
      s.c.unload(CommitScene.key(tag + "x")); // the write-back is on its disk
      s.c.losePower();

      s.endFaults();
      s.cluster.repair();

      assertThat(s.reply(s.b, "MGET %sx %<sy", tag)).isEqualTo("1, 1");
    });
  }

  @Test
  void weakWritesGetTheirTurnOnAKeyThatIsAlwaysInDoubt() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      Traffic busy =
          new Traffic(s.cluster)
              .start(
                  12,
                  List.of("MULTI; HINCRBY %sx n 1; INCR %<sy; EXEC".formatted(tag)),
                  Duration.ofMillis(1),
                  Duration.ofSeconds(1));
      s.pass(100);

      for (int i = 0; i < 3; i++) {
        Answer weak =
            s.await(
                s.begin(
                    s.a.connect(Witness.NONE, Level.Named.ONE),
                    "HSET " + tag + "x weak" + i + " 1"));
        assertThat(weak.text()).isEqualTo("1");
      }

      s.pass(1500);
      busy.checkNoneFailed();
      assertThat(s.reply(s.b, "HLEN %sx", tag)).isEqualTo("4");
    });
  }

  /** A waits for the confirmation, which the client's node has sent before it answered. */
  @Test
  void everyNodeReadsAWriteThatItsSecondCopyHasAcknowledged() {
    scenes(s -> {
      for (SimMember reader : List.of(s.a, s.b, s.c)) {
        String key = s.keyOf(s.a);
        Traffic traffic = new Traffic(s.cluster);
        Exchange write = traffic.begin(s.b, "SET " + key + " 1");
        s.until("the write", write::hasEnded);
        Exchange read = traffic.begin(reader, "GET " + key);
        s.until("the read", read::hasEnded);

        assertThat(read.answer().text()).isEqualTo("1");
        assertThat(List.of(write, read))
            .allMatch(each -> each.millis() < 3 * CommitScene.HOP_MILLIS);
      }
    });
  }

  @Test
  void clientIsAnsweredAsUsualIfItsNodeCannotStoreTheRecord() {
    scenes(s -> {
      String tag = s.keyOf(s.a);
      dropRecordsOf(s, s.a, s.b);
      assertThat(s.reply(s.b, BOTH, tag)).isEqualTo("1, 1");

      dropRecordsOf(s, s.a, s.c);
      assertThat(s.reply(s.b, BOTH, tag)).startsWith("TIMEOUT");
    });
  }
}
