package dev.rondo.server.tools.cli;

import dev.rondo.server.json.Json;
import dev.rondo.server.redis.reply.RedisValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo hotspots}: where the load of a cluster is. */
@Command(
    name = "hotspots",
    description = {
      "Shows the load of each node, and the cluster's hot slots and hot keys.",
      "It also lists the largest stored values. Request rates are estimates, averaged over about the last minute."
    },
    sortOptions = false)
final class HotspotsCommand implements Callable<Integer> {
  private static final String OPERATIONS = "operations-per-second";
  private static final String BYTES = "bytes-per-second";
  private static final String SEARCHED = "searched-percent";

  // The nodes get about three seconds to search their data.
  private static final int MAX_ROUNDS = 12;
  private static final Duration ROUND = Duration.ofMillis(250);

  private static final List<String> NODES = List.of("address", OPERATIONS, BYTES);
  private static final List<String> SLOTS = List.of("slot", "address", OPERATIONS, BYTES);
  private static final List<String> HOT_KEYS =
      List.of("key", "database", "address", OPERATIONS, "at-least");
  private static final List<String> BIG_KEYS =
      List.of("key", "database", "address", "type", "bytes", "elements");

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "10",
      description = "Number of entries in each list, up to 128. Default: ${DEFAULT-VALUE}")
  private int count;

  @Mixin private KeyNames keyNames = new KeyNames();

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final List<Map<String, Object>> nodes = new ArrayList<>();
  private final List<Map<String, Object>> slots = new ArrayList<>();
  private final List<Map<String, Object>> hotKeys = new ArrayList<>();
  private final List<Map<String, Object>> bigKeys = new ArrayList<>();

  /** Of the slowest node. */
  private long searchedPercent;

  @Override
  public Integer call() throws Exception {
    List<NodeOptions.Address> live = new ClusterQueries(node).liveNodes();
    askAll(live);
    for (int round = 1; searchedPercent < 100 && round < MAX_ROUNDS; round++) {
      RondoCli.sleeperOf(spec).sleep(ROUND);
      askAll(live);
    }
    keepLargest(slots, OPERATIONS);
    keepLargest(hotKeys, OPERATIONS);
    sortLargestFirst(bigKeys, "bytes");
    keepOneOfEach(bigKeys);
    keepLargest(bigKeys, "bytes");
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> all = new LinkedHashMap<>();
      all.put("nodes", nodes);
      all.put("slots", slots);
      all.put("hot-keys", hotKeys);
      all.put("big-keys", bigKeys);
      all.put(SEARCHED, searchedPercent);
      out.println(Json.of(all));
    } else {
      TextTable.of(NODES, nodes).forEach(out::println);
      show("busiest slots", SLOTS, slots, out);
      show("hottest keys", HOT_KEYS, hotKeys, out);
      show("biggest values", BIG_KEYS, bigKeys, out);
      if (searchedPercent < 100) {
        out.printf(
            "%nthe search for big values is %d%% complete: run this again later%n",
            searchedPercent);
      }
    }
    return 0;
  }

  private void askAll(List<NodeOptions.Address> live) throws IOException, InterruptedException {
    List.of(nodes, slots, hotKeys, bigKeys).forEach(List::clear);
    searchedPercent = 100;
    for (NodeOptions.Address address : live) {
      ask(address);
    }
  }

  private void ask(NodeOptions.Address address) throws IOException, InterruptedException {
    List<String> request = List.of("HOTSPOTS", "COUNT", Integer.toString(count));
    Map<String, RedisValue> load =
        node.ask(address.host(), address.port(), List.of(request)).getFirst().fields();
    Map<String, Object> row = at(address);
    for (String field : List.of(OPERATIONS, BYTES)) {
      row.put(field, ClusterQueries.scalar(ClusterQueries.field(load, field)));
    }
    nodes.add(row);
    addAll(load, "slots", address, slots);
    addAll(load, "hot-keys", address, hotKeys);
    addAll(load, "big-keys", address, bigKeys);
    RedisValue searched = load.get(SEARCHED);
    if (searched != null) {
      searchedPercent = Math.min(searchedPercent, Long.parseLong(searched.toString()));
    }
  }

  private void addAll(
      Map<String, RedisValue> load,
      String part,
      NodeOptions.Address address,
      List<Map<String, Object>> into)
      throws IOException {
    for (RedisValue each : ClusterQueries.field(load, part).items()) {
      Map<String, Object> row = at(address);
      row.putAll(ClusterQueries.plain(each));
      if (each.fields().get("key") instanceof RedisValue.Text key) {
        row.put("key", keyNames.of(key.bytes()));
      }
      into.add(row);
    }
  }

  private static Map<String, Object> at(NodeOptions.Address address) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("address", address.toString());
    return row;
  }

  private void keepLargest(List<Map<String, Object>> rows, String field) {
    sortLargestFirst(rows, field);
    if (rows.size() > count) {
      rows.subList(count, rows.size()).clear();
    }
  }

  private static void sortLargestFirst(List<Map<String, Object>> rows, String field) {
    rows.sort(
        Comparator.comparingLong(
                (Map<String, Object> row) -> Long.parseLong(String.valueOf(row.get(field))))
            .reversed());
  }

  /** Keeps only the first report of a value that several replicas reported. */
  private static void keepOneOfEach(List<Map<String, Object>> rows) {
    Set<List<Object>> met = new HashSet<>();
    rows.removeIf(
        row -> !met.add(List.of(row.getOrDefault("database", 0), row.getOrDefault("key", ""))));
  }

  private static void show(
      String title, List<String> columns, List<Map<String, Object>> rows, PrintWriter out) {
    if (!rows.isEmpty()) {
      out.println();
      out.println(title);
      TextTable.of(columns, rows).forEach(out::println);
    }
  }
}
