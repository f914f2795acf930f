package dev.rondo.server.tools.cli;

import dev.rondo.server.json.Json;
import dev.rondo.server.redis.reply.RedisValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo rebalance --dry-run}: shows the data that new node weights would move. */
@Command(
    name = "rebalance",
    description = {
      "Previews how different node weights would rebalance the cluster.",
      "Give the weights with --weight, or derive them from the measured load with"
          + " --by-load. Sizes are estimates. To apply a weight, use 'rondo weigh'."
    },
    sortOptions = false)
final class RebalanceCommand implements Callable<Integer> {
  private static final int MAX_WEIGHT = 1000;
  private static final List<String> COLUMNS =
      List.of(
          "id",
          "address",
          "weight",
          "new-weight",
          "primary-slots",
          "new-primary-slots",
          "held-slots",
          "new-held-slots",
          "gains",
          "loses",
          "bytes-to-get");

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--dry-run",
      description = "Required, because the command only previews the result.")
  private boolean dryRun;

  @Option(
      names = "--weight",
      paramLabel = "NODE=WEIGHT",
      description = "Id or address of a node, and its weight from 1 to 1000. May be repeated.")
  private Map<String, Integer> weights = new LinkedHashMap<>();

  @Option(
      names = "--by-load",
      description = "Uses the weights that would have balanced the measured load.")
  private boolean byLoad;

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    if (!dryRun) {
      throw new IOException(
          "rebalance changes nothing: add --dry-run to see what other weights would move");
    }
    ClusterQueries questions = new ClusterQueries(node);
    List<Map<String, Object>> members = questions.members();
    List<String> request = new ArrayList<>(List.of("REBALANCE", "DRYRUN"));
    wanted(members, questions)
        .forEach((id, weight) -> request.addAll(List.of("WEIGHT", id, Integer.toString(weight))));
    Map<String, RedisValue> preview = node.ask(List.of(request)).getFirst().fields();
    List<Map<String, Object>> rows = new ArrayList<>();
    for (RedisValue share : ClusterQueries.field(preview, "nodes").items()) {
      Map<String, Object> row = ClusterQueries.plain(share);
      members.stream()
          .filter(member -> Objects.equals(member.get("id"), row.get("id")))
          .forEach(member -> row.put("address", AddressText.of(member)));
      rows.add(row);
    }
    show(preview, rows);
    return 0;
  }

  private void show(Map<String, RedisValue> preview, List<Map<String, Object>> rows)
      throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Map<String, Object> all = new LinkedHashMap<>();
    for (String field : List.of("primary-slots", "replica-slots", "bytes")) {
      all.put(field, ClusterQueries.scalar(ClusterQueries.field(preview, field)));
    }
    if (json) {
      all.put("nodes", rows);
      out.println(Json.of(all));
      return;
    }
    TextTable.of(COLUMNS, rows).forEach(out::println);
    out.println();
    out.println(
        "%s slots would get another owner; %s copies of slots, about %s bytes, would be sent"
            .formatted(all.get("primary-slots"), all.get("replica-slots"), all.get("bytes")));
  }

  /** The weights to ask for, by id. */
  private Map<String, Integer> wanted(List<Map<String, Object>> members, ClusterQueries questions)
      throws IOException, InterruptedException {
    Map<String, Integer> wanted = byLoad ? byLoad(members, questions) : new LinkedHashMap<>();
    weights.forEach((name, weight) -> wanted.put(idOf(name, members), weight));
    if (wanted.isEmpty()) {
      throw new IOException("weights are missing: use --weight NODE=WEIGHT or --by-load");
    }
    return wanted;
  }

  private static String idOf(String name, List<Map<String, Object>> members) {
    return members.stream()
        .filter(member -> AddressText.of(member).equals(name))
        .map(member -> String.valueOf(member.get("id")))
        .findFirst()
        .orElse(name);
  }

  /**
   * Divides each weight by the node's load per weight, relative to the average. A weight is at most
   * halved or doubled, because the measured load depends on which keys are currently hot.
   */
  private Map<String, Integer> byLoad(List<Map<String, Object>> members, ClusterQueries questions)
      throws IOException, InterruptedException {
    Map<String, Long> loads = new LinkedHashMap<>();
    for (NodeOptions.Address each : questions.liveNodes()) {
      RedisValue load = node.ask(each.host(), each.port(), List.of(List.of("HOTSPOTS"))).getFirst();
      loads.put(
          each.toString(),
          Long.parseLong(ClusterQueries.field(load.fields(), "operations-per-second").toString()));
    }
    long load = loads.values().stream().mapToLong(Long::longValue).sum();
    if (load == 0) {
      throw new IOException("the nodes have no load");
    }
    long weight =
        members.stream()
            .filter(member -> loads.containsKey(AddressText.of(member)))
            .mapToLong(RebalanceCommand::weight)
            .sum();
    Map<String, Integer> wanted = new LinkedHashMap<>();
    for (Map<String, Object> member : members) {
      long own = loads.getOrDefault(AddressText.of(member), 0L);
      if (own > 0) {
        double busyness = ((double) own / weight(member)) / ((double) load / weight);
        double factor = Math.clamp(1 / busyness, 0.5, 2);
        long rounded = Math.round(weight(member) * factor);
        wanted.put(String.valueOf(member.get("id")), Math.clamp(rounded, 1, MAX_WEIGHT));
      }
    }
    return wanted;
  }

  private static long weight(Map<String, Object> member) {
    return Long.parseLong(String.valueOf(member.get("weight")));
  }
}
