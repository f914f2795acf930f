package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupSet;
import dev.rondo.server.json.Json;
import dev.rondo.server.redis.reply.RedisValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo backup list}. */
@Command(
    name = "list",
    description = {
      "Lists backups, newest first, with their time, completeness, size and key count.",
      "Without --from, it lists the backups in the backup-dir of a running node."
    },
    sortOptions = false)
final class BackupListCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();
  @Mixin private RepositoryOptions repositories = new RepositoryOptions();

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Map<String, Object>> rows =
        repositories.isGiven()
            ? repositories.read(all -> all.stream().map(BackupSet::describe).toList())
            : askNode();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.of(rows));
    } else {
      TextTable.of(BackupSet.FIELDS, rows).forEach(out::println);
    }
    return 0;
  }

  private List<Map<String, Object>> askNode() throws IOException, InterruptedException {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (RedisValue backup : node.ask(List.of(List.of("BACKUP", "LIST"))).getFirst().items()) {
      rows.add(ClusterQueries.plain(backup));
    }
    return rows;
  }
}
