package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Changes a cluster's ring and queries its nodes' progress and data. */
final class ChangingRing {
  /** How many copies there are of each key. */
  static final int REPLICAS = 3;

  private static final int VALUE_BYTES = 2_000;
  private static final int BATCH = 200;
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private final RondoCluster cluster;

  ChangingRing(RondoCluster cluster) {
    this.cluster = cluster;
  }

  /** Where the first nodes of the cluster are. */
  List<InetSocketAddress> addresses(int nodes) {
    return cluster.nodes().subList(0, nodes).stream().map(RondoProcess::address).toList();
  }

  /** Writes as many keys of 2 KB. Cold nodes on a busy machine may refuse the first ones. */
  void fill(int keys) {
    String value = "x".repeat(VALUE_BYTES);
    try (RawClient client = RawClient.connect(cluster.node(0).address())) {
      for (int from = 0; from < keys; from += BATCH) {
        List<List<String>> writes =
            IntStream.range(from, Math.min(keys, from + BATCH))
                .mapToObj(i -> List.of("SET", "filled:" + i, value))
                .toList();
        Awaitility.await()
            .pollInSameThread()
            .untilAsserted(
                () -> assertThat(client.callAll(writes.stream())).containsOnly(Reply.line("+OK")));
      }
    }
  }

  static Reply call(RondoProcess node, String... command) {
    try (RawClient client = RawClient.connect(node.address())) {
      return client.call(command);
    }
  }

  /** Asks a node to begin a change; answers {@code OK}, or why not. */
  static String begin(RondoProcess node, String... change) {
    String[] command = new String[change.length + 1];
    command[0] = "CLUSTER";
    System.arraycopy(change, 0, command, 1, change.length);
    Reply reply = call(node, command);
    return reply.text() == null ? reply.string() : reply.text();
  }

  static String id(RondoProcess node) {
    return call(node, "CLUSTER", "MYID").string();
  }

  private static Map<String, String> plan(RondoProcess node) {
    Map<String, String> fields = new HashMap<>();
    List<Reply> pairs = call(node, "CLUSTER", "PLAN").children();
    for (int i = 0; i + 1 < pairs.size(); i += 2) {
      Reply value = pairs.get(i + 1);
      fields.put(
          pairs.get(i).string(),
          value.type() == ':' ? Long.toString(value.integer()) : value.string());
    }
    return fields;
  }

  /** A field of what a node says of the plan in progress, empty for one that it does not have. */
  static String figure(RondoProcess node, String name) {
    return plan(node).getOrDefault(name, "");
  }

  /** Whether a node knows of no plan, and of so many nodes in the ring. */
  static boolean isDone(RondoProcess node, int nodes) {
    Map<String, String> plan = plan(node);
    return "none".equals(plan.get("kind")) && Integer.toString(nodes).equals(plan.get("nodes"));
  }

  /** Waits until the first three nodes know a ring of so many, or the load has failed. */
  void awaitNodes(int nodes, SteadyLoad load) {
    await(
        nodes + " nodes are in the ring",
        () ->
            !load.failures().isEmpty()
                || cluster.nodes().subList(0, 3).stream().allMatch(node -> isDone(node, nodes)));
    assertThat(load.failures()).isEmpty();
  }

  /** Lets a node leave, and ends it when nothing is left on it. */
  void leave(int node, SteadyLoad load) {
    RondoProcess leaving = cluster.node(node);
    int before = cluster.nodes().size();
    String id = id(leaving);
    await("it may leave", () -> begin(cluster.node(0), "LEAVE", id).equals("OK"));
    awaitNodes(before - 1, load);
    await(leaving + " has dropped what it had", () -> rows(leaving) == 0);
    cluster.remove(node);
  }

  /**
   * Waits until three nodes have all that was filled in and acknowledged, and demands that they
   * have nothing else: as many nodes as replicas, so each has a copy of every key.
   */
  void assertHolds(int filled, SteadyLoad load) {
    assertThat(cluster.nodes()).hasSize(REPLICAS);
    Equality.repairAfterKill(addresses(REPLICAS), load.acknowledged());
    Equality.await(addresses(REPLICAS), load.acknowledged());
    long keys = (long) filled + load.acknowledged().size();
    assertThat(cluster.nodes().stream().map(ChangingRing::rows)).containsOnly(keys);
  }

  static void await(String what, Supplier<Boolean> condition) {
    Awaitility.await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(150)).until(condition::get);
  }

  /** How many rows a node itself has in all databases. */
  static long rows(RondoProcess node) {
    return call(node, "INFO", "keyspace")
        .string()
        .lines()
        .filter(line -> line.startsWith("db"))
        .mapToLong(line -> Long.parseLong(line.replaceAll(".*keys=(\\d+),.*", "$1")))
        .sum();
  }
}
