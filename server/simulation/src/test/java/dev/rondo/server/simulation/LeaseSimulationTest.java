package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.LeaseScene.KEY;
import static dev.rondo.server.simulation.LeaseScene.LONG_ENOUGH;
import static dev.rondo.server.simulation.LeaseScene.holds;
import static dev.rondo.server.simulation.LeaseScene.play;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/**
 * Orders of events in which a lease could have two leaseholders, or the wrong one. See {@link
 * LeaseScene}.
 */
final class LeaseSimulationTest {
  @Test
  void newLeaseholderDoesNotTrustItsOldCopy() {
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
  void writeOverSeveralSlotsWaitsForTheLeaseholder() {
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
  void leaseholderThatMissesTheSwitchOfItsSlotStopsFirst() {
    play(
        4,
        s -> {
          s.demandOneLeaseholder();
          s.b.node().admin().leave(s.a.id(), RingAdmin.Veto.NONE);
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
          s.demandOneLeaseholder();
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
          s.demandOneLeaseholder();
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
          assertThat(s.c.node().leases().leaseholder(KEY.slot())).isEqualTo(s.b.id());
        });
  }

  @Test
  void allNodesNameTheLeaseholderAsCoordinator() {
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

  /** A still has its own vote for a moment after it has learned that it must catch up. */
  @Test
  void returningNodeWritesNothingWithoutALease() {
    play(
        3,
        s -> {
          s.cluster.network.addTap((_, _, _, message) -> {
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
  void pausedLeaseholderDelaysReadsAndWritesOnlyBriefly() {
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

  /** A planted fault: with both clocks ten times too slow, A trusts its lease for five seconds. */
  @Test
  void checkerFindsALeaseThatIsTrustedForTooLong() {
    LeaseScene s = new LeaseScene(new Simulation(1), 3);
    s.a.machine.setClockRate(0.1);
    s.isolate(s.a);
    s.done(s.b, Kind.SET, "2");
    assertThat(s.get(s.a)).isEqualTo("1");
    assertThatThrownBy(s.cluster.history::checkIsLinearizable).isInstanceOf(AssertionError.class);
  }
}
