package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupName;
import dev.rondo.server.redis.client.RedisValue;
import dev.rondo.server.support.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo backup}: makes nodes write a backup while they run. */
@Command(
    name = "backup",
    description = {
      "Makes a node, or all nodes of its cluster, write a backup while they run.",
      "Each node writes its part to its own disk, below its setting backup-dir, to",
      "DIR/NAME/NODE-ID. Files that its last backup in DIR has are linked, not copied."
    },
    sortOptions = false)
final class BackupCommand implements Callable<Integer> {
  private static final List<String> COLUMNS =
      List.of("address", "result", "files", "bytes", "copied-bytes", "took-millis", "directory");
  private static final int MAX_AT_ONCE = 8;

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      defaultValue = "",
      description = "Directory on each node's disk. Default: the node's backup-dir")
  private String directory = "";

  @Option(names = "--all-nodes", description = "Writes a backup of all nodes of the cluster.")
  private boolean allNodes;

  @Option(
      names = "--keep",
      paramLabel = "N",
      defaultValue = "0",
      description = "Deletes all but the N latest backups of each node in DIR. Default: none")
  private int keep;

  @Option(names = "--full", description = "Copies all files, also those that the last backup has.")
  private boolean full;

  @Option(
      names = "--limit-seconds",
      defaultValue = "3600",
      description = "How long a node may take. Default: ${DEFAULT-VALUE}")
  private int limitSeconds;

  @Option(names = "--json", description = "Prints JSON, on one line.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    String name = BackupName.of(InstantSource.system().instant());
    List<Map<String, Object>> unreachable = new ArrayList<>();
    List<NodeOptions.Address> nodes = nodes(unreachable);
    List<Map<String, Object>> rows = writeAll(nodes, name);
    boolean complete =
        rows.stream().allMatch(row -> "ok".equals(row.get("result")))
            && (unreachable.isEmpty() || new ClusterQueries(node).areMajorityOfAllSlots(nodes));
    rows.addAll(unreachable);
    if (complete && !unreachable.isEmpty()) {
      spec.commandLine()
          .getErr()
          .println(
              "rondo: warning: unreachable nodes have no part; most replicas of each key have one");
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.of(Map.of("name", name, "complete", complete, "nodes", rows)));
    } else {
      TextTable.of(COLUMNS, rows).forEach(out::println);
      out.println();
      out.println("backup " + name + (complete ? " is complete" : " is NOT complete"));
    }
    return complete ? 0 : 1;
  }

  /** The nodes that write the backup; unreachable members get their own rows in the result. */
  private List<NodeOptions.Address> nodes(List<Map<String, Object>> unreachable)
      throws IOException, InterruptedException {
    if (!allNodes) {
      return List.of(node.address());
    }
    List<NodeOptions.Address> nodes = new ArrayList<>();
    for (Map<String, Object> member : new ClusterQueries(node).members()) {
      NodeOptions.Address address =
          new NodeOptions.Address(
              String.valueOf(member.get("ip")),
              Integer.parseInt(String.valueOf(member.get("port"))));
      if ("live".equals(member.get("status"))) {
        nodes.add(address);
      } else if (!"left".equals(member.get("state"))) {
        unreachable.add(row(address, "not reachable: " + member.get("status")));
      }
    }
    return nodes;
  }

  private List<Map<String, Object>> writeAll(List<NodeOptions.Address> nodes, String name)
      throws InterruptedException, ExecutionException {
    ExecutorService threads = Executors.newFixedThreadPool(Math.min(MAX_AT_ONCE, nodes.size()));
    try {
      List<Future<Map<String, Object>>> writing = new ArrayList<>();
      for (NodeOptions.Address address : nodes) {
        writing.add(threads.submit(() -> write(address, name)));
      }
      List<Map<String, Object>> rows = new ArrayList<>();
      for (Future<Map<String, Object>> each : writing) {
        rows.add(each.get());
      }
      return rows;
    } finally {
      threads.shutdownNow();
    }
  }

  private Map<String, Object> write(NodeOptions.Address address, String name)
      throws InterruptedException {
    List<String> request = new ArrayList<>(List.of("BACKUP", "WRITE", name));
    if (!directory.isEmpty()) {
      request.addAll(List.of("DIRECTORY", directory));
    }
    if (keep > 0) {
      request.addAll(List.of("KEEP", Integer.toString(keep)));
    }
    if (full) {
      request.add("FULL");
    }
    try {
      RedisValue answer =
          node.ask(
                  address.host(),
                  address.port(),
                  List.of(request),
                  Duration.ofSeconds(limitSeconds))
              .get(0);
      Map<String, Object> row = row(address, "ok");
      row.putAll(ClusterQueries.plain(answer));
      return row;
    } catch (IOException e) {
      return row(address, String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, Object> row(NodeOptions.Address address, String result) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("address", address.toString());
    row.put("result", result);
    return row;
  }
}
