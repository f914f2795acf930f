package dev.rondo.server.tools.cli;

import dev.rondo.server.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo repair}: makes all nodes compare and repair their replicas. */
@Command(
    name = "repair",
    description = {
      "Starts anti-entropy repair on all nodes.",
      "The nodes compare their replicas and repair any differences. They also do this"
          + " periodically in the background; this command starts it immediately."
    },
    sortOptions = false)
final class RepairCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(500);

  private static final List<String> COLUMNS =
      List.of(
          "address",
          "slots-done",
          "slots",
          "remaining-millis",
          "incomplete-slots",
          "differences",
          "mended",
          "failures",
          "bytes",
          "purged");

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--wait",
      description = "Shows the progress and waits until the repair has finished.")
  private boolean waits;

  @Option(names = "--status", description = "Shows the progress without starting a repair.")
  private boolean onlyStatus;

  @Option(names = "--json", description = "Prints JSON, one line per progress report.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** A node that answers. */
  private record Place(String host, int port) {}

  @Override
  public Integer call() throws Exception {
    ClusterQueries questions = new ClusterQueries(node);
    List<Place> places = new ArrayList<>();
    for (Map<String, Object> member : questions.members()) {
      if ("live".equals(member.get("status"))) {
        int port = Integer.parseInt(String.valueOf(member.get("port")));
        places.add(new Place(String.valueOf(member.get("ip")), port));
      }
    }
    if (!onlyStatus) {
      for (Place place : places) {
        questions.beginRepair(place.host(), place.port());
      }
    }
    List<Map<String, Object>> rows = rows(places, questions);
    show(rows);
    while (waits && isUnderWay(rows)) {
      RondoCli.sleeperOf(spec).sleep(POLL);
      rows = rows(places, questions);
      show(rows);
    }
    boolean complete = rows.stream().allMatch(row -> Long.valueOf(0).equals(row.get(INCOMPLETE)));
    return waits && !complete ? 1 : 0;
  }

  private static final String INCOMPLETE = "incomplete-slots";

  private static List<Map<String, Object>> rows(List<Place> places, ClusterQueries questions)
      throws IOException, InterruptedException {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Place place : places) {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("address", AddressText.text(place.host(), Integer.toString(place.port())));
      row.putAll(questions.repairOf(place.host(), place.port()));
      rows.add(row);
    }
    return rows;
  }

  private static boolean isUnderWay(List<Map<String, Object>> rows) {
    return rows.stream().anyMatch(row -> Long.valueOf(1).equals(row.get("pressed")));
  }

  private void show(List<Map<String, Object>> rows) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.of(rows));
    } else {
      TextTable.of(COLUMNS, rows).forEach(out::println);
      out.println();
    }
  }
}
