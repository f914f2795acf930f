package dev.rondo.server.tools.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code rondo cancel}. */
@Command(
    name = "cancel",
    description = {
      "Cancels the ring change that is in progress.",
      "The cluster keeps its previous ring."
    },
    sortOptions = false)
final class CancelCommand implements Callable<Integer> {
  @Mixin private RingChangeOptions change = new RingChangeOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    return change.run(List.of("CLUSTER", "CANCEL"), spec.commandLine().getOut());
  }
}
