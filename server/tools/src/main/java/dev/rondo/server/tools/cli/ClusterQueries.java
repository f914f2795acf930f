package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.tools.client.ServerInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads the state of a cluster from a node, as plain fields: strings and numbers. */
final class ClusterQueries {
  private static final String CLUSTER_ENABLED = "cluster_enabled";
  private static final String AS_ONE_SERVER = "rondo_as_one_server";

  private final NodeOptions node;

  ClusterQueries(NodeOptions node) {
    this.node = node;
  }

  /** The fields of CLUSTER INFO. */
  Map<String, String> info() throws IOException, InterruptedException {
    return ServerInfo.fieldsOf(ask(List.of("CLUSTER", "INFO")).toString());
  }

  /** The fields of each node in CLUSTER MEMBERS, in the order of addresses. */
  List<Map<String, Object>> members() throws IOException, InterruptedException {
    List<Map<String, Object>> members = new ArrayList<>();
    for (RedisValue member : ask(List.of("CLUSTER", "MEMBERS")).items()) {
      members.add(plain(member));
    }
    members.sort(
        Comparator.<Map<String, Object>, String>comparing(member -> text(member, "ip"))
            .thenComparingLong(member -> Long.parseLong(text(member, "port"))));
    return members;
  }

  /** Whether a plan has removed a node from the ring, and it has no more requests to answer. */
  boolean hasLeft(String id) throws IOException, InterruptedException {
    return members().stream()
        .anyMatch(member -> id.equals(member.get("id")) && "left".equals(member.get("state")));
  }

  boolean isInRing(String id) throws IOException, InterruptedException {
    return ranges().stream()
        .flatMap(range -> range.nodes().stream())
        .anyMatch(node -> id.equals(node.get("id")));
  }

  boolean isCluster() throws IOException, InterruptedException {
    Map<String, String> info = ServerInfo.fieldsOf(ask(List.of("INFO", "cluster")).toString());
    return "1".equals(info.get(CLUSTER_ENABLED)) || "1".equals(info.get(AS_ONE_SERVER));
  }

  /**
   * The replicas of a slot, the one that coordinates its writes first; the node itself when it is
   * in no cluster.
   */
  List<NodeOptions.Address> replicasOf(int slot) throws IOException, InterruptedException {
    if (!isCluster()) {
      return List.of(node.address());
    }
    return ranges().stream()
        .filter(range -> range.first() <= slot && slot <= range.last())
        .flatMap(range -> range.nodes().stream())
        .map(ClusterQueries::address)
        .toList();
  }

  /** The members that can be reached; the node itself when it is in no cluster. */
  List<NodeOptions.Address> liveNodes() throws IOException, InterruptedException {
    if (!isCluster()) {
      return List.of(node.address());
    }
    return members().stream()
        .filter(member -> "live".equals(member.get("status")))
        .map(ClusterQueries::address)
        .toList();
  }

  static NodeOptions.Address address(Map<String, Object> member) {
    return new NodeOptions.Address(text(member, "ip"), Integer.parseInt(text(member, "port")));
  }

  /**
   * A range of slots with its nodes.
   *
   * @param nodes the fields of each in CLUSTER RANGES, the master first
   */
  record Range(long first, long last, List<Map<String, Object>> nodes) {}

  /** All ranges, ascending. */
  List<Range> ranges() throws IOException, InterruptedException {
    List<Range> ranges = new ArrayList<>();
    for (RedisValue shard : ask(List.of("CLUSTER", "RANGES")).items()) {
      Map<String, RedisValue> fields = shard.fields();
      List<Map<String, Object>> nodes = new ArrayList<>();
      for (RedisValue each : field(fields, "nodes").items()) {
        nodes.add(plain(each));
      }
      List<RedisValue> ends = field(fields, "slots").items();
      for (int i = 0; i + 1 < ends.size(); i += 2) {
        ranges.add(new Range(number(ends.get(i)), number(ends.get(i + 1)), nodes));
      }
    }
    ranges.sort((a, b) -> Long.compare(a.first(), b.first()));
    return ranges;
  }

  /**
   * How many keys a node holds in all databases, copies included; empty if the node does not report
   * it.
   */
  OptionalLong keysOf(String host, int port) throws InterruptedException {
    List<RedisValue> answers;
    try {
      answers = node.ask(host, port, List.of(List.of("INFO", "keyspace")));
    } catch (IOException _) {
      return OptionalLong.empty();
    }
    long keys = 0;
    for (String database : ServerInfo.fieldsOf(answers.getFirst().toString()).values()) {
      for (String figure : List.of(database.split(","))) {
        if (figure.startsWith("keys=")) {
          keys += Long.parseLong(figure.substring("keys=".length()));
        }
      }
    }
    return OptionalLong.of(keys);
  }

  /** How many damaged keys a node knows of; empty if the node does not report it. */
  OptionalLong unreadableOf(String host, int port) throws InterruptedException {
    return countOf(host, port, List.of("INFO", "persistence"), "unreadable_keys");
  }

  /** How many slots a node holds the lease of; empty if the node does not report it. */
  OptionalLong leasesOf(String host, int port) throws InterruptedException {
    return countOf(host, port, List.of("CLUSTER", "INFO"), "cluster_leases_held");
  }

  /** A numeric field of a node's reply; empty if it is missing. */
  private OptionalLong countOf(String host, int port, List<String> question, String field)
      throws InterruptedException {
    try {
      RedisValue info = node.ask(host, port, List.of(question)).getFirst();
      String count = ServerInfo.fieldsOf(info.toString()).get(field);
      return count == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(count));
    } catch (IOException _) {
      return OptionalLong.empty();
    }
  }

  /** The fields of CLUSTER PLAN. */
  Map<String, Object> plan() throws IOException, InterruptedException {
    return plain(ask(List.of("CLUSTER", "PLAN")));
  }

  /** The fields of CLUSTER PLAN of each node that answers. */
  List<Map<String, Object>> plansOfAll() throws IOException, InterruptedException {
    List<Map<String, Object>> plans = new ArrayList<>();
    for (Map<String, Object> member : members()) {
      if ("live".equals(member.get("status"))) {
        planOf(member).ifPresent(plans::add);
      }
    }
    return plans;
  }

  /** A node's CLUSTER PLAN. Empty if it is unreachable; the plan then lists it as missing. */
  private Optional<Map<String, Object>> planOf(Map<String, Object> member)
      throws InterruptedException {
    int port = Integer.parseInt(text(member, "port"));
    try {
      List<List<String>> question = List.of(List.of("CLUSTER", "PLAN"));
      return Optional.of(plain(node.ask(text(member, "ip"), port, question).getFirst()));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  /** The statistics of CLUSTER REPAIR of a node. */
  Map<String, Object> repairOf(String host, int port) throws IOException, InterruptedException {
    return plain(node.ask(host, port, List.of(List.of("CLUSTER", "REPAIR"))).getFirst());
  }

  /** Starts a comparison of all slots on a node. */
  void beginRepair(String host, int port) throws IOException, InterruptedException {
    node.textOf(node.ask(host, port, List.of(List.of("CLUSTER", "REPAIR", "START"))));
  }

  private RedisValue ask(List<String> request) throws IOException, InterruptedException {
    return node.ask(List.of(request)).getFirst();
  }

  /** A map's fields as strings and numbers. */
  static Map<String, Object> plain(RedisValue map) throws IOException {
    Map<String, Object> plain = new LinkedHashMap<>();
    map.fields().forEach((name, value) -> plain.put(name, scalar(value)));
    return plain;
  }

  /** A string or a number. */
  static Object scalar(RedisValue value) {
    return value instanceof RedisValue.Whole number ? (Object) number.value() : value.toString();
  }

  private static String text(Map<String, Object> member, String field) {
    return String.valueOf(member.get(field));
  }

  /** A field that has to be there. */
  static RedisValue field(Map<String, RedisValue> fields, String name) throws IOException {
    RedisValue value = fields.get(name);
    if (value == null) {
      throw new IOException("an answer misses the field " + name);
    }
    return value;
  }

  private static long number(RedisValue value) {
    return Long.parseLong(value.toString());
  }
}
