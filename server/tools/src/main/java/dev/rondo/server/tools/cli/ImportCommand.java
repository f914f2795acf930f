package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.migration.Endpoint;
import dev.rondo.server.tools.migration.ExtraKeys;
import dev.rondo.server.tools.migration.Migration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo import}: copies a running Redis, or a dump file, to a node or cluster. */
@Command(
    name = "import",
    description = {
      "Copies all data from Redis or Valkey, or from a dump file, to Rondo.",
      "With a running server as the source, the command keeps copying changes until"
          + " you press Enter, so that the application's downtime is short. To resume an"
          + " interrupted import, run the same command again."
    },
    sortOptions = false)
final class ImportCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description =
          "redis://USER:PASSWORD@HOST:PORT, rediss://... for TLS, or a dump file (.rdb)."
              + " For a Redis Cluster, give any node: all masters are copied. For a Sentinel,"
              + " its master is copied. If the URL ends in /NUMBER, only that database is"
              + " copied.")
  private String source = "";

  @Mixin private MigrationOptions options = new MigrationOptions();
  @Mixin private RedisOptions redis = new RedisOptions();
  @Mixin private NodeOptions node = new NodeOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Map<String, String> environment;

  ImportCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws Exception {
    ServerAddress target = node.server(MigrationOptions.TIMEOUT);
    ExtraKeys extraKeys = options.isReplace() ? ExtraKeys.KEEP : ExtraKeys.REFUSE;
    Migration migration;
    if (RedisUrl.isUrl(source)) {
      RedisUrl url = url();
      Migration.Options choices = options.choices(url.databases(), extraKeys);
      migration = Migration.between(redis.endpoint(url, environment), Endpoint.at(target), choices);
    } else {
      migration = Migration.ofFile(Path.of(source), target, options.choices(List.of(), extraKeys));
    }
    return new MigrationRun(spec.commandLine(), migration, options).call();
  }

  private RedisUrl url() {
    try {
      return RedisUrl.parse(source);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }
}
