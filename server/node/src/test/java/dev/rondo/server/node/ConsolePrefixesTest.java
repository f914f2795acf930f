package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.census.ClusterKeys;
import dev.rondo.server.admin.console.ConsoleApi.KeyGroups;
import dev.rondo.server.json.JsonReader;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The figures of the console's page Keys equal what a client finds by a full scan. */
class ConsolePrefixesTest {
  private static final long SEED = 7;
  private static final String FILL = "return redis.call('SET', KEYS[1], string.rep('v', ARGV[1]))";

  @TempDir Path directory;

  private final List<LocalNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    LocalNode.stopAll(nodes);
  }

  private LocalNode single() throws IOException {
    nodes.add(new LocalNode(directory));
    return nodes.getFirst().start();
  }

  /** Starts more nodes, and waits until the ring has them all. */
  private void growTo(int size) throws IOException {
    int running = nodes.size();
    Stream.generate(() -> new LocalNode(directory)).limit(size - running).forEach(nodes::add);
    String seeds = nodes.stream().limit(3).map(LocalNode::address).collect(Collectors.joining(","));
    for (LocalNode node : nodes.subList(running, size)) {
      node.with("--seeds", seeds, "--cluster-request-timeout", "10000").start();
    }
    LocalNode.await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> {
          String overview = page("overview");
          return overview.split("\"state\":\"up\"", -1).length > size
              && !overview.contains("\"change\":");
        });
  }

  /** Writes strings whose names end in a number. */
  private void write(String prefix, int keys, IntSupplier bytes) throws IOException {
    for (int first = 0; first < keys; first += 200) {
      String replies =
          nodes
              .getFirst()
              .send(
                  IntStream.range(first, Math.min(keys, first + 200))
                      .mapToObj(i ->
                          "AT ALL EVAL \"%s\" 1 %s%d %d"
                              .formatted(FILL, prefix, i, bytes.getAsInt())));
      assertThat(replies).doesNotContain("-");
    }
  }

  private String page(String name) throws IOException {
    URI page = URI.create("http://127.0.0.1:" + nodes.getFirst().adminPort + "/api/" + name);
    try (InputStream body = page.toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private ClusterKeys census(String name) {
    return LocalNode.await()
        .until(
            () -> JsonReader.read(page(name), KeyGroups.class).census(),
            census -> census.slots() == Slots.COUNT);
  }

  private List<String> rows() {
    return census("prefixes").rows().stream()
        .map(row ->
            "%d %s %d %d"
                .formatted(
                    row.database(), row.prefix(), row.counted().keys(), row.counted().withoutTtl()))
        .toList();
  }

  @Test
  void countIsReusedUntilItIsOldOrADatabaseIsFlushed() throws IOException {
    LocalNode node = single();
    node.send(IntStream.range(0, 100).mapToObj("SET sess:%d v EX 100000"::formatted));
    node.send("DEL sess:0", "SELECT 3", "MSET cart:1 v cart:2 v cart:3 v");
    assertThat(rows()).containsExactly("0 sess: 99 0", "3 cart: 3 3");

    node.send("SELECT 3", "FLUSHDB");
    assertThat(rows()).containsExactly("0 sess: 99 0");

    node.send("DEL sess:1");
    node.clockOffset(Duration.ofHours(1));
    LocalNode.await().untilAsserted(() -> assertThat(rows()).containsExactly("0 sess: 98 0"));
  }

  @Test
  void largeKeysAreListedAfterAFlushOfAnotherDatabaseASwapAndARestart() throws IOException {
    LocalNode node = single();
    write("export:", 5, () -> 100_000);
    node.send(
        IntStream.range(0, 3000).mapToObj("SADD followers member-with-a-long-name-%d"::formatted));

    for (String change : List.of("FLUSHDB", "SWAPDB 5 6", "restart")) {
      if (change.equals("restart")) {
        node.start();
      } else {
        node.send("SELECT 5", "SET other v", change);
      }

      assertThat(census("prefixes").rows().stream().mapToLong(ClusterKeys.Row::largeKeys).sum())
          .isEqualTo(6);
      assertThat(page("keys")).as(change).contains("export:0", "export:4", "\"elements\":3000");
    }
    node.start();
    LocalNode.await()
        .untilAsserted(() ->
            assertThat(node.rondo("hotspots", "--whole-keys").out())
                .contains("export:3", "followers"));
  }

  @Test
  void figuresEqualAFullScanOnThreeNodesAndAfterTwoMoreHaveJoined() throws IOException {
    Random random = new Random(SEED);
    growTo(3);
    write("equal:", 1500, () -> 2000);
    write("uniform:", 1000, () -> random.nextInt(1000, 4000));
    write(
        "pareto:", 1000, () -> (int) Math.min(1e6, 1000 / Math.pow(1 - random.nextDouble(), 0.9)));
    write("outlier:", 500, () -> random.nextInt(200) == 0 ? 1_000_000 : 1000);
    write("export:", 6, () -> 2_000_000);
    write("{jobs}:", 1000, () -> 1000);
    Map<String, List<Long>> sizes = scan();
    assertThat(sizes).hasSize(6);

    for (int size : List.of(3, 5)) {
      growTo(size);
      // a replica may still have been applying a write when the first count began
      LocalNode.await().untilAsserted(() -> assertEqual(census("prefixes"), sizes));
      assertThat(census("count").keys()).isEqualTo(5006);
      assertThat(census("count").rows()).isEmpty();
      assertThat(page("keys"))
          .contains(IntStream.range(0, 6).mapToObj(i -> "export:" + i).toList());
    }
  }

  /** The lengths of all values, by prefix. */
  private Map<String, List<Long>> scan() throws IOException {
    LocalNode node = nodes.getFirst();
    List<String> keys = node.send("KEYS *").lines().filter(line -> line.contains(":")).toList();
    List<String> lengths = node.send(keys.stream().map("STRLEN %s"::formatted)).lines().toList();
    Map<String, List<Long>> sizes = new TreeMap<>();
    for (int i = 0; i < keys.size(); i++) {
      sizes
          .computeIfAbsent(keys.get(i).replaceAll("\\d", ""), _ -> new ArrayList<>())
          .add(Long.parseLong(lengths.get(i).substring(1)));
    }
    return sizes;
  }

  private static void assertEqual(ClusterKeys census, Map<String, List<Long>> sizes) {
    assertThat(census.rows())
        .extracting(ClusterKeys.Row::prefix)
        .containsExactlyInAnyOrderElementsOf(sizes.keySet());
    for (ClusterKeys.Row row : census.rows()) {
      List<Long> scanned = sizes.get(row.prefix());
      assertThat(row.estimated().keys()).as("%s, seed %d", row, SEED).isEqualTo(scanned.size());
      assertThat(row.largeKeys())
          .as("%s", row)
          .isEqualTo(scanned.stream().filter(bytes -> bytes >= 64 << 10).count());
      // the console also counts the names, and a few bytes for each value
      assertThat(row.estimated().bytes())
          .as("%s", row)
          .isCloseTo(
              scanned.stream().mapToLong(Long::longValue).sum(), Percentage.withPercentage(10));
    }
  }
}
