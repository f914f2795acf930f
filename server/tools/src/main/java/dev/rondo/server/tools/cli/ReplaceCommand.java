package dev.rondo.server.tools.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo replace}. */
@Command(
    name = "replace",
    description = {
      "Replaces a permanently failed node with a new one.",
      "Start the new node first, with the cluster's seeds and an empty data directory."
    },
    sortOptions = false)
final class ReplaceCommand implements Callable<Integer> {
  @Mixin private RingChangeOptions change = new RingChangeOptions();

  @Parameters(paramLabel = "LOST-NODE-ID", description = "Id of the failed node.")
  private String lost = "";

  @Parameters(
      paramLabel = "NEW-NODE-ID",
      description = "Id of the new node, which is waiting to join.")
  private String fresh = "";

  @Option(
      names = "--force",
      description =
          "Goes on although only the failed node can prove that some transactions are whole.")
  private boolean force;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    return change.run(
        force
            ? List.of("CLUSTER", "FORCE", "REPLACE", lost, fresh)
            : List.of("CLUSTER", "REPLACE", lost, fresh),
        spec.commandLine().getOut());
  }
}
