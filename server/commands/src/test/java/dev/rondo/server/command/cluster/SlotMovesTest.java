package dev.rondo.server.command.cluster;

import static dev.rondo.server.command.cluster.ClusterFixture.ONE;
import static dev.rondo.server.command.cluster.ClusterFixture.THREE;
import static dev.rondo.server.command.cluster.ClusterFixture.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView.Status;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Clients;
import dev.rondo.server.command.Clients.Client;
import dev.rondo.server.session.Handoff;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlotMovesTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final Clients clients = new Clients(_ -> List.of());
  private ClusterReport report = cluster.report();
  private final SlotMoves moves = new SlotMoves(clients.sessions, () -> report);

  private void followRingWithoutNodeTwoAsMaster() {
    List<SlotRange> ranges =
        List.of(
            new SlotRange(0, 6999, List.of(ONE, TWO)),
            new SlotRange(7000, 16_383, List.of(THREE, TWO)));
    report = new ClusterReport(ONE, cluster.report().nodes(), 9, ranges, Map.of(), 0, 0, 0, false);
    moves.follow(9);
  }

  @Test
  void clientsThatAskedGetTheWholeChangeOnceWhenAllNodesAreUp() {
    Client asking = clients.connect();
    Client other = clients.connect();
    asking.session().respVersion(RespVersion.RESP3);
    other.session().respVersion(RespVersion.RESP3);
    asking.session().handoff(Handoff.TO_ADDRESS);
    moves.follow(report.epoch());
    cluster.set(3, MemberState.CATCHING_UP, Status.LIVE);
    followRingWithoutNodeTwoAsMaster();
    assertThat(asking.takePushed()).isEmpty();

    cluster.set(3, MemberState.UP, Status.LIVE);
    followRingWithoutNodeTwoAsMaster();
    followRingWithoutNodeTwoAsMaster();

    assertThat(asking.takePushed())
        .isEqualTo(
            ">3 $9 SMIGRATED :9 *3"
                + " *3 $14 127.0.0.1:7002 $14 127.0.0.1:7001 $9 5000-6999"
                + " *3 $14 127.0.0.1:7002 $14 127.0.0.1:7003 $10 7000-10000"
                + " *3 $14 127.0.0.1:7001 $14 127.0.0.1:7003 $11 16383-16383");
    assertThat(other.takePushed()).isEmpty();
  }
}
