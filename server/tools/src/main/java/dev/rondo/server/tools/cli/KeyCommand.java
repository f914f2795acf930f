package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.admin.doctor.Agreement;
import dev.rondo.server.json.Json;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo key}: where a key lives, and whether its replicas agree. */
@Command(
    name = "key",
    description = {
      "Shows where a key is stored, and whether its replicas agree.",
      "The output has the key's slot, the node that coordinates its writes, and the"
          + " version on each replica. The value is not shown."
    },
    sortOptions = false)
final class KeyCommand implements Callable<Integer> {
  private static final String ADDRESS = "address";
  private static final String STATE = "state";
  private static final String REASON = "reason";
  private static final String VERSION = "version";
  private static final List<String> TIMES = List.of("created", "changed", "expires");
  private static final List<String> COLUMNS =
      List.of(ADDRESS, STATE, "type", "bytes", "created", "changed", "expires", VERSION);

  private static final String ABSENT = "absent";
  private static final String SILENT = "no answer";

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--database",
      paramLabel = "NUMBER",
      defaultValue = "0",
      description = "Database of the key. Default: ${DEFAULT-VALUE}")
  private int database;

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Parameters(paramLabel = "KEY", description = "Name of the key.")
  private String key = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    int slot = new Key(0, key.getBytes(UTF_8)).slot();
    List<Map<String, Object>> replicas = new ArrayList<>();
    for (NodeOptions.Address address : new ClusterQueries(node).replicasOf(slot)) {
      replicas.add(ask(address));
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("slot", slot);
    all.put("coordinator", replicas.isEmpty() ? "" : replicas.getFirst().get(ADDRESS));
    all.put("agreement", agreement(replicas));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      all.put("replicas", replicas);
      out.println(Json.of(all));
    } else {
      out.println(
          "slot %s, coordinated by %s: %s"
              .formatted(all.get("slot"), all.get("coordinator"), all.get("agreement")));
      out.println();
      TextTable.of(COLUMNS, replicas.stream().map(KeyCommand::readable).toList())
          .forEach(out::println);
      replicas.stream()
          .filter(replica -> replica.containsKey(REASON))
          .forEach(replica -> out.println(replica.get(REASON)));
    }
    return 0;
  }

  private Map<String, Object> ask(NodeOptions.Address address) throws InterruptedException {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put(ADDRESS, address.toString());
    try {
      List<List<String>> requests =
          List.of(List.of("SELECT", Integer.toString(database)), List.of("ENTRY", key));
      RedisValue entry = node.ask(address.host(), address.port(), requests).get(1);
      if (entry instanceof RedisValue.Nil) {
        row.put(STATE, ABSENT);
      } else {
        row.putAll(ClusterQueries.plain(entry));
      }
    } catch (IOException e) {
      row.put(STATE, SILENT);
      row.put(REASON, String.valueOf(e.getMessage()));
    }
    return row;
  }

  private static String agreement(List<Map<String, Object>> replicas) {
    return Agreement.of(
        replicas.stream().filter(replica -> !SILENT.equals(replica.get(STATE))).toList(),
        replicas.size());
  }

  private static Map<String, Object> readable(Map<String, Object> replica) {
    Map<String, Object> row = new LinkedHashMap<>(replica);
    for (String time : TIMES) {
      if (row.get(time) instanceof Long millis) {
        row.put(
            time,
            millis < 0
                ? ""
                : Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString());
      }
    }
    return row;
  }
}
