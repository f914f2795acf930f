package dev.rondo.server.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeadroomTest {
  private static final long MB = 1 << 20;
  private static final Layout LAYOUT = Layouts.of(1, "0u 1u 2u 3u");
  private static final TokenAllocator ALLOCATOR = new TokenAllocator(LAYOUT.self());
  private static final Ring FOUR =
      ALLOCATOR.create(
          LAYOUT.nodes().stream().map(node -> new RingNode(node.id(), 100, "", "")).toList(), 3);
  private static final Ring THREE = ALLOCATOR.leave(FOUR, new NodeId(4));

  private final Map<NodeId, Facts> facts = new HashMap<>();

  private void allHave(String field, Object value) {
    LAYOUT.nodes().forEach(node -> facts.put(node.id(), Layouts.facts(field, value)));
  }

  private String veto(boolean needsAnswers) {
    return new Headroom(new Survey(LAYOUT, facts, Set.of(), 0, null), 90, needsAnswers)
        .against(FOUR, THREE)
        .orElse("");
  }

  @ParameterizedTest
  @ValueSource(strings = {"maxmemory", "maxmemory-database 3"})
  void threeNodesNeedRoomForAThirdMore(String setting) {
    allHave("limits", List.of(new Facts.Limit(setting, 60 * MB, 100 * MB)));
    assertThat(veto(true)).isEmpty();
    allHave("limits", List.of(new Facts.Limit(setting, 72 * MB, 100 * MB)));
    assertThat(veto(true))
        .containsPattern("rondo-0 would grow from 72.0 MB to 9[4-8]")
        .contains(setting + ": 100.0 MB")
        .doesNotContain("rondo-3");
  }

  @Test
  void oneSmallDiskIsEnough() {
    allHave("disk", new Facts.Disk(60 * MB, 50 * MB, 10 * MB, false, true, 100, null));
    assertThat(veto(true)).isEmpty();
    facts.put(
        new NodeId(2),
        Layouts.facts("disk", new Facts.Disk(60 * MB, 50 * MB, 30 * MB, false, true, 100, null)));
    assertThat(veto(true)).contains("rondo-1", "usable disk: 80.0 MB").doesNotContain("rondo-0");
  }

  @Test
  void compressedDataNeedsItsPlainSizeOnlyOnANodeThatDoesNotCompress() {
    LAYOUT.nodes().forEach(node -> facts.put(node.id(), saving(120 * MB)));
    assertThat(veto(true)).isEmpty();
    facts.put(new NodeId(2), saving(null));
    assertThat(veto(true)).contains("rondo-1", "usable disk").doesNotContain("rondo-0");
  }

  private static Facts saving(@Nullable Long savedBytes) {
    return Layouts.facts(
        Map.of(
            "disk", new Facts.Disk(60 * MB, 50 * MB, 10 * MB, false, true, 300, savedBytes),
            "memory", new Facts.Memory((savedBytes == null ? 60 : 180) * MB, 0, 0, 0, 0, null)));
  }

  @Test
  void theReplicasOfALostNodeGiveItsSize() {
    allHave("limits", List.of(new Facts.Limit("maxmemory", 72, 100)));
    facts.remove(new NodeId(4));
    assertThat(veto(false)).contains("maxmemory: 100 bytes");
  }

  @Test
  void aSilentNodeHasNoKnownRoom() {
    assertThat(veto(true)).contains("rondo-0 does not answer");
    assertThat(veto(false)).isEmpty();
  }
}
