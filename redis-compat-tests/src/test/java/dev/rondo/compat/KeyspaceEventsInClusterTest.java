package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.EventCollector;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Keyspace notifications of a cluster whose nodes come and go. */
@ReusesCluster
class KeyspaceEventsInClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration GRACE = Duration.ofSeconds(Effort.of(1, 2));
  private static final int KEYS = Effort.of(45, 600);

  @Test
  void successorPublishesExpiriesAfterFailure() {
    RondoCluster cluster = ReusedCluster.take();
    choose(cluster.node(0), "Ex");
    try (EventCollector one = EventCollector.on(cluster.node(0), "*");
        EventCollector other = EventCollector.on(cluster.node(1), "*");
        RawClient client = cluster.node(0).connect()) {
      // in a pipeline, because an expiry just before the failover may be published twice
      String ttl = "" + Effort.of(4_000, 8_000);
      assertThat(
              client.callAll(
                  IntStream.range(0, KEYS).mapToObj(i -> List.of("SET", "k" + i, "v", "PX", ttl))))
          .containsOnly(Reply.line("+OK"));
      cluster.node(2).kill9();
      assertToldOnce("k", one, other);
      cluster.node(2).restart();
      cluster.awaitAllUp();
      assertToldOnce("k", one, other);
    }
  }

  @Test
  void returningNodeReceivesLatestSetting() {
    RondoCluster cluster = ReusedCluster.take();
    cluster.node(2).stop();
    choose(cluster.node(0), "E$x");
    cluster.node(2).restart();
    cluster.awaitAllUp();
    Awaitility.await().atMost(LIMIT).until(() -> setting(cluster.node(2)).equals("$xE"));
    try (EventCollector one = EventCollector.on(cluster.node(0), "expired");
        EventCollector other = EventCollector.on(cluster.node(2), "expired");
        RawClient client = cluster.node(1).connect()) {
      for (int i = 0; i < KEYS; i++) {
        client.call("SET", "again" + i, "v", "PX", "500");
      }
      assertToldOnce("again", one, other);
    }
  }

  private static void choose(RondoProcess node, String classes) {
    try (RawClient client = node.connect()) {
      assertThat(client.call("CONFIG", "SET", "notify-keyspace-events", classes))
          .isEqualTo(Reply.line("+OK"));
    }
  }

  private static String setting(RondoProcess node) {
    try (RawClient client = node.connect()) {
      List<Reply> pair = client.call("CONFIG", "GET", "notify-keyspace-events").children();
      return pair.get(1).string();
    }
  }

  private static void assertToldOnce(String prefix, EventCollector... collectors) {
    Map<String, Long> once =
        IntStream.range(0, KEYS)
            .boxed()
            .collect(Collectors.toMap(i -> "expired " + prefix + i, _ -> 1L));
    Awaitility.await()
        .during(GRACE)
        .pollInterval(Duration.ofMillis(250))
        .atMost(LIMIT)
        .untilAsserted(() -> {
          for (EventCollector collector : collectors) {
            assertThat(counts(collector, prefix)).containsExactlyInAnyOrderEntriesOf(once);
          }
        });
  }

  /** Omits the keys of earlier tests, because a failover repeats the last seconds' expiries. */
  private static Map<String, Long> counts(EventCollector collector, String prefix) {
    return collector.counts().entrySet().stream()
        .filter(event -> event.getKey().matches("\\w+ " + prefix + "\\d+"))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
