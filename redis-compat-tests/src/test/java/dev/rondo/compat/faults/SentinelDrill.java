package dev.rondo.compat.faults;

import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Clients of Sentinel work on while their node, which is their first sentinel too, is cut off,
 * paused and killed. See {@link FailoverTest}.
 */
final class SentinelDrill {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private SentinelDrill() {}

  public static void main(String[] args) {
    try (FailoverCluster cluster = new FailoverCluster(node -> List.of())) {
      cluster.heal(survive(cluster, "cut off", cluster::cutOff));
      cluster.signal(survive(cluster, "paused", node -> cluster.signal(node, "STOP")), "CONT");
      survive(cluster, "killed", node -> cluster.node(node).kill9());
    }
    System.exit(0); // the libraries' threads may still try to connect
  }

  /**
   * Returns the node that the fault has hit. Each round has new applications, because some do not
   * return to a node that they have left.
   */
  private static int survive(FailoverCluster cluster, String round, IntConsumer fault) {
    List<Application> applications =
        FailoverCluster.sentinelClients(round, cluster.awaitMaster(), TIMEOUT);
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
    return master;
  }
}
