package dev.rondo.compat.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Clients of Sentinel work on while their node, which is their first sentinel too, is cut off,
 * paused and killed. See {@link FailoverTest}.
 */
final class SentinelDrill {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** They ask for the master only when a connection breaks, and a paused node breaks none. */
  private static final Set<String> STAY_WITH_PAUSED_NODE = Set.of("Lettuce", "Spring Session");

  private SentinelDrill() {}

  public static void main(String[] args) {
    try (FailoverCluster cluster = new FailoverCluster()) {
      cluster.heal(survive(cluster, "cut off", cluster::cutOff));
      survive(cluster, "killed", node -> cluster.node(node).kill9());
    }
    System.exit(0); // the libraries' threads may still try to connect
  }

  /** The pause, in which Spring Session takes part with and without {@code ReadFrom}. */
  static final class Pause {
    private Pause() {}

    public static void main(String[] args) {
      try (FailoverCluster cluster = new FailoverCluster()) {
        int first = cluster.awaitMaster();
        Libraries libraries =
            new Libraries(FailoverCluster.addresses(first, FailoverCluster.SENTINEL_PORT), TIMEOUT);
        List<Application> all =
            new ArrayList<>(FailoverCluster.sentinelClients("paused", first, TIMEOUT));
        all.add(
            Application.of("Spring with ReadFrom", "spring", libraries::springSessionWithReadFrom));
        int paused =
            survive(
                cluster,
                "paused",
                all,
                node -> cluster.signal(node, "STOP"),
                STAY_WITH_PAUSED_NODE);
        cluster.signal(paused, "CONT");
      }
      System.exit(0);
    }
  }

  private static int survive(FailoverCluster cluster, String round, IntConsumer fault) {
    List<Application> all = FailoverCluster.sentinelClients(round, cluster.awaitMaster(), TIMEOUT);
    return survive(cluster, round, all, fault, Set.of());
  }

  /** Returns the node that the fault has hit. */
  private static int survive(
      FailoverCluster cluster,
      String round,
      List<Application> applications,
      IntConsumer fault,
      Set<String> staying) {
    int master;
    try {
      FailoverCluster.awaitProgress(applications);
      master = cluster.awaitMaster();
      applications.forEach(Application::beginMeasuring);
      fault.accept(master);
      FailoverCluster.awaitProgress(
          applications.stream().filter(each -> !staying.contains(each.name())).toList());
    } finally {
      FailoverCluster.end(round, applications);
    }
    FailoverCluster.checkSessions(applications, (master + 1) % FailoverCluster.NODES);
    return master;
  }
}
