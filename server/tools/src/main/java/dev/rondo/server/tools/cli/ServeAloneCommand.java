package dev.rondo.server.tools.cli;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code rondo serve-alone}: ends the wait of a restarted region for the others. */
@Command(
    name = "serve-alone",
    description = {
      "Lets a restarted region serve without waiting for the other regions.",
      "Run it on any node of that region. Until the region has caught up, it lacks the writes that"
          + " the others have made meanwhile, and so serves sessions that have ended there."
    },
    sortOptions = false)
final class ServeAloneCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    node.textOf(node.ask(List.of(List.of("CLUSTER", "SERVE-ALONE"))));
    spec.commandLine().getOut().println("this region does not wait for the others");
    return 0;
  }
}
