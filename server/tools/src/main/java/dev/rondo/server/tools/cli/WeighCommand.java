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
    description = "Changes the weight of a node, which determines its share of the data.",
    sortOptions = false)
final class WeighCommand implements Callable<Integer> {
  @Mixin private RingChangeOptions change = new RingChangeOptions();

  @Parameters(paramLabel = "NODE-ID", description = "Id of the node, as shown by 'rondo nodes'.")
  private String id = "";

  @Parameters(
      paramLabel = "WEIGHT",
      description = "New weight, from 1 to 1000. The default weight of a node is 100.")
  private String weight = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    return change.run(List.of("CLUSTER", "WEIGH", id, weight), spec.commandLine().getOut());
  }
}
