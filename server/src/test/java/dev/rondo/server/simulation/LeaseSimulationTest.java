package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.replication.BatchCodec;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.transport.ForwardMessages;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.WriteMessages;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Orders of events in which a lease could go wrong. A, B and C are the replicas of one key, in this
 * order; A holds the lease first, and the value is 1.
 */
final class LeaseSimulationTest {
  private static final Key KEY = new Key(0, SimCommand.bytes("k"));
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(3);
  private static final FormedRings RINGS = new FormedRings();

  /** A cluster, and the commands that its clients send for the key. */
  private static final class Scene {
    final Simulation simulation;
    final SimCluster cluster;
    final SimMember a;
    final SimMember b;
    final SimMember c;
    Level level = Level.Named.QUORUM;
    private int commands;

    Scene(Simulation simulation, int nodes) {
      this.simulation = simulation;
      this.cluster = RINGS.formed(new SimCluster(simulation, nodes, nodes, true, 0));
      List<SimMember> replicas =
          cluster.member(0).node().state().replicas(KEY.slot()).stream()
              .map(id -> cluster.member((int) id.actor() - 1))
              .toList();
      this.a = replicas.get(0);
      this.b = replicas.get(1);
      this.c = replicas.get(2);
      awaitLease(a);
      done(a, Kind.SET, "1");
      pass(100 + simulation.newRandom().nextInt(100));
    }

    void pass(long millis) {
      simulation.runFor(Duration.ofMillis(millis));
    }

    void awaitLease(SimMember member) {
      simulation.runUntil(
          "it answers alone",
          Duration.ofSeconds(20),
          () -> holds(member) && member.node().leases().isSettled(KEY.slot()));
    }

    void isolate(SimMember member) {
      cluster.network.isolate(List.of(member.machine));
    }

    Operation begin(SimMember at, Kind kind, String value) {
      SimCommand command = new SimCommand(++commands, kind, KEY, value, level);
      Operation operation = cluster.history.begin(command, at, ended -> {});
      at.run(command, operation);
      return operation;
    }

    Operation ended(SimMember at, Kind kind, String value) {
      Operation operation = begin(at, kind, value);
      simulation.runUntil(
          "it ends", LONG_ENOUGH, () -> operation.outcome() != Answer.Outcome.UNDER_WAY);
      return operation;
    }

    /** Repeats a command until it succeeds, and returns its reply. */
    String done(SimMember at, Kind kind, String value) {
      Operation operation = ended(at, kind, value);
      for (int i = 0; i < 300 && !operation.isDone(); i++) {
        pass(10);
        operation = ended(at, kind, value);
      }
      assertThat(operation.isDone()).as("%s", operation).isTrue();
      return operation.reply();
    }

    String get(SimMember at) {
      return done(at, Kind.GET, "");
    }

    void demandOneHolder() {
      simulation.always(
          "one holder at most",
          () -> cluster.running().stream().filter(LeaseSimulationTest::holds).count() <= 1);
    }
  }

  private static boolean holds(SimMember member) {
    return member.node().leases().held(KEY.slot()) != null;
  }

  private static void play(int nodes, Consumer<Scene> events) {
    play(nodes, 10, events);
  }

  private static void play(int nodes, int seeds, Consumer<Scene> events) {
    Seeds.run(
        Seeds.count(seeds),
        simulation -> {
          Scene scene = new Scene(simulation, nodes);
          events.accept(scene);
          scene.cluster.history.checkIsLinearizable();
        });
  }

  @Test
  void newHolderDoesNotTrustItsOldCopy() {
    play(
        3,
        s -> {
          s.a.crash();
          s.done(s.b, Kind.SET, "2");
          s.b.crash(); // with its hint for A
          s.a.start();
          s.simulation.runUntil("A has the lease", Duration.ofSeconds(20), () -> holds(s.a));
          assertThat(s.get(s.a)).isEqualTo("2");
        });
  }

  @Test
  void lateWriteOfFormerHolderGrantsNoSecondLock() {
    play(
        3,
        s -> {
          s.done(s.a, Kind.DEL, "");
          LinkQuality slow =
              new LinkQuality(Duration.ofMillis(1200), Duration.ofMillis(1200), 0, 0);
          s.cluster.network.setQuality(s.a.machine, s.b.machine, slow);
          s.cluster.network.setQuality(s.a.machine, s.c.machine, slow);
          Operation late = s.begin(s.a, Kind.SET_NX, "2");
          s.a.pause();
          s.simulation.runUntil("B has the lease", LONG_ENOUGH, () -> holds(s.b));
          assertThat(s.done(s.b, Kind.SET_NX, "3")).isEqualTo("OK");
          s.pass(700);
          s.a.resume();
          s.pass(3000);
          assertThat(late.isDone()).isFalse();
          assertThat(s.get(s.c)).isEqualTo("3");
        });
  }

  @Test
  void acknowledgedWriteReachesAReplicaThatRefusedItsLease() {
    play(
        3,
        s -> {
          List<Key> acknowledged = new ArrayList<>();
          for (int i = 0; i < 600; i++) {
            if (i % 150 == 0) {
              s.b.crash();
              s.b.start(); // it refuses the leases from before its start
            }
            String name = "{k}" + i;
            s.a
                .connect(Witness.NONE, s.level)
                .send(
                    List.of("SET " + name + " 2"),
                    answer -> {
                      if (answer.isDone()) {
                        acknowledged.add(new Key(0, name.getBytes(StandardCharsets.UTF_8)));
                      }
                    });
            s.pass(2);
          }
          s.pass(5000);
          assertThat(acknowledged).isNotEmpty().allMatch(key -> s.b.applied(key) != null);
        });
  }

  @Test
  void fallbackNodeDoesNotCountWhileAMajorityIsReachable() {
    play(
        4,
        s -> {
          s.c.crash();
          s.pass(1000);
          s.b.pause();
          Operation write = s.begin(s.a, Kind.SET, "2");
          s.pass(200);
          assertThat(write.isDone()).isFalse();
          s.b.resume();
          s.pass(100);
          assertThat(write.isDone()).isTrue();
        });
  }

  /** A does not learn of B's lease from B, but only from the refusal of C. */
  @Test
  void fallbackNodeDoesNotCountForAWriteWhoseLeaseWasRefused() {
    play(
        5,
        s -> {
          Duration late = Duration.ofMillis(1200);
          s.cluster.network.setQuality(s.a.machine, s.c.machine, new LinkQuality(late, late, 0, 0));
          s.cluster.network.cut(s.a.machine, s.b.machine);
          Operation stale = s.begin(s.a, Kind.INCR, "");
          s.pass(5);
          s.a.pause();
          String next = s.done(s.b, Kind.INCR, "");
          s.cluster.network.setQuality(s.a.machine, s.c.machine, LinkQuality.PERFECT);
          s.a.resume();
          s.a.disconnected(s.b.id(), s.b.machine.address());
          s.simulation.runFor(LONG_ENOUGH);
          assertThat(stale.reply()).isNotEqualTo(next);
        });
  }

  /** The next holder could supersede it, and a session would outlive its logout. */
  @Test
  void fallbackNodeDoesNotCountForADeletionUnderALease() {
    play(
        5,
        s -> {
          s.cluster.network.isolate(List.of(s.b.machine, s.c.machine));
          assertThat(s.ended(s.a, Kind.DEL, "").outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
          assertThat(s.ended(s.a, Kind.DEL, "").isDone()).as("the client's next attempt").isFalse();
        });
  }

  @Test
  void serialIsRefusedWhereFallbackNodesServeQuorum() {
    play(
        5,
        s -> {
          s.b.crash();
          s.c.crash();
          s.pass(6000);
          s.level = Level.Named.SERIAL;
          assertThat(s.ended(s.a, Kind.SET, "2").outcome()).isEqualTo(Answer.Outcome.REFUSED);
          s.level = Level.Named.QUORUM;
          assertThat(s.ended(s.a, Kind.SET, "3").isDone()).isTrue();
        });
  }

  @Test
  void writeOverSeveralSlotsWaitsForTheHolder() {
    play(
        3,
        s -> {
          s.a.pause();
          AtomicBoolean acknowledged = new AtomicBoolean();
          s.b
              .connect(Witness.NONE, s.level)
              .send(List.of("MSET k 2 other 2"), answer -> acknowledged.set(answer.isDone()));
          s.pass(200);
          assertThat(SimCluster.same(s.c.applied(KEY), s.a.applied(KEY))).isTrue();
          assertThat(acknowledged).isFalse();
          s.a.resume();
          s.pass(100);
          assertThat(acknowledged).isTrue();
        });
  }

  @Test
  void versionWithoutMajorityIsNotShown() {
    play(
        3,
        s -> {
          s.isolate(s.a);
          s.begin(s.a, Kind.SET, "2");
          assertThat(s.ended(s.a, Kind.GET, "").isDone()).isFalse();
          s.a.vanish();
          assertThat(s.get(s.b)).isEqualTo("1");
        });
  }

  @Test
  void lockIsNotRefusedBecauseOfAWriteThatFailed() {
    play(
        3,
        s -> {
          s.done(s.a, Kind.DEL, "");
          s.pass(12_000);
          s.isolate(s.a);
          s.begin(s.a, Kind.SET, "2");
          Operation waiting = s.begin(s.a, Kind.SET_NX, "3");
          s.simulation.runUntil("B has the lease", LONG_ENOUGH, () -> holds(s.b));
          s.done(s.b, Kind.INCR, "");
          s.done(s.b, Kind.DEL, "");
          s.cluster.network.heal();
          s.simulation.runFor(LONG_ENOUGH);
          assertThat(waiting.reply()).isNotEqualTo(Answer.NIL);
        });
  }

  @Test
  void holderThatMissesTheSwitchOfItsSlotStopsFirst() {
    play(
        4,
        s -> {
          s.demandOneHolder();
          s.b.node().admin().leave(s.a.id());
          for (int i = 0;
              i < 60_000
                  && s.cluster.members.stream()
                      .noneMatch(member -> member.node().state().isSwitching());
              i++) {
            s.pass(1);
          }
          s.isolate(s.a);
          s.done(s.b, Kind.SET, "2");
          assertThat(s.ended(s.a, Kind.GET, "").isDone()).isFalse();
        });
  }

  @Test
  void restartedReplicaKeepsItsPromise() {
    play(
        3,
        s -> {
          s.demandOneHolder();
          s.cluster.network.cut(s.a.machine, s.b.machine);
          s.pass(2000);
          assertThat(holds(s.a)).isTrue();
          s.isolate(s.a);
          s.c.crash();
          s.c.start();
          s.awaitLease(s.b);
        });
  }

  @Test
  void brokenConnectionEndsNoLease() {
    play(
        3,
        s -> {
          s.demandOneHolder();
          s.cluster.network.breakConnectionsOf(s.a.machine);
          s.isolate(s.a);
          s.awaitLease(s.b);
        });
  }

  /** Its monotonic clock says that the lease has just begun. */
  @Test
  void suspendedMachineDoesNotTrustItsLease() {
    play(
        3,
        s -> {
          s.a.suspend();
          s.done(s.b, Kind.SET, "2");
          s.a.resume();
          assertThat(s.ended(s.a, Kind.GET, "").reply()).isEqualTo("2");
        });
  }

  /** Such a node still sends heartbeats. */
  @Test
  void nodeWhoseDiskHangsLosesItsLeases() {
    play(
        3,
        s -> {
          s.a.hangDisk();
          s.simulation.runFor(LONG_ENOUGH);
          assertThat(s.c.node().leases().holder(KEY.slot())).isEqualTo(s.b.id());
        });
  }

  @Test
  void allNodesNameTheHolderAsCoordinator() {
    play(
        3,
        s -> {
          s.a.crash();
          s.awaitLease(s.b);
          s.a.start();
          s.simulation.always(
              "C names B while it holds the lease",
              () ->
                  !holds(s.b) || s.b.id().equals(s.c.node().state().writeCoordinator(KEY.slot())));
          s.awaitLease(s.a);
          s.pass(200);
          assertThat(s.cluster.members)
              .allMatch(
                  member -> s.a.id().equals(member.node().state().writeCoordinator(KEY.slot())));
        });
  }

  @Test
  void expiredKeyDoesNotReturnWhenAFastClockFails() {
    play(
        3,
        s -> {
          s.a.machine.jumpWallClock(Duration.ofMillis(300));
          s.pass(5000);
          s.done(s.a, Kind.SET_PX, "2");
          s.simulation.runUntil("it expires", LONG_ENOUGH, () -> s.get(s.a).equals(Answer.NIL));
          s.a.crash();
          assertThat(s.get(s.b)).isEqualTo(Answer.NIL);
        });
  }

  @Test
  void expiredKeyDoesNotReturnOnAMachineThatWasSuspended() {
    play(
        3,
        s -> {
          s.done(s.a, Kind.SET_PX, "2");
          s.pass(200);
          s.a.suspend();
          s.pass(320);
          assertThat(s.get(s.b)).isEqualTo(Answer.NIL);
          Operation read = s.begin(s.a, Kind.GET, "");
          s.a.resume();
          s.simulation.runFor(LONG_ENOUGH);
          assertThat(read.reply()).isEqualTo(Answer.NIL);
        });
  }

  /** A still has its own vote for a moment after it has learned that it must catch up. */
  @Test
  void returningNodeWritesNothingWithoutALease() {
    play(
        3,
        s -> {
          s.cluster.network.addTap(
              (from, to, connectionClass, message) -> {
                if (message instanceof WriteMessages.Batch batch) {
                  assertThat(BatchCodec.decode(batch))
                      .noneMatch(item -> item.lease() == WriteMessages.Write.WITHOUT_LEASE);
                }
              });
          s.cluster.network.breakConnections(s.a.machine, s.b.machine);
          for (int i = 0; i < 300; i++) {
            s.begin(s.a, Kind.INCR, "");
            s.pass(3);
          }
          s.simulation.runFor(LONG_ENOUGH);
        });
  }

  @Test
  void keyThatIsRenewedAtTheLastMomentIsNeverAbsent() {
    play(
        3,
        s -> {
          s.done(s.a, Kind.SET_PX, "2");
          s.pass(450);
          LinkQuality slow = new LinkQuality(Duration.ofMillis(200), Duration.ofMillis(200), 0, 0);
          s.cluster.network.setQuality(s.a.machine, s.b.machine, slow);
          s.cluster.network.setQuality(s.a.machine, s.c.machine, slow);
          s.begin(s.a, Kind.PEXPIRE, "");
          s.pass(60);
          s.cluster.network.setQuality(s.a.machine, s.b.machine, LinkQuality.PERFECT);
          assertThat(s.get(s.b)).isEqualTo("2");
        });
  }

  @Test
  void failedWriteDoesNotUndoAnExpiryThatAClientHasSeen() {
    for (Kind look : List.of(Kind.GET, Kind.PEXPIRE)) {
      play(
          3,
          s -> {
            s.done(s.a, Kind.SET_PX, "2");
            s.pass(100);
            s.isolate(s.a);
            s.begin(s.a, Kind.SET, "3");
            s.pass(2500);
            assertThat(s.done(s.c, look, "")).isIn(Answer.NIL, "0");
            s.cluster.network.heal();
            s.simulation.runFor(LONG_ENOUGH);
            assertThat(s.get(s.a)).isEqualTo(Answer.NIL);
          });
    }
  }

  /** The read has copied the failed write, and waits until a write of the key has a majority. */
  @Test
  void waitingReadDoesNotReturnAWriteThatAnotherHolderHasReplaced() {
    play(
        3,
        40, // rarely, the failed write is sent again just after A has got the lease back
        s -> {
          s.isolate(s.a);
          s.begin(s.a, Kind.SET, "7");
          s.pass(10);
          s.begin(s.a, Kind.GET, "");
          assertThat(s.done(s.b, Kind.INCR, "")).isEqualTo("2");
          s.cluster.network.heal();
          s.simulation.runUntil("A has the lease", Duration.ofSeconds(20), () -> holds(s.a));
          s.done(s.a, Kind.INCR, "");
          s.simulation.runFor(LONG_ENOUGH);
          s.get(s.a);
        });
  }

  /** After irregular heartbeats, A takes longer to suspect others than to give up on its lease. */
  @Test
  void nodeThatIsCutOffRefusesNoConditionByItsOwnCopy() {
    play(
        3,
        s -> {
          for (int silenceMillis = 600; silenceMillis <= 1500; silenceMillis += 300) {
            s.cluster.network.cutOneWay(s.b.machine, s.a.machine);
            s.cluster.network.cutOneWay(s.c.machine, s.a.machine);
            s.pass(silenceMillis);
            s.cluster.network.heal();
            s.pass(200);
          }
          s.awaitLease(s.a);
          s.isolate(s.a);
          s.done(s.b, Kind.DEL, "");
          for (int i = 0; i < 20; i++) {
            s.begin(s.a, Kind.SET_NX, "2");
            s.pass(100);
          }
          s.simulation.runFor(LONG_ENOUGH);
        });
  }

  /**
   * The first attempt hangs in a relay or an old connection, and A holds the lease all the time.
   */
  @Test
  void firstAttemptThatIsOvertakenByItsRepetitionUndoesNothing() {
    play(
        3,
        s -> {
          s.pass(12_000); // until no lease changes any more
          List<Message> attempts = new ArrayList<>();
          s.cluster.network.addTap(
              (from, to, connectionClass, message) -> {
                if (message instanceof ForwardMessages.ForwardBatch) {
                  attempts.add(message);
                }
              });
          s.cluster.network.cutOneWay(s.c.machine, s.a.machine);
          Operation write = s.begin(s.c, Kind.SET, "2");
          s.simulation.runUntil("it is repeated", LONG_ENOUGH, write::isDone);
          s.done(s.a, Kind.SET, "3");
          s.a.receive(s.c.id(), attempts.get(0), reply -> {});
          s.pass(100);
          assertThat(s.get(s.a)).isEqualTo("3");
        });
  }

  /** The client's node may have repeated the command meanwhile. */
  @Test
  void commandThatWaitedInAPauseIsNotPassedOn() {
    play(
        3,
        s -> {
          s.a.pause();
          s.begin(s.c, Kind.SET, "2");
          s.awaitLease(s.b);
          s.done(s.b, Kind.SET, "3");
          s.a.resume();
          s.simulation.runFor(LONG_ENOUGH);
          assertThat(s.get(s.b)).isEqualTo("3");
        });
  }

  @Test
  void pausedHolderDelaysReadsAndWritesOnlyBriefly() {
    play(
        3,
        s -> {
          s.pass(12_000); // the failure detector learns how regular heartbeats are
          s.a.pause();
          long pausedNanos = s.simulation.nowNanos();
          s.get(s.c);
          assertThat(s.simulation.nowNanos() - pausedNanos).isLessThanOrEqualTo(200_000_000);
          s.done(s.c, Kind.SET, "2");
          assertThat(s.simulation.nowNanos() - pausedNanos).isLessThanOrEqualTo(750_000_000);
        });
  }

  @Test
  void writeOutlastsASuspicionOfTheOnlyOtherReplica() {
    play(
        3,
        s -> {
          s.c.crash();
          s.pass(12_000);
          s.b.pause();
          Operation write = s.begin(s.a, Kind.INCR, "");
          s.pass(1000);
          s.b.resume();
          s.pass(1000);
          assertThat(write.reply()).isEqualTo("2");
        });
  }

  /** A planted fault: with both clocks ten times too slow, A trusts its lease for five seconds. */
  @Test
  void checkerFindsALeaseThatIsTrustedForTooLong() {
    Scene s = new Scene(new Simulation(1), 3);
    s.a.machine.setClockRate(0.1);
    s.isolate(s.a);
    s.done(s.b, Kind.SET, "2");
    assertThat(s.get(s.a)).isEqualTo("1");
    assertThatThrownBy(s.cluster.history::checkIsLinearizable).isInstanceOf(AssertionError.class);
  }
}
