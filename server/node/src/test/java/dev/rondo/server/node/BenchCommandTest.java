package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rondo bench} on sockets. */
class BenchCommandTest {
  @TempDir Path directory;

  private static LocalNode.Ran bench(LocalNode node, String options) {
    return node.rondo(
        ("bench --sessions 50 --clients 3 --warm-up 0 --requests 200 --password secret " + options)
            .split(" "));
  }

  @Test
  void runsAsEachKindOfClient() throws IOException {
    int sentinel = LocalNode.freePort();
    String sentinels = "--servers 127.0.0.1:" + sentinel + " --sentinel-master ";
    try (LocalNode node =
        new LocalNode(directory)
            .start(
                "--requirepass",
                "secret",
                "--cluster-enabled",
                "yes",
                "--sentinel-port",
                "" + sentinel)) {
      // a new cluster refuses keys until it has a ring and leases
      LocalNode.await().until(() -> node.send("AUTH secret", "DEL absent").contains(":0"));
      // an overloaded machine may cause errors, but no losses
      assertThat(bench(node, "--json").out())
          .contains("\"requests\":200,", "\"lost\":0,\"unverified-sessions\":0")
          .contains("\"cpu\":{\"servers\":1,", "\"event-loops\":1,\"replicas\":1,");
      assertThat(bench(node, "--cluster --rate 0 --pipeline 7").out())
          .containsPattern("\nCPU time of 1 server: [\\d.]+ us per request")
          .containsPattern("\n0 of \\d+ acknowledged writes lost\n");
      LocalNode.await()
          .until(
              () -> bench(node, sentinels + "other").err().contains("knows no master named other"));
      Path svg = directory.resolve("plot.svg");
      assertThat(
              bench(node, sentinels + "mymaster --workload hashes --prefix h: --svg " + svg).out())
          .contains("total")
          .doesNotContain("unexpected", "writes lost");
      assertThat(svg).content().startsWith("<svg");
      assertThat(bench(node, "--workload churn --prefix c: --json").out())
          .contains("\"requests\":200,");
      assertThat(bench(node, "--no-fill --prefix absent: --json").out())
          .containsPattern("\"missing\":[1-9]");
      assertThat(node.rondo("bench").err()).contains("NOAUTH");
    }
  }

  @Test
  void webRequestsSucceedAndRestoreTheEventsSetting() throws IOException {
    try (LocalNode node =
        new LocalNode(directory)
            .start("--requirepass", "secret", "--notify-keyspace-events", "lK")) {
      for (Workload.Mix mix : Workload.Mix.values()) {
        if (mix.isWeb()) {
          LocalNode.Ran ran =
              bench(node, "--json --rate 0 --connections 2 --workload " + mix.label());
          assertThat(ran.err()).isEmpty();
          assertThat(ran.out())
              .contains("\"requests\":200,")
              .doesNotContainPattern("\"(errors|missing)\":[1-9]");
        }
      }
      try (RedisConnection connection =
          RedisConnection.open(
              new ServerAddress("127.0.0.1", node.port, "", "secret", null, 60_000))) {
        assertThat(connection.call("GET", "rondo-bench:views")).hasToString("400");
        assertThat(connection.call("CONFIG", "GET", "notify-keyspace-events").items().get(1))
            .hasToString("lK");
      }
    }
  }

  @Test
  void countsTheCpuTimeOfEachMemberOnce() throws IOException {
    try (LocalNode asked = new LocalNode(directory);
        LocalNode other = new LocalNode(directory)) {
      String seeds = asked.address() + "," + other.address();
      for (LocalNode node : List.of(asked, other)) {
        node.start("--requirepass", "secret", "--seeds", seeds, "--cluster-replicas", "2");
      }

      // a new cluster may refuse the first runs
      LocalNode.await()
          .untilAsserted(() ->
              assertThat(bench(asked, "--json").out())
                  .contains("\"cpu\":{\"servers\":2,", "\"event-loops\":2,\"replicas\":2,"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--prefix=",
        "--rate -1",
        "--bytes 3",
        "--realistic --bytes 500",
        "--realistic --workload growing",
        "--workload lists",
        "--ttl 5 --workload php",
        "--connections 4",
        "--servers nonsense",
        "--cluster --sentinel-master m"
      })
  void refusesWrongOptions(String options) {
    LocalNode.Ran ran = bench(new LocalNode(directory), options);
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).startsWith(options.substring(0, 6));
  }

  @Test
  void realisticSessionsAreCompressed() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      String[] words =
          "bench --realistic --sessions 1000 --clients 3 --warm-up 0 --requests 200 --json"
              .split(" ");
      LocalNode.await()
          .untilAsserted(() ->
              assertThat(node.rondo(words).out())
                  .contains("\"lost\":0,")
                  .containsPattern("\"compression-percent\":[23]\\d\\d,"));
    }
  }
}
