package dev.rondo.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.simulation.SimCommand.Kind;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The holder of a slot's lease stands still in ways that it does not notice by itself. */
final class LeaseSimulationTest {
  private static final Key KEY = new Key(0, "k".getBytes(StandardCharsets.US_ASCII));
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(3);

  private final FormedRings rings = new FormedRings();
  private int commands;

  private static @Nullable NodeId holder(SimMember asked) {
    return asked.node().leases().holder(KEY.slot());
  }

  private static SimMember holder(SimCluster cluster) {
    return cluster.members.stream()
        .filter(member -> member.id().equals(holder(member)))
        .findFirst()
        .orElseThrow();
  }

  private static SimMember other(SimCluster cluster, SimMember one) {
    return cluster.members.stream().filter(member -> member != one).findFirst().orElseThrow();
  }

  private Operation run(SimCluster cluster, SimMember at, Kind kind, String value) {
    SimCommand command = new SimCommand(++commands, kind, KEY, value, Level.Named.QUORUM);
    Operation operation = cluster.history.begin(command, at, ended -> {});
    at.run(command, operation);
    return operation;
  }

  private Operation finished(SimCluster cluster, SimMember at, Kind kind, String value) {
    Operation operation = run(cluster, at, kind, value);
    cluster.simulation.runFor(LONG_ENOUGH);
    assertThat(operation.isDone()).as("%s", operation).isTrue();
    return operation;
  }

  /** The event loops of such a node still answer heartbeats. */
  @Test
  void nodeWhoseDiskHangsLosesItsLeases() {
    Seeds.run(
        Seeds.count(10),
        simulation -> {
          SimCluster cluster = rings.formed(new SimCluster(simulation, 3, false, 0));
          SimMember hanging = holder(cluster);
          hanging.hangDisk();
          simulation.runFor(LONG_ENOUGH);
          assertThat(holder(other(cluster, hanging))).isNotEqualTo(hanging.id());
        });
  }

  /** Its monotonic clock says that the lease has just begun. */
  @Test
  void suspendedMachineDoesNotTrustItsLease() {
    Seeds.run(
        Seeds.count(10),
        simulation -> {
          SimCluster cluster = rings.formed(new SimCluster(simulation, 3, false, 0));
          SimMember suspended = holder(cluster);
          finished(cluster, suspended, Kind.SET, "1");
          suspended.suspend();
          simulation.runFor(LONG_ENOUGH);
          finished(cluster, other(cluster, suspended), Kind.SET, "2");
          suspended.resume();
          Operation read = run(cluster, suspended, Kind.GET, "");
          simulation.runFor(LONG_ENOUGH);
          assertThat(read.reply()).as("%s", read).isEqualTo("2");
        });
  }
}
