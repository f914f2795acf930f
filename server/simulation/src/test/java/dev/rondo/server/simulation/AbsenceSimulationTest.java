package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * What a request does that needs a node which does not answer. A busy machine fails no request, and
 * a lost one is reported at once.
 */
final class AbsenceSimulationTest {
  private long commands;

  /** All replicas must have it, so none may be unreachable. */
  private Operation write(SimCluster cluster) {
    long id = ++commands;
    ClusterState state = cluster.member(0).node().state();
    // a forwarded command is sent again until its deadline
    Key key =
        IntStream.range(0, 1000)
            .mapToObj(i -> new Key(0, SimCommand.bytes(id + "k" + i)))
            .filter(each -> state.self().equals(state.writeCoordinator(each.slot())))
            .findFirst()
            .orElseThrow();
    SimCommand command = new SimCommand(id, Kind.SET, key, "v", Level.Named.ALL);
    return SimClient.send(cluster, cluster.member(0), command, _ -> {});
  }

  private static void awaitLoss(SimCluster cluster, SimMember lost) {
    cluster.simulation.runUntil(
        "both others take it for down",
        Duration.ofSeconds(10),
        () ->
            cluster.members.stream()
                .filter(member -> member != lost)
                .noneMatch(member -> member.node().members().isLive(lost.id())));
  }

  /** A machine that was busy is back a moment later: clients notice nothing. */
  @Test
  void requestWaitsForReplicaThatJustFailed() {
    Seeds.run(
        Seeds.count(10),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).fixedShares().formed();
          SimMember busy = cluster.member(2);
          busy.pause();
          awaitLoss(cluster, busy);
          simulation.runFor(Duration.ofMillis(200));
          Operation write = write(cluster);
          simulation.runFor(Duration.ofMillis(300));
          assertThat(write.outcome()).isEqualTo(Answer.Outcome.UNDER_WAY);
          busy.resume();
          simulation.runFor(Duration.ofSeconds(3));
          assertThat(write.isDone()).as("%s", write).isTrue();
        });
  }

  /** When it stays unreachable, clients get an error at once. */
  @Test
  void requestFailsFastWhenReplicaIsDown() {
    Seeds.run(
        Seeds.count(10),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).fixedShares().formed();
          SimMember gone = cluster.member(2);
          gone.vanish();
          awaitLoss(cluster, gone);
          simulation.runFor(Duration.ofSeconds(6));
          Operation write = write(cluster);
          simulation.runFor(Duration.ofMillis(100));
          assertThat(write.outcome()).isEqualTo(Answer.Outcome.REFUSED);
        });
  }

  /** Both other replicas run, so a majority without the leaseholder must see the write. */
  @Test
  void leaseholderThatWronglySuspectsItsReplicasDoesNotRelyOnFallbackNodes() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 5).sloppy(true).fixedShares().formed();
          simulation.runFor(Duration.ofSeconds(1));
          Key key = new Key(0, SimCommand.bytes("k"));
          List<SimMember> replicas =
              cluster.member(0).node().state().replicas(key.slot()).stream()
                  .map(id -> cluster.member((int) id.actor() - 1))
                  .toList();
          List<SimMember> others = replicas.subList(1, 3);
          others.forEach(
              other -> replicas.getFirst().disconnected(other.id(), other.machine.address()));
          assertThat(replicas.getFirst().node().members().live()).hasSize(3);
          AtomicBoolean isOnAMajority = new AtomicBoolean();
          replicas
              .getFirst()
              .connect(Witness.NONE, Level.Named.QUORUM)
              .send(
                  List.of("SET k v"),
                  answer ->
                      isOnAMajority.set(
                          answer.isDone()
                              && others.stream().anyMatch(other -> other.applied(key) != null)));
          simulation.runFor(Duration.ofSeconds(2));
          assertThat(isOnAMajority).isTrue();
        });
  }
}
