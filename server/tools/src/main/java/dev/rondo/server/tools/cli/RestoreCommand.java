package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.SavedSettings;
import dev.rondo.server.json.Json;
import dev.rondo.server.redis.rdb.FunctionPayload;
import dev.rondo.server.tools.cli.RestoreConnection.Mode;
import dev.rondo.server.tools.client.Pace;
import dev.rondo.server.tools.migration.Selection;
import dev.rondo.server.tools.restore.OpenBackup;
import dev.rondo.server.tools.restore.Restore;
import dev.rondo.server.tools.restore.RestoreTarget;
import dev.rondo.server.tools.restore.SavedKeys;
import dev.rondo.storage.key.Key;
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
          + " It is safe to run the command again: by default, keys that have a newer version in the"
          + " target are not changed.",
      "With --match, --database or --only-existing, functions are not restored."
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

  @Option(
      names = "--only-existing",
      description =
          "Overwrites only keys that still exist in the target, and keeps their TTLs, so that"
              + " logouts stay in effect.")
  private boolean onlyExisting;

  @Mixin private SelectionOptions selectionOptions = new SelectionOptions();

  @Option(
      names = "--dry-run",
      description = "Prints the keys that would be created or overwritten, and changes nothing.")
  private boolean dryRun;

  @Mixin private KeyNames keyNames = new KeyNames();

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
    if (onlyExisting && merge) {
      throw new ParameterException(spec.commandLine(), "--only-existing excludes --merge");
    }
    if (check && (dryRun || onlyExisting)) {
      throw new ParameterException(
          spec.commandLine(),
          "--check does not ask the target, so it excludes --dry-run and --only-existing");
    }
    Selection selection = selectionOptions.selection(spec.commandLine(), List.of());
    try (OpenBackup source =
        backups.isGiven()
            ? backups.open(spec.commandLine().getErr())
            : OpenBackup.ofData(dataDirectories, backups.workDirectory())) {
      SavedSettings saved = savedSettings(source);
      if (check) {
        report(source, count(source, selection), 0, saved);
      } else {
        restore(source, selection, saved);
      }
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

  private Restore.Scope scope(OpenBackup source, Selection selection) {
    return new Restore.Scope(
        selection.isEverything()
            ? Optional::of
            : key -> Optional.of(key).filter(selection::includes).map(selection::inTarget),
        onlyExisting ? source.takenMillis().orElseGet(InstantSource.system()::millis) : null);
  }

  private Restore.Outcome count(OpenBackup source, Selection selection) throws IOException {
    return new Restore(
            new RestoreTarget.None(),
            scope(source, selection),
            InstantSource.system(),
            Pace.UNLIMITED,
            (_, _, _) -> {})
        .run(source.keys());
  }

  private void restore(OpenBackup source, Selection selection, SavedSettings saved)
      throws IOException, InterruptedException {
    SavedKeys keys = source.keys();
    Mode mode = onlyExisting ? Mode.EXISTING : replace ? Mode.REPLACE : Mode.MERGE;
    NodeOptions.Address address = target();
    Duration timeout = Duration.ofMillis(batchTimeoutMillis);
    ProgressLine display = ProgressLine.on(spec.commandLine().getErr());
    try (RestoreConnection target =
        new RestoreConnection(
            node.server(timeout).at(address.host(), address.port()),
            mode,
            dryRun ? this::printChange : null,
            RondoCli.sleeperOf(spec))) {
      long present = target.keys(selection::writesDatabase);
      if (present > 0 && !merge && mode == Mode.MERGE) {
        throw new IOException(
            "the target has %d keys already: use --merge to keep those that are later than the"
                    .formatted(present)
                + " backup's, --replace, or --only-existing");
      }
      Restore.Outcome outcome =
          new Restore(
                  target,
                  scope(source, selection),
                  InstantSource.system(),
                  Pace.of(bytesPerSecond, System::nanoTime, RondoCli.sleeperOf(spec)),
                  dryRun
                      ? (_, _, _) -> {}
                      : (done, bytes, fraction) ->
                          display.show(
                              "restoring",
                              fraction,
                              "%,d keys, %,d MB".formatted(done, bytes >> 20),
                              ""))
              .run(keys);
      Optional<byte[]> functions =
          source.functions().filter(_ -> selection.isEverything() && !onlyExisting);
      if (!dryRun) {
        if (functions.isPresent()) {
          target.functions(functions.get());
        }
        target.settings(saved.settings());
        target.users(saved.users());
      } else if (!json
          && functions
              .filter(dump -> dump.length > FunctionPayload.dump(List.of()).length)
              .isPresent()) {
        spec.commandLine().getOut().println("restore functions");
      }
      display.end();
      report(source, outcome, target.absent(), saved);
    } finally {
      display.end();
    }
  }

  private void printChange(Key key, boolean exists) {
    if (!json) {
      spec.commandLine().getOut().println((exists ? "overwrite " : "create ") + keyNames.of(key));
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

  /**
   * @param absent how many keys were skipped because of {@code --only-existing}
   */
  private void report(
      OpenBackup source, Restore.Outcome outcome, long absent, SavedSettings saved) {
    long kept = check ? 0 : outcome.keys() - outcome.written() - absent;
    PrintWriter out = spec.commandLine().getOut();
    boolean isComplete = source.gaps().isEmpty();
    if (json) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("name", source.name());
      fields.put("complete", isComplete);
      fields.put("parts", source.parts());
      fields.put("keys", outcome.keys());
      fields.put("written", outcome.written());
      fields.put("kept", kept);
      fields.put("absent", absent);
      fields.put("dead", outcome.dead());
      fields.put("bytes", outcome.bytes());
      fields.put("users", saved.users().size());
      fields.put("settings", saved.settings().size());
      fields.put("dry-run", dryRun);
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
      String were = dryRun ? "would be" : "were";
      out.println(
          "%s%s: %d keys, of which %s; %d deleted or expired"
              .formatted(
                  title(source),
                  dryRun ? ", dry run" : outcome.written() > 0 ? " restored" : " restored NO keys",
                  outcome.keys(),
                  onlyExisting
                      ? "%d %s overwritten, %d are equal and %d no longer exist"
                          .formatted(outcome.written(), were, kept, absent)
                      : "%d %s written and %d are later in the target"
                          .formatted(outcome.written(), were, kept),
                  outcome.dead()));
      if (users || settings) {
        out.println(
            "%d users and %d settings %srestored"
                .formatted(
                    saved.users().size(), saved.settings().size(), dryRun ? "would be " : ""));
      }
    }
    if (!check && !dryRun && outcome.written() == 0) {
      warnOfNothingWritten(outcome);
    }
  }

  private void warnOfNothingWritten(Restore.Outcome outcome) {
    String reason =
        outcome.keys() == 0
            ? "the backup has no live key that is selected. 'rondo backup list' shows others for --name"
            : onlyExisting
                ? "each is equal or absent in the target. --name chooses an earlier backup"
                : "the target has a later version of each; --replace overwrites them";
    spec.commandLine().getErr().println("rondo: warning: no key was written, because " + reason);
  }
}
