package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupSet;
import dev.rondo.server.admin.backup.Restore;
import dev.rondo.server.admin.backup.RestoreTarget;
import dev.rondo.server.admin.backup.SavedKeys;
import dev.rondo.server.redis.bulk.Pace;
import dev.rondo.server.support.json.Json;
import dev.rondo.storage.files.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
      "Writes a backup to a running node or cluster of any size.",
      "The parts of all nodes are merged; deleted and expired keys are omitted. May be repeated:",
      "keys that the target has in a later version do not change."
    },
    sortOptions = false)
final class RestoreCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description = {
        "Directory with backups; may be repeated if the parts are in several places.",
        "All parts must be on this machine."
      })
  private List<Path> from = new ArrayList<>();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = {
        "Instead of --from: the data directory of a stopped node, for data that no other node",
        "has. Keys that were deleted since the node stopped return."
      })
  private List<Path> dataDirectories = new ArrayList<>();

  @Option(
      names = "--name",
      defaultValue = "",
      description = "Name of the backup. Default: the latest one")
  private String name = "";

  @Option(
      names = "--to",
      paramLabel = "HOST:PORT",
      defaultValue = "",
      description = "Any node of the target. Default: --host and --port")
  private String to = "";

  @Option(names = "--merge", description = "Allows a target with keys; later versions stay.")
  private boolean merge;

  @Option(names = "--replace", description = "Allows a target with keys; the backup replaces them.")
  private boolean replace;

  @Option(
      names = "--partial",
      description = "Continues although parts are missing, so that keys may be missing.")
  private boolean partial;

  @Option(names = "--check", description = "Only verifies the backup and counts its keys.")
  private boolean check;

  @Option(
      names = "--bytes-per-second",
      defaultValue = "0",
      description = "Limit of the bandwidth. Default: none")
  private long bytesPerSecond;

  @Option(
      names = "--batch-timeout",
      defaultValue = "60000",
      description = "Milliseconds to wait for a reply, and to retry. Default: ${DEFAULT-VALUE}")
  private long batchTimeoutMillis;

  @Option(names = "--json", description = "Prints the result as JSON, on one line.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  /**
   * The data to restore.
   *
   * @param kind for messages
   * @param name the name of the backup, or the directory of the data
   * @param directories each node's data
   * @param functions the file with functions to load; null for none
   */
  private record Source(
      String kind, String name, List<Path> directories, @Nullable Path functions) {}

  @Override
  public Integer call() throws Exception {
    if (from.isEmpty() == dataDirectories.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "use either --from or --data-dir");
    }
    Source source = from.isEmpty() ? dataOfNodes() : backup();
    Path logs = Files.createTempDirectory("rondo-restore");
    try (SavedKeys keys = SavedKeys.open(source.directories(), logs)) {
      report(source, check ? count(keys) : restore(source, keys));
      warnOfUnreadable(keys.unreadable());
    } finally {
      Directories.delete(logs);
    }
    return 0;
  }

  private Source dataOfNodes() {
    String names = dataDirectories.stream().map(Path::toString).collect(Collectors.joining(" "));
    return new Source("data in", names, dataDirectories, null);
  }

  private Source backup() throws IOException {
    BackupSet backup = BackupSet.find(from, name);
    requireAllKeys(backup);
    backup.verify();
    List<Path> directories = backup.parts().stream().map(BackupSet.Part::directory).toList();
    return new Source("backup", backup.name(), directories, backup.latest().functions());
  }

  private void warnOfUnreadable(int keys) {
    if (keys > 0) {
      spec.commandLine()
          .getErr()
          .println(
              "rondo: warning: %d keys cannot be read in the part of some node; they are as other"
                      .formatted(keys)
                  + " parts have them, or missing");
    }
  }

  private void requireAllKeys(BackupSet backup) throws IOException {
    List<String> missing = backup.missingNodes();
    if (missing.isEmpty()) {
      return;
    }
    String what =
        "backup %s has no part of %d nodes of the ring: %s"
            .formatted(backup.name(), missing.size(), String.join(" ", missing));
    if (!backup.coversAllKeys() && !partial) {
      throw new IOException(
          what + ". Keys may be missing. Name more directories, or use --partial");
    }
    spec.commandLine().getErr().println("rondo: warning: " + what);
  }

  private Restore.Outcome count(SavedKeys keys) throws IOException {
    return new Restore(
            new RestoreTarget.None(),
            InstantSource.system(),
            Pace.UNLIMITED,
            (done, bytes, fraction) -> {})
        .run(keys);
  }

  private Restore.Outcome restore(Source source, SavedKeys keys)
      throws IOException, InterruptedException {
    NodeOptions.Address address = target();
    Duration timeout = Duration.ofMillis(batchTimeoutMillis);
    ProgressLine display = ProgressLine.on(spec.commandLine().getErr());
    try (RestoreConnection target =
        new RestoreConnection(node.server(timeout).at(address.host(), address.port()), replace)) {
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
                  Pace.of(bytesPerSecond, System::nanoTime),
                  (done, bytes, fraction) ->
                      display.show(
                          "restoring",
                          fraction,
                          "%,d keys, %,d MB".formatted(done, bytes >> 20),
                          ""))
              .run(keys);
      if (source.functions() != null) {
        target.functions(Files.readAllBytes(source.functions()));
      }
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
    } catch (NumberFormatException e) {
      throw new ParameterException(spec.commandLine(), "--to is HOST:PORT, not " + to);
    }
  }

  private void report(Source source, Restore.Outcome outcome) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("name", source.name());
      fields.put("parts", source.directories().size());
      fields.put("keys", outcome.keys());
      fields.put("written", outcome.written());
      fields.put("kept", check ? 0 : outcome.kept());
      fields.put("dead", outcome.dead());
      fields.put("bytes", outcome.bytes());
      out.println(Json.of(fields));
    } else if (check) {
      out.println(
          "%s %s is sound: %d parts, %d keys, %d deleted or expired"
              .formatted(
                  source.kind(),
                  source.name(),
                  source.directories().size(),
                  outcome.keys(),
                  outcome.dead()));
    } else {
      out.println(
          "%s %s restored: %d keys, of which %d were written and %d are later in the target; %d"
                  .formatted(
                      source.kind(),
                      source.name(),
                      outcome.keys(),
                      outcome.written(),
                      outcome.kept(),
                      outcome.dead())
              + " deleted or expired");
    }
  }
}
