package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the command line that show the load, and change the ring, on whole nodes. */
class RingCommandsTest {
  @TempDir Path directory;
  private List<LocalNode> nodes;
  private LocalNode first;
  private LocalNode last;

  @BeforeEach
  void start() throws IOException {
    nodes = Stream.generate(() -> new LocalNode(directory)).limit(3).toList();
    first = nodes.get(0);
    last = nodes.get(2);
    for (LocalNode node : nodes) {
      node.start("--seeds", String.join(",", nodes.stream().map(LocalNode::address).toList()));
    }
    awaitRingOf(3);
    String half = "x".repeat(50_000);
    await()
        .until(() ->
            first.send("SET hot " + half, "AT ALL APPEND hot " + half).startsWith("+OK\n:100000"));
  }

  @AfterEach
  void stop() {
    LocalNode.stopAll(nodes);
  }

  private void awaitRingOf(int size) {
    await()
        .untilAsserted(() ->
            assertThat(first.send("CLUSTER PLAN"))
                .contains("\nnone\n", "\nnodes\n:" + size + "\n"));
  }

  private String output(String... words) {
    LocalNode.Ran ran = first.rondo(words);
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.out();
  }

  /** The node's weight and its new one, in a preview. */
  private String weights(LocalNode node, String option) {
    String row =
        output("rebalance", "--dry-run", option)
            .lines()
            .filter(line -> line.contains(node.address()))
            .findFirst()
            .orElseThrow();
    return String.join(" ", List.of(row.split(" +", -1)).subList(2, 4));
  }

  @Test
  void hotKeyIsListedAndWouldLowerTheWeightOfItsNode() {
    await()
        .untilAsserted(() -> {
          first.send(Stream.generate(() -> "STRLEN hot").limit(500));
          assertThat(output("hotspots", "--count", "1", "--whole-keys"))
              .contains(nodes.stream().map(LocalNode::address).toList())
              .containsPattern("busiest slots\n.*\n6093 ")
              .containsPattern("hottest keys\n.*\nhot ")
              .containsPattern("biggest values\n.*\nhot .* string ");
          assertThat(output("rebalance", "--dry-run", "--by-load"))
              .containsPattern(":\\d+ +100 +50 ");
        });

    assertThat(output("hotspots", "--json"))
        .as("all replicas have the value")
        .containsOnlyOnce("\"type\":\"string\"");
    assertThat(first.rondo("rebalance", "--by-load").err()).contains("add --dry-run");
    assertThat(first.rondo("rebalance", "--dry-run").err()).contains("weights are missing");
  }

  @Test
  void nodeGetsAnotherWeightAndIsForgottenAfterItsEnd() throws IOException {
    String id = last.send("CLUSTER MYID").lines().toList().get(1);
    String heavier = "--weight=" + last.address() + "=200";
    assertThat(weights(last, heavier)).isEqualTo("100 200");

    await().untilAsserted(() -> output("weigh", id, "200", "--wait"));
    assertThat(weights(last, heavier)).isEqualTo("200 200");
    assertThat(first.rondo("cancel").err()).contains("no change of the ring is under way");
    assertThat(first.rondo("forget", id).status()).as("a live node").isNotZero();

    last.stop();
    await().untilAsserted(() -> output("forget", id));
    awaitRingOf(2);
    await()
        .untilAsserted(() -> assertThat(first.send("AT ALL STRLEN hot")).startsWith(":100000\n"));
  }
}
