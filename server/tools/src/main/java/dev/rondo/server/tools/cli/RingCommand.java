package dev.rondo.server.tools.cli;

import dev.rondo.server.json.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo ring}: shows which nodes have which slots. */
@Command(
    name = "ring",
    description = {
      "Shows the slot ranges and the nodes that store each of them.",
      "The first node of a range currently coordinates its writes; the others are replicas."
    },
    sortOptions = false)
final class RingCommand implements Callable<Integer> {
  private static final List<String> COLUMNS = List.of("first", "last", "count", "replicas");
  private static final String ONLINE = "online";

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    PrintWriter out = spec.commandLine().getOut();
    List<ClusterQueries.Range> ranges = new ClusterQueries(node).ranges();
    if (json) {
      out.println(Json.of(ranges.stream().map(RingCommand::fields).toList()));
      return 0;
    }
    List<Map<String, Object>> rows = new ArrayList<>();
    for (ClusterQueries.Range range : ranges) {
      Map<String, Object> row = fields(range);
      row.put(
          "replicas",
          range.nodes().stream().map(RingCommand::shown).collect(Collectors.joining("  ")));
      rows.add(row);
    }
    TextTable.of(COLUMNS, rows).forEach(out::println);
    return 0;
  }

  private static Map<String, Object> fields(ClusterQueries.Range range) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("first", range.first());
    fields.put("last", range.last());
    fields.put("count", range.last() - range.first() + 1);
    fields.put("replicas", range.nodes().stream().map(RingCommand::replica).toList());
    return fields;
  }

  private static Map<String, Object> replica(Map<String, Object> node) {
    Map<String, Object> replica = new LinkedHashMap<>();
    replica.put("id", node.getOrDefault("id", ""));
    replica.put("address", AddressText.of(node));
    replica.put("health", node.getOrDefault("health", ""));
    return replica;
  }

  private static String shown(Map<String, Object> node) {
    Object health = node.getOrDefault("health", "");
    return AddressText.of(node) + (ONLINE.equals(health) ? "" : " (" + health + ")");
  }
}
