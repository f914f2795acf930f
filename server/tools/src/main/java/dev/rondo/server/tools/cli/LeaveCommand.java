package dev.rondo.server.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo leave}. */
@Command(
    name = "leave",
    description = {
      "Decommissions a node, after moving its data to the other nodes.",
      "Without --wait, the command returns at once and the data moves in the"
          + " background; 'rondo status' shows the progress. The node keeps serving clients;"
          + " stop it once it has left the ring. The command has no effect on a node that"
          + " has already left."
    },
    sortOptions = false)
final class LeaveCommand implements Callable<Integer> {
  @Mixin private RingChangeOptions change = new RingChangeOptions();

  @Parameters(
      paramLabel = "NODE-ID",
      description =
          "Id of the node, as shown by 'rondo nodes', or 'myself' for the node that"
              + " receives the request.")
  private String id = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    PrintWriter out = spec.commandLine().getOut();
    String node = change.idOf(id);
    ClusterQueries questions = change.questions();
    if (questions.hasLeft(node)) {
      out.println("the node has left the ring already");
      return 0;
    }
    change.run(List.of("CLUSTER", "LEAVE", node), out);
    if (change.waits() && questions.isInRing(node)) {
      throw new IOException("the change was cancelled, so the node is still in the ring");
    }
    return 0;
  }
}
