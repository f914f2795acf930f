package dev.rondo.server.tools.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo forget}: removes a node that is permanently gone. */
@Command(
    name = "forget",
    description = {
      "Removes a node that has failed permanently.",
      "Its slots are redistributed to the other nodes; 'rondo status' shows the"
          + " progress. Data that was stored only on that node is lost."
    },
    sortOptions = false)
final class ForgetCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Parameters(paramLabel = "NODE-ID", description = "Id of the node, as shown by 'rondo nodes'.")
  private String id = "";

  @Option(
      names = "--force",
      description =
          "Goes on although only the failed node can prove that some transactions are whole.")
  private boolean force;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    List<String> request =
        force ? List.of("CLUSTER", "FORCE", "FORGET", id) : List.of("CLUSTER", "FORGET", id);
    spec.commandLine().getOut().println(node.textOf(node.ask(List.of(request))));
    return 0;
  }
}
