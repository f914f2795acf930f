package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.server.tools.client.Pace;
import dev.rondo.server.tools.migration.ExtraKeys;
import dev.rondo.server.tools.migration.Migration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How {@code rondo import} and {@code rondo export} copy. */
final class MigrationOptions {
  /** How long a server may take for one answer, which may have 2 GB. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--once",
      description = "Exits as soon as all data is copied, without waiting for Enter.")
  private boolean once;

  @Option(
      names = "--replace",
      description =
          "Allows a target that is not empty. Keys that also exist in the source are"
              + " overwritten, and other keys are kept. An export counts those, and fails if there"
              + " are any.")
  private boolean replace;

  @Mixin private SelectionOptions keys = new SelectionOptions();

  @Option(
      names = "--bytes-per-second",
      paramLabel = "BYTES",
      defaultValue = "0",
      description = "Bandwidth limit. Default: none")
  private long bytesPerSecond;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "How long to wait for an unreachable server. Default: ${DEFAULT-VALUE}")
  private long patienceSeconds;

  @Mixin private KeyNames keyNames = new KeyNames();

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  boolean isOnce() {
    return once;
  }

  KeyNames keyNames() {
    return keyNames;
  }

  boolean isReplace() {
    return replace;
  }

  boolean isJson() {
    return json;
  }

  /**
   * The choices for a migration.
   *
   * @param named the database that the URL names, if any
   * @param extraKeys what to do with keys that only the target has
   */
  Migration.Options choices(List<Integer> named, ExtraKeys extraKeys) {
    Sleeper sleeper = RondoCli.sleeperOf(command);
    return new Migration.Options(
        keys.selection(command.commandLine(), named),
        extraKeys,
        TimeUnit.SECONDS.toMillis(patienceSeconds),
        () -> Pace.of(bytesPerSecond, System::nanoTime, sleeper),
        sleeper);
  }
}
