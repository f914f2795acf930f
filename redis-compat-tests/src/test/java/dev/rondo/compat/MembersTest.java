package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How nodes become members of a cluster, and what they serve and report until then. */
class MembersTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int LOG_BYTES = 1 << 20;

  private final List<Integer> ports = RondoCluster.freePorts(4);
  private final List<RondoProcess> nodes = new ArrayList<>();

  @BeforeAll
  static void requireRondo() {
    RondoProcess.requirePackaged();
  }

  @AfterEach
  void stopAll() {
    RondoProcess.closeAll(nodes);
  }

  private RondoProcess start(int place, String seeds, String... options) {
    return start(List.of(), place, seeds, options);
  }

  private RondoProcess start(List<String> jvmOptions, int place, String seeds, String... options) {
    List<String> jvm = new ArrayList<>(RondoProcess.jvmOptions("256m"));
    jvm.addAll(jvmOptions);
    List<String> all =
        new ArrayList<>(List.of("--port", port(place), "--bind", "127.0.0.1", "--seeds", seeds));
    all.addAll(List.of(options));
    RondoProcess node = RondoProcess.start(jvm, all.toArray(String[]::new));
    nodes.add(node);
    return node;
  }

  private void lose(RondoProcess node) {
    node.kill9();
    dismiss(node);
  }

  private void dismiss(RondoProcess node) {
    nodes.remove(node);
    node.close();
  }

  private String port(int place) {
    return ports.get(place).toString();
  }

  private String seeds(String host, int count) {
    return ports.stream()
        .limit(count)
        .map(port -> host + ":" + port)
        .collect(Collectors.joining(","));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(LIMIT).pollInterval(Duration.ofMillis(100)).until(condition);
  }

  private static void awaitLog(RondoProcess node, String text) {
    await(() -> node.outputTail(LOG_BYTES).contains(text));
  }

  private static Reply call(RondoProcess node, String... command) {
    try (RawClient client = node.connect()) {
      return client.call(command);
    }
  }

  private static long upNodes(RawClient client) {
    return client.call("CLUSTER", "MEMBERS").children().stream()
        .map(Reply::encode)
        .filter(member -> member.contains("\r\nup\r\n") && member.contains("\r\nlive\r\n"))
        .count();
  }

  @Test
  void onlyTheSecretAdmitsANewNode() {
    String seed = seeds("127.0.0.1", 1);
    RondoProcess first = start(0, seed, "--requirepass", "right");
    try (RawClient admin = first.connect()) {
      admin.call("AUTH", "right");
      RondoProcess stranger =
          start(1, seed, "--requirepass", "right", "--cluster-secret", "another");
      awaitLog(stranger, "the cluster's secret is different");
      assertThat(admin.call("CLUSTER", "MEMBERS").children()).hasSize(1);
      dismiss(stranger);

      start(2, seed, "--requirepass", "right");
      await(() -> upNodes(admin) == 2);
    }
  }

  @Test
  void seedsWhoseNamesResolveLateFoundOneCluster(@TempDir Path directory) throws IOException {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
    List<String> names = List.of("-Djdk.net.hosts.file=" + hosts);
    RondoProcess first = start(names, 0, seeds("late.test", 2));
    RondoProcess second = start(names, 1, seeds("late.test", 2));
    awaitLog(first, "Seeds that do not resolve or answer: [late.test:");

    Files.writeString(hosts, "127.0.0.1 localhost late.test\n");

    await(() -> RondoCluster.upNodes(first) == 2 && RondoCluster.upNodes(second) == 2);
    assertThat(first.outputTail(LOG_BYTES) + second.outputTail(LOG_BYTES))
        .doesNotContain("founding a ring of 1");
  }

  private int probe(String path) throws IOException {
    HttpURLConnection page =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + port(3) + path).toURL().openConnection();
    try {
      return page.getResponseCode();
    } finally {
      page.disconnect();
    }
  }

  /** Metrics of commands and errors appear with the first one. */
  private void assertHasMonitoredMetrics(RondoProcess node) throws IOException {
    call(node, "GET", "k");
    call(node, "GET");
    try (InputStream page =
        URI.create("http://127.0.0.1:" + port(3) + "/metrics").toURL().openStream()) {
      String metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
      MonitoringFiles.assertNameOnlyMetricsOf(metrics);
      MonitoringFiles.assertManualListsMetricsOf(metrics);
    }
  }

  private void assertServesNothing(RondoProcess node) throws IOException {
    assertThat(probe("/health")).isEqualTo(503);
    assertThat(probe("/ready")).isEqualTo(503);
    assertThat(probe("/live")).isEqualTo(200);
    assertThat(call(node, "CLUSTER", "INFO").string()).contains("cluster_state:fail");
  }

  @Test
  void probesFailWithoutARingAndWithoutAMajority() throws IOException {
    String seed = seeds("127.0.0.1", 1);
    // only a cluster with regions has all metrics
    RondoProcess watched = start(1, seed, "--admin-port", port(3), "--data-centre", "west");
    assertServesNothing(watched);

    RondoProcess other = start(0, seed);
    await(() -> RondoCluster.upNodes(watched) == 2 && probe("/health") == 200);
    assertThat(probe("/ready")).isEqualTo(200);
    Awaitility.await().atMost(LIMIT).untilAsserted(() -> assertHasMonitoredMetrics(watched));

    lose(other);
    await(() -> RondoCluster.upNodes(watched) == 1);
    assertServesNothing(watched);

    call(watched, "CONFIG", "SET", "consistency-read", "one");
    await(() -> call(watched, "GET", "k").isNull());
    assertThat(probe("/ready")).isEqualTo(200);
    assertThat(probe("/health")).isEqualTo(503);
  }

  @Test
  void aNodeThatReturnsWithAnEmptyDiskDeliversMessagesAndNamesItsReplacement() {
    String seeds = seeds("127.0.0.1", 3);
    RondoProcess first = start(0, seeds);
    start(1, seeds);
    RondoProcess lost = start(2, seeds);
    await(() -> nodes.stream().allMatch(node -> RondoCluster.upNodes(node) == 3));
    assertThat(call(first, "CLUSTER", "RANGES").children()).hasSize(3);
    call(first, "CONFIG", "SET", "notify-keyspace-events", "Ex");
    String lostId = call(lost, "CLUSTER", "MYID").string();
    lose(lost);

    RondoProcess empty = start(2, seeds);
    String emptyId = call(empty, "CLUSTER", "MYID").string();
    awaitLog(
        empty, "rondo replace %s %s".formatted(lostId.substring(0, 16), emptyId.substring(0, 16)));

    try (RawClient subscriber = empty.connect()) {
      subscriber.call("SUBSCRIBE", "chat");
      subscriber.call("SUBSCRIBE", "__keyevent@0__:expired");
      assertThat(call(first, "PUBSUB", "NUMSUB", "chat").children().get(1).integer()).isEqualTo(1);
      call(first, "PUBLISH", "chat", "hello");
      assertThat(subscriber.read().children().get(2).string()).isEqualTo("hello");
      call(first, "SET", "short", "v", "PX", "1");
      assertThat(subscriber.read().children().get(2).string()).isEqualTo("short");
    }
    assertThat(RondoProcess.command(LIMIT, "status", "--port", port(0)).output())
        .contains("rondo replace " + lostId + " " + emptyId);
    assertThat(
            RondoProcess.command(LIMIT, "replace", lostId, emptyId, "--port", port(0)).exitCode())
        .isZero();
    await(() -> RondoCluster.upNodes(first) == 3);
  }
}
