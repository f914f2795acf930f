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
      "Takes a node out of the ring: its data move to the other nodes first.",
      "Continues after this command, unless --wait is given; 'rondo status' shows the progress.",
      "Stop the node when it has left. It serves clients until then. Changes nothing if it has",
      "left already."
    },
    sortOptions = false)
final class LeaveCommand implements Callable<Integer> {
  @Mixin private RingChangeOptions change = new RingChangeOptions();

  @Parameters(
      paramLabel = "NODE-ID",
      description = "The id, as 'rondo nodes' shows it; 'myself' for the node that is asked.")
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
