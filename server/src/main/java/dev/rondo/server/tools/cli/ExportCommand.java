package dev.rondo.server.tools.cli;

import dev.rondo.server.tools.migration.Migration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo export}: copies a node or cluster to a running Redis. */
@Command(
    name = "export",
    description = {
      "Copies everything from Rondo to a running Redis (4.0 or newer) or Valkey.",
      "Changes are followed if the setting notify-keyspace-events is KA, until you press Enter.",
      "If it is interrupted, the same command resumes."
    },
    sortOptions = false)
final class ExportCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "TARGET",
      description = {
        "redis://USER:PASSWORD@HOST:PORT, or rediss://... for TLS. Any master of a Redis Cluster",
        "stands for all. With /NUMBER at its end, only that database is copied."
      })
  private String target = "";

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
    RedisUrl url;
    try {
      url = RedisUrl.parse(target);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    Migration migration =
        Migration.between(
            node.server(MigrationOptions.TIMEOUT),
            redis.server(url, environment, MigrationOptions.TIMEOUT),
            options.choices(url.databases()));
    return new MigrationRun(spec.commandLine(), migration, options).call();
  }
}
