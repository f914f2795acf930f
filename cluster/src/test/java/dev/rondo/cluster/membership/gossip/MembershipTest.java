package dev.rondo.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Cluster.Peer;
import dev.rondo.cluster.membership.gossip.MembershipView.Status;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The public object's own behaviour, in small clusters. */
final class MembershipTest {
  private static final NodeId SECOND = new NodeId(2);

  private static Member member(Peer at, NodeId id) {
    return Objects.requireNonNull(at.view().member(id));
  }

  @Test
  void nodeWithItselfAsSeedIsLive() {
    Simulation simulation = new Simulation(1);
    Cluster cluster = Cluster.of(simulation, 1).formed();
    simulation.runFor(Duration.ofSeconds(2));
    Peer only = cluster.peer(0);
    assertThat(only.view().members()).hasSize(1);
    only.membership.receive(
        only.node.id(), new Message.Gossip(new byte[] {1, 2, 0, 0})); // over another name
    assertThat(only.view().live()).containsExactly(only.view().self());
  }

  @Test
  void stateAndShareSpread() {
    LeaseShare share = new LeaseShare(LeaseShare.Phase.SLOW, 7);
    Seeds.run(
        Seeds.count(20, 20),
        simulation -> {
          Cluster cluster = Cluster.of(simulation, 4).formed();
          cluster.peer(1).membership.setState(MemberState.LEAVING);
          cluster.peer(1).membership.setShare(share, 700);
          simulation.runUntil(
              "all know",
              Duration.ofSeconds(2),
              () ->
                  cluster.peers.stream()
                      .map(peer -> member(peer, SECOND))
                      .allMatch(second ->
                          second.state() == MemberState.LEAVING
                              && second.share().equals(share)
                              && second.delayMillis() == 700));
          assertThat(cluster.allLive()).isTrue();
        });
  }

  @Test
  void departedMemberIsForgottenByAll() {
    Seeds.run(
        Seeds.count(10, 10),
        simulation -> {
          Cluster cluster = new Cluster(simulation, Cluster.forgettingAfter(2000));
          for (int i = 1; i <= 4; i++) {
            cluster.add(i, List.of(Members.address(1)));
          }
          cluster.formed();
          Peer leaver = cluster.peer(1);
          leaver.membership.setState(MemberState.LEFT);
          leaver.membership.stop();
          leaver.node.vanish();
          simulation.runUntil(
              "all know that it left",
              Duration.ofSeconds(2),
              () -> cluster.running().stream().allMatch(peer -> member(peer, SECOND).hasLeft()));
          assertThat(cluster.running()).noneMatch(peer -> peer.view().isLive(SECOND));
          simulation.runFor(Duration.ofSeconds(8));
          assertThat(cluster.running()).allMatch(peer -> peer.view().members().size() == 3);

          leaver.start(); // and comes back, in a new life
          cluster.awaitAllLive(Duration.ofSeconds(5));
        });
  }

  @Test
  void listenersAreNotifiedInOrder() {
    Simulation simulation = new Simulation(3);
    Cluster cluster = Cluster.of(simulation, 3).formed();
    Peer observer = cluster.peer(0);
    List<MembershipView> chain = new ArrayList<>(List.of(observer.view()));
    List<Status> seen = new ArrayList<>();
    observer.membership.addListener((before, after) -> {
      assertThat(before).isSameAs(chain.getLast());
      assertThat(before.sameAs(after)).isFalse();
      chain.add(after);
      seen.add(after.status(SECOND));
    });
    simulation.runFor(Duration.ofSeconds(2)); // heartbeats alone are no change
    assertThat(seen).isEmpty();
    cluster.peer(1).node.vanish();
    simulation.runFor(Duration.ofSeconds(4));
    assertThat(seen).contains(Status.DOWN).doesNotContain(Status.LIVE);
    assertThat(observer.view()).isSameAs(chain.getLast());
  }

  @Test
  void listenerMayCallBackAndFail() {
    Cluster cluster = Cluster.of(new Simulation(1), 1).formed();
    Membership membership = cluster.peer(0).membership;
    List<MemberState> seen = new ArrayList<>();
    membership.addListener((_, after) -> {
      if (after.self().state() == MemberState.LEAVING) {
        membership.setState(MemberState.LEFT);
      }
      throw new IllegalStateException("as a test of what becomes of the other listeners");
    });
    membership.addListener((_, after) -> seen.add(after.self().state()));
    membership.setState(MemberState.LEAVING);
    assertThat(seen).containsExactly(MemberState.LEAVING, MemberState.LEFT);
  }

  @Test
  void malformedPacketsAreIgnored() {
    Simulation simulation = new Simulation(1);
    Cluster cluster = Cluster.of(simulation, 3).formed();
    MembershipView before = cluster.peer(0).view();
    cluster.peer(0).membership.receive(SECOND, new Message.Gossip(new byte[] {1, 9}));
    assertThat(cluster.peer(0).view()).isSameAs(before);
  }

  @Test
  void refutationsAreRare() {
    Simulation simulation = new Simulation(5);
    Cluster cluster = Cluster.of(simulation, 4).formed();
    Peer accused = cluster.peer(1);
    long first = accused.view().self().incarnation();
    for (int i = 0; i < 100; i++) {
      cluster.peer(0).membership.disconnected(SECOND);
      simulation.runFor(Duration.ofMillis(100));
    }
    assertThat(accused.view().self().incarnation() - first).isBetween(5L, 11L);
  }
}
