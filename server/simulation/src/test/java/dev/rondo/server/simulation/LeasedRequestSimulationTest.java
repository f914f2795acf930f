package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.LeaseScene.LONG_ENOUGH;
import static dev.rondo.server.simulation.LeaseScene.holds;
import static dev.rondo.server.simulation.LeaseScene.play;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Orders of events in which a read or a write under a lease could go wrong. See {@link LeaseScene}.
 */
final class LeasedRequestSimulationTest {

  @Test
  void lateWriteOfFormerLeaseholderGrantsNoSecondLock() {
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

  /** The next leaseholder could supersede it, and a session would outlive its logout. */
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
          assertThat(s.a.node().fallbackWrites()).isZero();
          s.level = Level.Named.QUORUM;
          assertThat(s.ended(s.a, Kind.SET, "3").isDone()).isTrue();
          assertThat(s.a.node().fallbackWrites()).isEqualTo(2);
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
  void waitingReadDoesNotReturnAWriteThatAnotherLeaseholderHasReplaced() {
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
  void firstAttemptThatIsOvertakenByItsRetryUndoesNothing() {
    play(
        3,
        s -> {
          s.pass(12_000); // until no lease changes any more
          List<Message> attempts = new ArrayList<>();
          s.cluster.network.addTap((_, _, _, message) -> {
            if (message instanceof ForwardMessages.ForwardBatch) {
              attempts.add(message);
            }
          });
          s.cluster.network.cutOneWay(s.c.machine, s.a.machine);
          Operation write = s.begin(s.c, Kind.SET, "2");
          s.simulation.runUntil("it is repeated", LONG_ENOUGH, write::isDone);
          s.done(s.a, Kind.SET, "3");
          s.a.receive(s.c.id(), attempts.getFirst(), _ -> {});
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
          s.ended(s.c, Kind.SET, "2");
          s.awaitLease(s.b);
          s.done(s.b, Kind.SET, "3");
          s.a.resume();
          s.simulation.runFor(LONG_ENOUGH);
          assertThat(s.get(s.b)).isEqualTo("3");
        });
  }

  /** The scene checks that the history is linearizable. */
  @Test
  void commandThatIsOpenThroughAFailoverRunsOnceAtMost() {
    play(
        3,
        s -> {
          s.a.pause();
          Operation open = s.begin(s.c, Kind.SET, "2");
          s.awaitLease(s.b);
          s.done(s.b, Kind.SET, "3");
          boolean isConcurrent = open.outcome() == Answer.Outcome.UNDER_WAY;
          s.a.resume();
          s.simulation.runFor(LONG_ENOUGH);
          assertThat(s.get(s.b))
              .isIn(isConcurrent && open.isDone() ? List.of("2", "3") : List.of("3"));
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
}
