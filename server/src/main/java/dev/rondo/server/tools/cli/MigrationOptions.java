package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.bulk.Pace;
import dev.rondo.server.tools.migration.Migration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** How {@code rondo import} and {@code rondo export} copy. */
final class MigrationOptions {
  /** How long a server may take for one answer, which may have 2 GB. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Option(
      names = "--once",
      description = "Ends as soon as everything is copied, and does not wait for Enter.")
  private boolean once;

  @Option(
      names = "--replace",
      description =
          "Allows a target with keys. Those that the source has, too, are replaced; others stay.")
  private boolean replace;

  @Option(
      names = "--bytes-per-second",
      defaultValue = "0",
      description = "Limit of the bandwidth. Default: none")
  private long bytesPerSecond;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "How long an unreachable server is waited for. Default: ${DEFAULT-VALUE}")
  private long patienceSeconds;

  @Option(names = "--json", description = "Prints the result as JSON, on one line.")
  private boolean json;

  boolean isOnce() {
    return once;
  }

  boolean isJson() {
    return json;
  }

  /**
   * The choices for a migration.
   *
   * @param databases the only ones to copy; empty for all
   */
  Migration.Options choices(List<Integer> databases) {
    return new Migration.Options(
        databases,
        replace,
        TimeUnit.SECONDS.toMillis(patienceSeconds),
        () -> Pace.of(bytesPerSecond, System::nanoTime));
  }
}
