package dev.rondo.server.edge.sentinel;

import static dev.rondo.server.edge.sentinel.Nodes.members;
import static dev.rondo.server.edge.sentinel.Nodes.offered;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MastersTest {
  private static final List<String> CLIENTS =
      IntStream.range(0, 900).mapToObj(i -> "10.1." + i / 250 + "." + i % 250).toList();

  private static List<Long> choices(Masters masters) {
    return CLIENTS.stream().map(client -> masters.masterFor(client).id().actor()).toList();
  }

  private static List<Long> choices(List<Member> members) {
    return choices(Masters.of(members, List.of(), true));
  }

  @Test
  void spreadsClientsEvenlyWhateverTheOrderOfMembers() {
    List<Long> choices = choices(members(1, 2, 3));

    assertThat(choices.stream().collect(groupingBy(node -> node, counting())).values())
        .hasSize(3)
        .allSatisfy(clients -> assertThat(clients).isBetween(250L, 350L));
    assertThat(choices(members(3, 1, 2))).isEqualTo(choices);
  }

  @Test
  void aLossMovesOnlyTheClientsOfThatNode() {
    List<Long> before = choices(members(1, 2, 3));
    List<Long> after = choices(members(1, 3));

    assertThat(IntStream.range(0, CLIENTS.size()).filter(i -> !before.get(i).equals(after.get(i))))
        .isNotEmpty()
        .allMatch(i -> before.get(i) == 2);
  }

  @Test
  void prefersNodesThatAreUpAndThenThoseThatOfferThemselves() {
    Member catchingUp = offered(1).withState(MemberState.CATCHING_UP);
    Member returning = offered(2).withSentinelPort(0);

    assertThat(choices(List.of(catchingUp, returning, offered(3)))).containsOnly(3L);
    assertThat(choices(List.of(catchingUp, returning))).containsOnly(2L);
    assertThat(choices(List.of(catchingUp))).containsOnly(1L);
  }

  @Test
  void allClientsGetTheFirstPreferredCandidate() {
    List<NodeId> preferred = List.of(new NodeId(4), new NodeId(2), new NodeId(1));

    assertThat(choices(Masters.of(members(1, 2, 3), preferred, true))).containsOnly(2L);
  }

  @Test
  void withoutSpreadingAllClientsGetOneNode() {
    List<Long> choices = choices(Masters.of(members(1, 2, 3), List.of(), false));

    assertThat(Set.copyOf(choices)).hasSize(1);
    assertThat(choices(Masters.of(members(3, 2, 1), List.of(), false))).isEqualTo(choices);
  }

  @Test
  void listsAtMostFiveOtherSentinels() {
    assertThat(Nodes.masters(1, 2, 3, 4, 5, 6, 7, 8).sentinelsFor("10.1.0.1", new NodeId(1)))
        .hasSize(5)
        .noneMatch(each -> each.id().actor() == 1);
  }
}
