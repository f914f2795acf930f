package dev.rondo.server.tools.cli;

import dev.rondo.server.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code rondo backup}: makes nodes write a backup while they run. */
@Command(
    name = "backup",
    description = {
      "Takes a consistent snapshot of the whole cluster, or of a single node.",
      "The nodes keep serving clients. Each node writes its part to its backup-dir,"
          + " which is a directory or S3-compatible storage. Backups are incremental: files"
          + " that are in the node's previous backup are not copied again."
    },
    subcommands = BackupListCommand.class,
    sortOptions = false)
final class BackupCommand implements Callable<Integer> {
  private static final List<String> COLUMNS =
      List.of("address", "result", "files", "bytes", "copied-bytes", "took-millis", "directory");

  /** The exit status of a complete backup, which a scheduler need not retry. */
  private static final int RETENTION_FAILED = 3;

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      defaultValue = "",
      description =
          "Subdirectory or key prefix under each node's backup-dir. Default: backup-dir itself")
  private String directory = "";

  @Option(names = "--all-nodes", description = "Backs up all nodes of the cluster, as by default.")
  private boolean allNodes;

  @Option(
      names = "--this-node",
      description = "Stores only this node's part, which lacks the keys of other nodes.")
  private boolean thisNode;

  @Option(
      names = "--data-centre",
      paramLabel = "NAME",
      description =
          "Backs up all nodes of one data centre, also while the others are lost. Such a"
              + " backup never displaces one of the whole cluster.")
  private @Nullable String region;

  @Option(
      names = "--keep",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "After a successful backup, keeps only the N latest complete backups. Default: all")
  private int keep;

  @Option(
      names = "--keep-daily",
      description = "With --keep N, also keeps the last backup of each of N days.")
  private boolean keepsDaily;

  @Option(
      names = "--full",
      description = "Copies all files, including those that are in the previous backup.")
  private boolean full;

  @Option(
      names = "--limit-seconds",
      paramLabel = "SECONDS",
      defaultValue = "3600",
      description = "Time limit for each node. Default: ${DEFAULT-VALUE}")
  private int limitSeconds;

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (thisNode && (allNodes || region != null)) {
      throw new ParameterException(
          spec.commandLine(), "--this-node excludes --all-nodes and --data-centre");
    }
    List<String> options = new ArrayList<>();
    if (!directory.isEmpty()) {
      options.addAll(List.of("DIRECTORY", directory));
    }
    if (full) {
      options.add("FULL");
    }
    BackupRun run =
        new BackupRun(
            node,
            options,
            keep > 0 ? retention() : List.of(),
            Duration.ofSeconds(limitSeconds),
            region,
            RondoCli.sleeperOf(spec),
            warning -> spec.commandLine().getErr().println("rondo: warning: " + warning));
    BackupRun.Result result = thisNode ? run.ofNode() : run.ofAllNodes();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.of(result));
    } else {
      TextTable.of(COLUMNS, result.nodes()).forEach(out::println);
      out.println();
      out.println(
          "backup "
              + result.name()
              + " "
              + verdict(result)
              + (result.retentionFailed() ? ", but old backups were NOT deleted" : ""));
    }
    if (!result.complete()) {
      return 1;
    }
    return result.retentionFailed() ? RETENTION_FAILED : 0;
  }

  private String verdict(BackupRun.Result result) {
    if (!result.complete()) {
      return "is NOT complete";
    }
    if (region != null) {
      return "is complete for the data centre " + region + " only";
    }
    // the part of one member is not a snapshot of its cluster
    return result.consistent() ? "is complete" : "is complete for this node only";
  }

  private List<String> retention() {
    String count = Integer.toString(keep);
    return keepsDaily ? List.of("KEEP", count, "DAILY") : List.of("KEEP", count);
  }
}
