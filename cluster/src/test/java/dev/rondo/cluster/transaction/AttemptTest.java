package dev.rondo.cluster.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.TestPeers;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.InFlightLimits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AttemptTest {
  private static final Key KEY = new Key(0, new byte[] {1});
  private static final NodeId COORDINATOR = TestPeers.REPLICAS.get(0);
  private static final NodeId FORMER_HOLDER = TestPeers.REPLICAS.get(1);

  /** The coordinator would wait for the lease, which the older node keeps until the write. */
  @Test
  void writesFirstAtTheOlderNodeThatHasTheClaim() {
    assertThat(targetsOfTwoFailedWrites(Set.of(FORMER_HOLDER)))
        .containsExactly(FORMER_HOLDER, COORDINATOR);
  }

  @Test
  void writesAtTheCoordinatorIfAnUpgradedNodeHasTheClaim() {
    assertThat(targetsOfTwoFailedWrites(Set.of())).containsExactly(COORDINATOR, COORDINATOR);
  }

  private List<NodeId> targetsOfTwoFailedWrites(Set<NodeId> olderNodes) {
    List<NodeId> targets = new ArrayList<>();
    Forwarder failing =
        (to, request, done) -> {
          targets.add(to);
          done.failure(ClusterException.unavailable("not sent"));
        };
    try (TestPeers peers = new TestPeers(InFlightLimits.DEFAULT)) {
      peers.previous = olderNodes;
      Parts node =
          new Parts(
              peers,
              peers.replica,
              peers.timers,
              failing,
              null,
              null,
              null,
              null,
              null,
              null,
              null);
      var claimant =
          new HolderRequest.Claimant(
              Claims.Kind.COMMAND, new Claims.Age(1, 1), 1, Level.Named.QUORUM);
      var write = new HolderRequest.Write(claimant, KEY, VectorClock.EMPTY, List.of(), false);
      Attempt attempt = new Attempt(node, new Holders(node, () -> null), claimant, Client.NONE);
      attempt.holds(FORMER_HOLDER, List.of(KEY));
      for (int i = 0; i < 2; i++) {
        attempt.write(KEY, claimant.level(), write, Completions.always(() -> {}));
      }
    }
    return targets;
  }
}
