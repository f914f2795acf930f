package dev.rondo.server.tools.cli;

import dev.rondo.cluster.time.ClockComparison;
import dev.rondo.server.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo status}: shows the state of the cluster and of each node. */
@Command(
    name = "status",
    description = "Shows the state of the cluster, and the slots and keys of each node.",
    sortOptions = false)
final class StatusCommand implements Callable<Integer> {
  private static final String CLOCK_OFFSET = "clock-offset-ms";
  private static final String REPLACE_COMMAND = "replace-command";
  private static final List<String> COLUMNS =
      List.of(
          "address",
          "state",
          "status",
          "primary-slots",
          "replica-slots",
          "keys",
          "unreadable",
          "compared-slots",
          "differences",
          "leases");

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    ClusterQueries questions = new ClusterQueries(node);
    Map<String, String> info = questions.info();
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (Map<String, Object> member : questions.members()) {
      if (!"left".equals(member.get("state"))) {
        nodes.add(row(member, questions));
      }
    }
    Map<String, Object> status = new LinkedHashMap<>();
    status.put("state", info.getOrDefault("cluster_state", ""));
    status.put("epoch", Long.parseLong(info.getOrDefault("cluster_current_epoch", "0")));
    status.put("up", count("live", nodes));
    status.put("suspect", count("suspect", nodes));
    status.put("down", count("down", nodes));
    status.put("nodes", nodes);
    Optional<PlanProgress> plan = PlanProgress.ask(questions);
    plan.ifPresent(progress -> status.put("plan", progress.fields()));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.of(status));
    } else {
      out.println(
          "cluster %s, ring epoch %s: %s up, %s suspect, %s down"
              .formatted(
                  status.get("state"),
                  status.get("epoch"),
                  status.get("up"),
                  status.get("suspect"),
                  status.get("down")));
      plan.ifPresent(progress -> out.println(progress.line()));
      nodes.forEach(each -> wrongClock(each).ifPresent(out::println));
      if (plan.isEmpty()) {
        nodes.forEach(each -> replacement(each).ifPresent(out::println));
      }
      if ("1".equals(info.get("cluster_keep_together"))) {
        nodes.stream()
            .filter(each -> "joining".equals(each.get("state")))
            .forEach(each ->
                out.println(
                    each.get("address")
                        + " waits to replace a lost node. CLUSTER ADMIT lets it join instead"));
      }
      out.println();
      TextTable.of(COLUMNS, nodes).forEach(out::println);
    }
    return 0;
  }

  /** The command that lets a waiting node take the place of one that is down. */
  private Optional<String> replacement(Map<String, Object> row) {
    return Optional.ofNullable(row.get(REPLACE_COMMAND))
        .map(command ->
            "%s cannot join while a node is down. If that node is lost, run: %s"
                .formatted(row.get("address"), NodeOptions.addressed(command.toString(), spec)));
  }

  /** A warning about a node whose clock differs from the majority's. */
  private static Optional<String> wrongClock(Map<String, Object> row) {
    return row.get(CLOCK_OFFSET) instanceof Long millis
            && Math.abs(millis) > ClockComparison.TOLERANCE_MILLIS
        ? Optional.of(
            "the clock of %s is off by %+.1f s: correct it"
                .formatted(row.get("address"), millis / 1000.0))
        : Optional.empty();
  }

  /** A member's table row. Its key count includes replicas; unreachable nodes are not queried. */
  private static Map<String, Object> row(Map<String, Object> member, ClusterQueries questions)
      throws InterruptedException {
    String host = String.valueOf(member.get("ip"));
    String port = String.valueOf(member.get("port"));
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("address", AddressText.text(host, port));
    for (String field : List.of("state", "status", "primary-slots", "replica-slots")) {
      row.put(field, member.getOrDefault(field, ""));
    }
    if (member.get("may-replace") instanceof String lost) {
      row.put(REPLACE_COMMAND, "rondo replace %s %s".formatted(lost, member.get("id")));
    }
    if (member.get(CLOCK_OFFSET) instanceof Long millis) {
      row.put(CLOCK_OFFSET, millis);
    }
    if ("live".equals(member.get("status"))) {
      questions.leasesOf(host, Integer.parseInt(port)).ifPresent(count -> row.put("leases", count));
      OptionalLong keys = questions.keysOf(host, Integer.parseInt(port));
      keys.ifPresent(count -> row.put("keys", count));
      questions
          .unreadableOf(host, Integer.parseInt(port))
          .ifPresent(count -> row.put("unreadable", count));
      putRepair(row, questions, host, Integer.parseInt(port));
    }
    return row;
  }

  /** Adds the progress of the current anti-entropy pass, and the total of keys that differed. */
  private static void putRepair(
      Map<String, Object> row, ClusterQueries questions, String host, int port)
      throws InterruptedException {
    Map<String, Object> repair;
    try {
      repair = questions.repairOf(host, port);
    } catch (IOException _) {
      return; // the node has just failed, or the user may not ask; its row shows the rest
    }
    boolean underWay = Long.valueOf(1).equals(repair.get("under-way"));
    row.put(
        "compared-slots", underWay ? repair.get("slots-done") + "/" + repair.get("slots") : "idle");
    row.put("differences", repair.getOrDefault("differences", ""));
  }

  private static long count(String status, List<Map<String, Object>> nodes) {
    return nodes.stream().filter(node -> status.equals(node.get("status"))).count();
  }
}
