package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.SavedSettings;
import dev.rondo.server.json.Json;
import dev.rondo.server.tools.client.Pace;
import dev.rondo.server.tools.restore.OpenBackup;
import dev.rondo.server.tools.restore.Restore;
import dev.rondo.server.tools.restore.RestoreTarget;
import dev.rondo.server.tools.restore.SavedKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code rondo restore}: writes a backup to a running node or cluster of any size. */
@Command(
    name = "restore",
    description = {
      "Restores a backup into a running node or a cluster of any size.",
      "The parts of all nodes are merged, and deleted and expired keys are skipped."
          + " It is safe to run the command again: keys that have a newer version in the"
          + " target are not changed."
    },
    sortOptions = false)
final class RestoreCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Mixin private BackupOptions backups = new BackupOptions();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Restores from the data directory of a stopped node instead of --from. Use it"
              + " for data that no other node has. Keys that were deleted after the node stopped"
              + " reappear.")
  private List<Path> dataDirectories = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "HOST:PORT",
      defaultValue = "",
      description = "Any node of the target cluster. Default: --host and --port")
  private String to = "";

  @Option(
      names = "--merge",
      description = "Allows a target that is not empty, and keeps its newer versions of keys.")
  private boolean merge;

  @Option(
      names = "--replace",
      description =
          "Allows a target that is not empty, and overwrites its keys with those in the backup.")
  private boolean replace;

  @Option(names = "--users", description = "Also restores the users and their passwords.")
  private boolean users;

  @Option(names = "--settings", description = "Also restores the cluster-wide settings.")
  private boolean settings;

  @Option(
      names = "--check",
      description = "Verifies the backup and counts its keys without restoring it.")
  private boolean check;

  @Option(
      names = "--bytes-per-second",
      paramLabel = "BYTES",
      defaultValue = "0",
      description = "Bandwidth limit. Default: none")
  private long bytesPerSecond;

  @Option(
      names = "--batch-timeout",
      paramLabel = "MILLIS",
      defaultValue = "60000",
      description =
          "How long to wait for a reply and to keep retrying, in milliseconds. Default:"
              + " ${DEFAULT-VALUE}")
  private long batchTimeoutMillis;

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (backups.isGiven() != dataDirectories.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "use either --from or --data-dir");
    }
    try (OpenBackup source =
        backups.isGiven()
            ? backups.open(spec.commandLine().getErr())
            : OpenBackup.ofData(dataDirectories, backups.workDirectory())) {
      SavedSettings saved = savedSettings(source);
      report(source, check ? count(source.keys()) : restore(source, saved), saved);
      return BackupOptions.reportGaps(source, spec.commandLine().getErr());
    }
  }

  /** The users and settings that were requested. */
  private SavedSettings savedSettings(OpenBackup source) throws IOException {
    if (!users && !settings) {
      return SavedSettings.of(List.of(), Map.of());
    }
    SavedSettings all =
        source
            .settings()
            .orElseThrow(() ->
                new IOException(
                    title(source) + " has no users and settings; omit --users and --settings"));
    return SavedSettings.of(users ? all.users() : List.of(), settings ? all.settings() : Map.of());
  }

  private String title(OpenBackup source) {
    return (backups.isGiven() ? "backup " : "data in ") + source.name();
  }

  private Restore.Outcome count(SavedKeys keys) throws IOException {
    return new Restore(
            new RestoreTarget.None(), InstantSource.system(), Pace.UNLIMITED, (_, _, _) -> {})
        .run(keys);
  }

  private Restore.Outcome restore(OpenBackup source, SavedSettings saved)
      throws IOException, InterruptedException {
    SavedKeys keys = source.keys();
    NodeOptions.Address address = target();
    Duration timeout = Duration.ofMillis(batchTimeoutMillis);
    ProgressLine display = ProgressLine.on(spec.commandLine().getErr());
    try (RestoreConnection target =
        new RestoreConnection(
            node.server(timeout).at(address.host(), address.port()),
            replace,
            RondoCli.sleeperOf(spec))) {
      long present = target.keys();
      if (present > 0 && !merge && !replace) {
        throw new IOException(
            "the target has %d keys already: use --merge to keep those that are later than the"
                    .formatted(present)
                + " backup's, or --replace");
      }
      Restore.Outcome outcome =
          new Restore(
                  target,
                  InstantSource.system(),
                  Pace.of(bytesPerSecond, System::nanoTime, RondoCli.sleeperOf(spec)),
                  (done, bytes, fraction) ->
                      display.show(
                          "restoring",
                          fraction,
                          "%,d keys, %,d MB".formatted(done, bytes >> 20),
                          ""))
              .run(keys);
      Optional<byte[]> functions = source.functions();
      if (functions.isPresent()) {
        target.functions(functions.get());
      }
      target.settings(saved.settings());
      target.users(saved.users());
      return outcome;
    } finally {
      display.end();
    }
  }

  private NodeOptions.Address target() {
    if (to.isEmpty()) {
      return node.address();
    }
    int colon = to.lastIndexOf(':');
    try {
      int port = Integer.parseInt(to.substring(colon + 1));
      return new NodeOptions.Address(to.substring(0, Math.max(0, colon)), port);
    } catch (NumberFormatException _) {
      throw new ParameterException(spec.commandLine(), "--to is HOST:PORT, not " + to);
    }
  }

  private void report(OpenBackup source, Restore.Outcome outcome, SavedSettings saved) {
    PrintWriter out = spec.commandLine().getOut();
    boolean isComplete = source.gaps().isEmpty();
    if (json) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("name", source.name());
      fields.put("complete", isComplete);
      fields.put("parts", source.parts());
      fields.put("keys", outcome.keys());
      fields.put("written", outcome.written());
      fields.put("kept", check ? 0 : outcome.kept());
      fields.put("dead", outcome.dead());
      fields.put("bytes", outcome.bytes());
      fields.put("users", saved.users().size());
      fields.put("settings", saved.settings().size());
      out.println(Json.of(fields));
    } else if (check) {
      out.println(
          "%s is %s: %d parts, %d keys, %d deleted or expired"
              .formatted(
                  title(source),
                  isComplete ? "sound" : "NOT complete",
                  source.parts(),
                  outcome.keys(),
                  outcome.dead()));
    } else {
      out.println(
          "%s%s: %d keys, of which %d were written and %d are later in the target; %d deleted or expired"
              .formatted(
                  title(source),
                  outcome.written() > 0 ? " restored" : " restored NO keys",
                  outcome.keys(),
                  outcome.written(),
                  outcome.kept(),
                  outcome.dead()));
      if (users || settings) {
        out.println(
            "%d users and %d settings restored"
                .formatted(saved.users().size(), saved.settings().size()));
      }
    }
    if (!check && outcome.written() == 0) {
      warnOfNothingWritten(outcome);
    }
  }

  private void warnOfNothingWritten(Restore.Outcome outcome) {
    String reason =
        outcome.keys() == 0
            ? "the backup has no live key. 'rondo backup list' shows others for --name"
            : "the target has a later version of each; --replace overwrites them";
    spec.commandLine().getErr().println("rondo: warning: no key was written, because " + reason);
  }
}
