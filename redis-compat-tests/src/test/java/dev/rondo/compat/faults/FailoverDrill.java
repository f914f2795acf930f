package dev.rondo.compat.faults;

import dev.rondo.storage.Effort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Clients of Sentinel work on while their node, which is their first sentinel too, is cut off,
 * paused and killed. The same nodes have a {@link RollingRestart}.
 */
final class FailoverDrill {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int FAULTS = 3;

  private final FailoverCluster cluster;
  private int faultsBefore;

  private FailoverDrill(FailoverCluster cluster) {
    this.cluster = cluster;
  }

  static void run(Namespaces namespaces) throws IOException {
    try (FailoverCluster cluster = new FailoverCluster(namespaces, RollingRestart::options)) {
      FailoverDrill drill = new FailoverDrill(cluster);
      RollingRestart.failsNoRequest(cluster);
      cluster.heal(drill.survive("cut off", cluster::cutOff));
      cluster.signal(drill.survive("paused", node -> cluster.signal(node, "STOP")), "CONT");
      drill.survive("killed", node -> cluster.node(node).kill9());
    }
  }

  /**
   * Returns the node that the fault has hit. Each round has new applications, because some do not
   * return to a node that they have left.
   */
  private int survive(String round, IntConsumer fault) {
    List<Application> applications =
        start(FailoverCluster.sentinelClients(round, cluster.awaitMaster(), TIMEOUT));
    int master;
    try {
      FailoverCluster.awaitProgress(applications);
      master = cluster.awaitMaster();
      applications.forEach(Application::beginMeasuring);
      fault.accept(master);
      FailoverCluster.awaitProgress(applications);
    } finally {
      FailoverCluster.end(round, applications);
    }
    FailoverCluster.checkSessions(applications, (master + 1) % FailoverCluster.NODES);
    faultsBefore++;
    return master;
  }

  /** In an ordinary build, each client goes through one of the faults. */
  private List<Application> start(List<Supplier<Application>> clients) {
    return IntStream.range(0, clients.size())
        .filter(i -> Effort.IS_FULL || i % FAULTS == faultsBefore)
        .mapToObj(i -> clients.get(i).get())
        .toList();
  }
}
