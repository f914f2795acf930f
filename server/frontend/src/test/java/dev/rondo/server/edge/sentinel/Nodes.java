package dev.rondo.server.edge.sentinel;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Affiliation;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.Arrays;
import java.util.List;

/** Members for the tests of this package: node N has the address 10.0.0.N. */
final class Nodes {
  private Nodes() {}

  static Member offered(int number) {
    NodeAddress address = new NodeAddress("10.0.0." + number, 6379);
    return new Member(
            new NodeId(number),
            1,
            0,
            MemberState.UP,
            address,
            address,
            "",
            "",
            1,
            0,
            ClusterVersion.CURRENT,
            0,
            0,
            false,
            LeaseShare.FULL,
            0,
            Affiliation.NONE,
            LeaseClaim.NONE)
        .withSentinelPort(26_379);
  }

  static List<Member> members(int... numbers) {
    return Arrays.stream(numbers).mapToObj(Nodes::offered).toList();
  }

  /** All clients get the first of these nodes. */
  static Masters masters(int... numbers) {
    return Masters.of(members(numbers), List.of(new NodeId(numbers[0])), true);
  }
}
