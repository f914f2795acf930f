package dev.rondo.server.tools.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo weigh}. */
@Command(
    name = "weigh",
    description = {"Gives a node another weight, and so another share of the data."},
    sortOptions = false)
final class WeighCommand implements Callable<Integer> {
  @Mixin private RingChangeOptions change = new RingChangeOptions();

  @Parameters(paramLabel = "NODE-ID", description = "The id, as 'rondo nodes' shows it.")
  private String id = "";

  @Parameters(paramLabel = "WEIGHT", description = "1 to 1000; the default is 100.")
  private String weight = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    return change.run(List.of("CLUSTER", "WEIGH", id, weight), spec.commandLine().getOut());
  }
}
