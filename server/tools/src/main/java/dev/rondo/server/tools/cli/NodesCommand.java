package dev.rondo.server.tools.cli;

import dev.rondo.server.json.Json;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo nodes}: lists the members of the cluster. */
@Command(
    name = "nodes",
    description =
        "Lists the nodes of the cluster with their ids, addresses, locations, weights"
            + " and states.",
    sortOptions = false)
final class NodesCommand implements Callable<Integer> {
  private static final List<String> COLUMNS =
      List.of("id", "address", "bus-port", "rack", "data-centre", "weight", "state", "status");

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    PrintWriter out = spec.commandLine().getOut();
    List<Map<String, Object>> rows =
        new ClusterQueries(node).members().stream().map(NodesCommand::row).toList();
    if (json) {
      out.println(Json.of(rows));
    } else {
      TextTable.of(COLUMNS, rows).forEach(out::println);
    }
    return 0;
  }

  private static Map<String, Object> row(Map<String, Object> member) {
    Map<String, Object> row = new LinkedHashMap<>();
    COLUMNS.forEach(column -> row.put(column, member.getOrDefault(column, "")));
    row.put(
        "address",
        AddressText.text(String.valueOf(member.get("ip")), String.valueOf(member.get("port"))));
    return row;
  }
}
