package dev.rondo.server.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo merge}: gives up a cluster in favour of another one. */
@Command(
    name = "merge",
    description = {
      "Moves the nodes and the data of this cluster into another cluster.",
      "Run it on a node of the cluster that is to be given up. A key that exists in both clusters"
          + " is merged like concurrent writes. This cannot be undone."
    },
    sortOptions = false)
final class MergeCommand implements Callable<Integer> {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Longer than the minute for which a node keeps the consent, so that a failure is final. */
  private static final int MAX_CHECKS = 140;

  @Mixin private NodeOptions node = new NodeOptions();

  @Parameters(
      paramLabel = "CLUSTER-ID",
      description = "Id of the other cluster, as shown by 'rondo doctor' and in the log.")
  private String id = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterQueries queries = new ClusterQueries(node);
    Object former = queries.plan().get("cluster");
    node.textOf(node.ask(List.of(List.of("CLUSTER", "MERGE", id))));
    for (int i = 0; i < MAX_CHECKS; i++) {
      if (!Objects.equals(queries.plan().get("cluster"), former)) {
        spec.commandLine()
            .getOut()
            .println(
                "this node has entered the other cluster; 'rondo doctor --wait' waits for the rest");
        return 0;
      }
      RondoCli.sleeperOf(spec).sleep(PAUSE);
    }
    throw new IOException(
        "nothing was merged: start or forget the missing nodes of cluster " + id + " first");
  }
}
