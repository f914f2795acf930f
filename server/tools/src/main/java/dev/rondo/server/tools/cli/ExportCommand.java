package dev.rondo.server.tools.cli;

import dev.rondo.server.json.Json;
import dev.rondo.server.redis.rdb.DumpWriter;
import dev.rondo.server.redis.rdb.TargetServer;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.migration.AddedEvents;
import dev.rondo.server.tools.migration.DumpExport;
import dev.rondo.server.tools.migration.Endpoint;
import dev.rondo.server.tools.migration.ExtraKeys;
import dev.rondo.server.tools.migration.Migration;
import dev.rondo.server.tools.restore.OpenBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.DoubleConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo export}: copies a node or cluster to a running Redis, or to a dump file. */
@Command(
    name = "export",
    description = {
      "Copies all data from Rondo to Redis or Valkey, or to a dump file.",
      "A target server must be Redis 4.0 or newer, or Valkey. The command keeps copying changes"
          + " until you press Enter. To resume an interrupted export, run the same command again.",
      "While it reads from running nodes, they publish more keyspace events.",
      "If TARGET is a file name, the command writes a dump that Redis can load. The"
          + " data comes from the running nodes or from a backup."
    },
    sortOptions = false)
final class ExportCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "TARGET",
      description =
          "redis://USER:PASSWORD@HOST:PORT, rediss://... for TLS, or a dump file (.rdb)."
              + " For a Redis Cluster, give any master. If the URL ends in /NUMBER, only that"
              + " database is copied. An existing dump file is replaced once the new one is"
              + " complete.")
  private String target = "";

  @Option(
      names = "--for",
      paramLabel = "SERVER",
      defaultValue = "redis-7.4",
      description =
          "Oldest server that must load the dump file: ${COMPLETION-CANDIDATES}. Default:"
              + " ${DEFAULT-VALUE}")
  private TargetServer loader = TargetServer.REDIS_7_4;

  @Option(
      names = "--mirror",
      description =
          "Makes a target server equal to Rondo: overwrites its keys, and deletes those that"
              + " Rondo does not have, within the selected databases and patterns.")
  private boolean mirror;

  @Mixin private BackupOptions backups = new BackupOptions();
  @Mixin private MigrationOptions options = new MigrationOptions();
  @Mixin private RedisOptions redis = new RedisOptions();
  @Mixin private NodeOptions node = new NodeOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Map<String, String> environment;

  ExportCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws Exception {
    if (backups.hasName() && !backups.isGiven()) {
      throw new ParameterException(spec.commandLine(), "--name needs --from");
    }
    if (mirror && (options.isReplace() || !RedisUrl.isUrl(target))) {
      throw new ParameterException(
          spec.commandLine(), "--mirror needs a redis:// or rediss:// target, and no --replace");
    }
    // without the ending, HOST:PORT would silently become a file name
    if (!RedisUrl.isUrl(target) && target.endsWith(".rdb")) {
      return toFile(Path.of(target));
    } else if (backups.isGiven()) {
      throw new ParameterException(spec.commandLine(), "a backup is exported to a FILE.rdb");
    }
    RedisUrl url;
    try {
      url = RedisUrl.parse(target);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    Migration.Options choices = options.choices(url.databases(), extraKeys());
    ServerAddress source = node.server(MigrationOptions.TIMEOUT);
    Migration migration =
        Migration.between(Endpoint.at(source), redis.endpoint(url, environment), choices);
    try (AddedEvents events = new AddedEvents()) {
      try {
        events.addAll(liveNodes());
      } catch (IOException e) {
        // the comparison of all keys at the cutover needs no events
        warn("keyspace events cannot be enabled: " + e.getMessage());
      }
      return new MigrationRun(spec.commandLine(), migration, options).call();
    }
  }

  private ExtraKeys extraKeys() {
    if (mirror) {
      return ExtraKeys.DELETE;
    }
    return options.isReplace() ? ExtraKeys.COUNT : ExtraKeys.REFUSE;
  }

  private void warn(String warning) {
    spec.commandLine().getErr().println("rondo: warning: " + warning);
  }

  private List<ServerAddress> liveNodes() throws IOException, InterruptedException {
    ServerAddress login = node.server(MigrationOptions.TIMEOUT);
    return new ClusterQueries(node)
        .liveNodes().stream().map(each -> login.at(each.host(), each.port())).toList();
  }

  private int toFile(Path path) throws IOException, InterruptedException {
    Migration.Options choices = options.choices(List.of(), extraKeys());
    ProgressLine display = ProgressLine.on(spec.commandLine().getErr());
    long keys;
    int status = 0;
    try (DumpWriter file = new DumpWriter(path, loader)) {
      DoubleConsumer progress =
          fraction -> display.show("exporting", fraction, file.keys() + " keys", "");
      if (!backups.isGiven()) {
        ServerAddress source = node.server(MigrationOptions.TIMEOUT);
        new DumpExport(source, this::liveNodes, choices, file).run(progress);
      } else {
        try (OpenBackup backup = backups.open(spec.commandLine().getErr())) {
          BackupDump.write(backup, choices.selection(), file, progress);
          status = BackupOptions.reportGaps(backup, spec.commandLine().getErr());
        }
      }
      file.commit();
      file.warnings().forEach(warning -> display.say("rondo: warning: " + warning));
      keys = file.keys();
    } finally {
      display.end();
    }
    long bytes = Files.size(path);
    spec.commandLine()
        .getOut()
        .println(
            options.isJson()
                ? Json.of(new TreeMap<>(Map.of("copied", keys, "bytes", bytes)))
                : "wrote %,d keys to %s, %,d MB".formatted(keys, path, bytes / 1_000_000));
    return status;
  }
}
