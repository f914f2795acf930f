package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.RandomSeed;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * A cluster whose nodes are paused, killed and stopped, one at a time, replies to its clients as a
 * single Redis server would. {@code scripts/dev/scenario-faults} runs this for longer.
 */
@ReusesCluster
class LinearizableClusterTest {
  private static final String MINUTES = "rondo.faults.minutes";

  /** How long to go on; one round in any case. */
  private static final Duration TIME = Duration.ofMinutes(Integer.getInteger(MINUTES, 0));

  private static final int NODES = Integer.getInteger("rondo.faults.nodes", 3);
  private static final int FAULTS_A_ROUND = 2;
  private static final int LONGEST_FAULT_MILLIS = 2_500;
  private static final int SHOWN_VIOLATIONS = 20;

  @Test
  void repliesLikeOneServerWhileNodesFail() throws InterruptedException {
    RondoProcess.requirePackaged();
    if (NODES == 3) {
      rounds(ReusedCluster.take());
    } else {
      try (RondoCluster cluster = RondoCluster.start(NODES)) {
        rounds(cluster);
      }
    }
  }

  private static void rounds(RondoCluster cluster) throws InterruptedException {
    long seed = RandomSeed.get();
    System.out.println("-Drondo.seed=" + seed);
    RandomGenerator random = new SplittableRandom(seed);
    long endNanos = System.nanoTime() + TIME.toNanos();
    int round = 0;
    do {
      round(cluster, ++round, random);
    } while (System.nanoTime() < endNanos);
  }

  /** Uses new keys, so that histories do not grow with the time. */
  private static void round(RondoCluster cluster, int round, RandomGenerator random)
      throws InterruptedException {
    List<Workload> workloads = workloads(cluster, round + ":");
    workloads.forEach(workload -> workload.start(random));
    try {
      for (int i = 0; i < FAULTS_A_ROUND; i++) {
        letPass(random);
        fault(cluster, (round - 1) * FAULTS_A_ROUND + i, random);
        cluster.awaitAllUp(); // or the next fault would take the majority
      }
      letPass(random);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> workloads.stream().allMatch(Workload::hasDoneEnough));
    } finally {
      for (Workload workload : workloads) {
        workload.stop();
      }
    }
    System.out.printf("round %d: %s%n", round, workloads);

    List<String> violations = new ArrayList<>();
    for (Workload workload : workloads) {
      workload.violations().stream().limit(SHOWN_VIOLATIONS).forEach(violations::add);
    }
    assertThat(violations).isEmpty();
  }

  private static List<Workload> workloads(RondoCluster cluster, String prefix) {
    List<InetSocketAddress> nodes = cluster.nodes().stream().map(RondoProcess::address).toList();
    Workload oneKey = new RecordedClients(nodes, prefix);
    return List.of(oneKey, new ReliableQueue(nodes, prefix), new SessionChanges(nodes, prefix));
  }

  /** Pauses, kills and stops take turns. */
  private static void fault(RondoCluster cluster, int number, RandomGenerator random) {
    int node = random.nextInt(cluster.nodes().size());
    if (number % 3 == 0) {
      cluster.hang(node);
      letPass(random);
      cluster.resume(node);
      return;
    }
    if (number % 3 == 1) {
      cluster.node(node).kill9();
    } else {
      cluster.node(node).terminate();
    }
    letPass(random);
    cluster.node(node).restart();
  }

  private static void letPass(RandomGenerator random) {
    long endNanos =
        System.nanoTime() + Duration.ofMillis(random.nextInt(LONGEST_FAULT_MILLIS)).toNanos();
    Awaitility.await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> System.nanoTime() >= endNanos);
  }
}
