package dev.rondo.server.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import dev.rondo.server.json.Json;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SetupChecksTest {
  private @Nullable List<Check> flaws = List.of();

  /**
   * The first three nodes are the replicas of half the slots, and the last three of the others.
   *
   * @param nodes each as "HOST,RACK,NAME,STATE"
   */
  private Verdict verdict(String... nodes) {
    List<Node> all = new ArrayList<>();
    for (String node : nodes) {
      String[] words = node.split(",", -1);
      int number = all.size() + 1;
      State state = State.valueOf(words[3]);
      String address = words[0] + ":" + number;
      all.add(new Node(new NodeId(number), address, "", words[1], state, 0, true, words[2], null));
    }
    List<NodeId> ids = all.stream().map(Node::id).toList();
    List<SlotRange> ranges =
        List.of(
            new SlotRange(0, Slots.COUNT / 2 - 1, ids.subList(0, 3)),
            new SlotRange(Slots.COUNT / 2, Slots.COUNT - 1, ids.reversed().subList(0, 3)));
    Layout layout =
        new Layout(
            ids.getFirst(),
            all,
            ranges,
            List.of(Level.Named.QUORUM),
            null,
            false,
            false,
            List.of(),
            List.of());
    return Verdict.of(new Survey(layout, Map.of(), Set.of(), 0, flaws));
  }

  private List<String> advice(String... nodes) {
    return verdict(nodes).findings().stream()
        .filter(finding -> finding.severity() == Severity.ADVICE)
        .map(Finding::text)
        .toList();
  }

  @Test
  void namesTheNodesThatFailTogetherWithAQuorum() {
    assertThat(advice("x,,a,UP", "x,,b,UP", "y,,c,UP"))
        .containsExactly("a and b have the same host, and slots lose their quorum if it fails.");
    assertThat(advice("x,r1,a,UP", "y,r2,b,UP", "z,r2,c,UP"))
        .containsExactly("b and c have the same rack, and slots lose their quorum if it fails.");
  }

  @Test
  void nodesWithoutACommonSlotMayShareAHostAndARack() {
    assertThat(advice("x,r1,a,UP", "y,r2,b,UP", "z,r3,c,UP", "x,r1,d,UP")).isEmpty();
  }

  @Test
  void liveNodesNeedUniqueNames() {
    assertThat(advice("x,,,UP", "y,,b,UP", "z,,b,UP"))
        .containsExactly(
            "There is no unique node-name on x:1.", "There is no unique node-name on y:2 and z:3.");
    assertThat(advice("x,,a,UP", "y,,b,UP", "z,,c,DOWN", "w,,c,JOINING")).isEmpty();
  }

  @Test
  void eachFlawIsAdviceThatNamesTheNode() {
    List<Check> all = List.copyOf(EnumSet.range(Check.DATA_NOT_PERSISTENT, Check.METRICS_OFF));
    flaws = all;
    Verdict verdict = verdict("x,,a,UP", "y,,b,UP", "z,,c,UP");

    assertThat(verdict.status()).isEqualTo(Verdict.Status.OK);
    assertThat(verdict.findings())
        .allMatch(finding -> finding.text().startsWith("a "))
        .extracting(Finding::finding)
        .isEqualTo(all.stream().map(Json::name).toList());
  }

  @Test
  void aClusterThatServesOnlyItsMachineGetsNoAdvice() {
    flaws = null;

    assertThat(advice("x,,,UP", "x,,,UP", "x,,,UP")).isEmpty();
  }
}
