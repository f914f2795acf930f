package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.rondo.server.admin.console.ConsoleApi;
import dev.rondo.server.admin.doctor.Layout.State;
import dev.rondo.server.admin.doctor.Verdict;
import dev.rondo.server.json.JsonReader;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What the console's API reports of several nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleClusterTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private List<LocalNode> nodes = List.of();
  private ConsoleClient console;

  @BeforeAll
  void startThreeOfFourNodes(@TempDir Path directory) throws IOException {
    nodes = Stream.generate(() -> new LocalNode(directory)).limit(4).toList();
    String seeds = nodes.stream().limit(3).map(LocalNode::address).collect(Collectors.joining(","));
    nodes.forEach(node -> node.with("--seeds", seeds, "--cluster-request-timeout", "10000"));
    for (LocalNode node : nodes.subList(0, 3)) {
      node.start();
    }
    console = new ConsoleClient(http, nodes.getFirst());
    LocalNode.await().until(() -> verdict().safe());
  }

  @AfterAll
  void stop() {
    http.close();
    LocalNode.stopAll(nodes);
  }

  private Verdict verdict() throws Exception {
    return JsonReader.read(console.read("overview"), ConsoleApi.Overview.class).verdict();
  }

  private long nodesInRing() throws Exception {
    return JsonParser.parseString(console.read("ring"))
        .getAsJsonObject()
        .getAsJsonArray("runs")
        .asList()
        .stream()
        .flatMap(run -> run.getAsJsonObject().getAsJsonArray("replicas").asList().stream())
        .distinct()
        .count();
  }

  /** On a busy machine, a node may really be late with its answer; that is a risk. */
  private boolean isHealthy(Verdict.OfNode node) {
    return node.address().equals(nodes.getLast().address())
        ? node.state() != State.SILENT && node.state() != State.DOWN
        : node.state() == State.UP;
  }

  @Test
  void aHealthyJoinPutsNothingAtRisk() throws Exception {
    List<Verdict> beforeSwitch = new ArrayList<>();
    nodes.getLast().start();
    LocalNode.await()
        .until(() -> {
          Verdict verdict = verdict();
          boolean hasJoined = nodesInRing() == nodes.size();
          if (!hasJoined && verdict.nodes().stream().allMatch(this::isHealthy)) {
            beforeSwitch.add(verdict);
          }
          return hasJoined;
        });

    assertThat(beforeSwitch)
        .extracting(Verdict::summary)
        .noneMatch(text -> text.startsWith("At risk"));
  }

  @Test
  @Order(1) // needs a cluster of three nodes
  void theFlushOfAScriptIsAnEventWhereverItRuns() throws Exception {
    // one node executes all scripts, so the others forward them
    for (LocalNode node : nodes.subList(0, 3)) {
      LocalNode.await()
          .untilAsserted(() ->
              assertThat(node.send("EVAL \"return redis.call('flushdb')\" 1 k")).startsWith("+"));
    }
    LocalNode.await()
        .untilAsserted(() ->
            assertThat(console.read("events")).containsPattern("FLUSHDB[^}]*\\(forwarded\\)"));
  }
}
