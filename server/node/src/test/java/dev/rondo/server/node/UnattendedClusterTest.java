package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.console.ConsoleApi;
import dev.rondo.server.json.JsonReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes with names, and what they do without an operator. */
@Order(1) // begins early, because it waits for a long time
class UnattendedClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @TempDir static Path directory;
  private static final List<LocalNode> NODES = new ArrayList<>();

  @BeforeAll
  static void startCluster() throws IOException {
    Stream.generate(() -> new LocalNode(directory)).limit(3).forEach(NODES::add);
    for (int i = 0; i < 3; i++) {
      start(i);
    }
  }

  private static void start(int i) throws IOException {
    NODES
        .get(i)
        .start(
            "--seeds",
            NODES.stream().map(LocalNode::address).collect(Collectors.joining(",")),
            "--node-name",
            "n" + i,
            "--shutdown-wait-time",
            "600",
            "--cluster-secret",
            "s",
            "--cluster-request-timeout",
            "10000");
  }

  @AfterAll
  static void stopCluster() {
    LocalNode.stopAll(NODES);
  }

  private final LocalNode first = NODES.get(0);

  @BeforeEach
  void awaitHealthy() {
    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(first.rondo("doctor").out())
                .startsWith("Safe")
                .contains("n0", "n1", "n2")
                .doesNotContain("joining"));
  }

  private static String page(LocalNode node, String name) throws IOException {
    try (InputStream page =
        URI.create("http://127.0.0.1:" + node.adminPort + "/api/" + name).toURL().openStream()) {
      return new String(page.readAllBytes(), UTF_8);
    }
  }

  private static void awaitText(Callable<String> source, String... parts) {
    await().atMost(LIMIT).untilAsserted(() -> assertThat(source.call()).contains(parts));
  }

  @Test
  void emptyNodeReplacesTheLostOneOfItsNameAndGetsItsSettings() throws Exception {
    first.send("ACL SETUSER ada on >hidden +@all", "AUTH ada hidden", "FLUSHALL");
    assertThat(
            first.send(
                IntStream.range(0, 500).mapToObj(i -> "SET k" + i + " " + "v".repeat(i * 4 + 1))))
        .doesNotContain("-");
    NODES.get(2).close();
    assertThat(
            first
                .rondo("config", "set", "slowlog-max-len", "77", "sentinel-password", "hidden")
                .out())
        .startsWith("OK");
    awaitText(() -> page(first, "overview"), "n2 is down.", "down-since-millis");
    assertThat(page(first, "overview")).contains("same node-name").doesNotContain("rondo replace");

    NODES.set(2, new LocalNode(directory));
    start(2);
    awaitHealthy();

    LocalNode fresh = NODES.get(2);
    // the page leaves out a node that answers late
    Map<String, ConsoleApi.Stats> figures =
        await()
            .until(
                () -> JsonReader.read(page(first, "overview"), ConsoleApi.Overview.class).figures(),
                answered -> answered.size() == 3);
    assertThat(figures.values()).extracting(ConsoleApi.Stats::keys).containsOnly(500L);
    assertThat(fresh.send("CONFIG GET slowlog-max-len")).contains("77");
    assertThat(fresh.rondo("config", "list").out())
        .contains("slowlog-max-len 77", "sentinel-password (secret)");
    awaitText(
        () -> page(fresh, "events"),
        "n2 is down.",
        "Nodes in the ring: 3.",
        "ACL SETUSER ada",
        "\"FLUSHALL from 127.0.0.1:");
    assertThat(page(fresh, "events"))
        .contains("CONFIG SHARE slowlog-max-len 77")
        .containsPattern("\"FLUSHALL from [^\"]+\",\"node\":\"n0\",\"user\":\"ada\"")
        .doesNotContain("hidden");
  }

  @Test
  void nodeServesOnWhileTheQuorumNeedsIt() throws Exception {
    NODES.get(1).stopInTurn();
    FutureTask<Boolean> stop =
        new FutureTask<>(() -> {
          NODES.get(2).stopInTurn();
          return true;
        });
    new Thread(stop).start();
    awaitText(() -> page(first, "events"), "n2 waits to stop.");
    assertThat(stop.isDone()).isFalse();

    start(1);
    assertThat(stop.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    start(2);
  }

  @Test
  void sharingNeedsThePermissionToSet() throws IOException {
    assertThat(
            first.send(
                "ACL SETUSER bob on nopass +@all -config|set",
                "AUTH bob any",
                "CONFIG SHARE timeout 1"))
        .contains("-NOPERM");
  }

  @Test
  void settingsAndEventsSurviveARestart() throws IOException {
    try (LocalNode alone = new LocalNode(directory).start()) {
      alone.send("CONFIG SHARE timeout 77", "SELECT 2", "FLUSHDB");
      alone.start("--timeout", "55");
      assertThat(alone.send("CONFIG GET timeout")).contains("77");
      assertThat(page(alone, "events")).contains("FLUSHDB (database 2)");
      assertThat(alone.rondo("config", "unset", "timeout").status()).isZero();
      assertThat(alone.send("CONFIG GET timeout")).contains("55");
    }
  }
}
