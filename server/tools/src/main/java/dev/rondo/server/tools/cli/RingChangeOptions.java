package dev.rondo.server.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The common part of all commands that change the ring: starting the change, and waiting for its
 * end.
 */
final class RingChangeOptions {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final String MYSELF = "myself";

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--wait",
      description = "Shows the progress and waits until the change is complete.")
  private boolean wait;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  /** A node's id; {@value #MYSELF} is the node that is asked. */
  String idOf(String name) throws IOException, InterruptedException {
    return name.equals(MYSELF)
        ? node.ask(List.of(List.of("CLUSTER", "MYID"))).getFirst().toString()
        : name;
  }

  boolean waits() {
    return wait;
  }

  /** Queries for the node that carries out the change. */
  ClusterQueries questions() {
    return new ClusterQueries(node);
  }

  /** Starts the change on a node, and returns the exit code. */
  Integer run(List<String> request, PrintWriter out) throws IOException, InterruptedException {
    out.println(node.textOf(node.ask(List.of(request))));
    if (wait) {
      waitForEnd(out);
    }
    return 0;
  }

  private void waitForEnd(PrintWriter out) throws IOException, InterruptedException {
    ClusterQueries questions = questions();
    String last = "";
    Optional<PlanProgress> progress = PlanProgress.ask(questions);
    while (progress.isPresent()) {
      RondoCli.sleeperOf(spec).sleep(POLL);
      String line = progress.get().line();
      if (!line.equals(last)) {
        out.println(line);
        out.flush();
        last = line;
      }
      progress = PlanProgress.ask(questions);
    }
  }
}
