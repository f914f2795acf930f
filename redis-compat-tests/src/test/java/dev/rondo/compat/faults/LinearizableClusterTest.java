package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Linearizability;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * A cluster whose nodes are killed and paused, one at a time, replies to its clients as a single
 * Redis server would. {@code scripts/scenario-faults} runs this for longer.
 */
@ReusesCluster
class LinearizableClusterTest {
  private static final String MINUTES = "rondo.faults.minutes";

  /** How long to go on; one round in any case. */
  private static final Duration TIME = Duration.ofMinutes(Integer.getInteger(MINUTES, 0));

  private static final int FAULTS_A_ROUND = 2;
  private static final int KEYS = 4;
  private static final int LONGEST_FAULT_MILLIS = 2_500;
  private static final int MIN_CALLS = 500;

  /** The nodes share a clock, but a node that compares it with others may be busy. */
  private static final Duration EXPIRY_TOLERANCE = Duration.ofMillis(100);

  @Test
  void repliesLikeOneServerWhileNodesFail() throws InterruptedException {
    RondoProcess.requirePackaged();
    RandomGenerator random = new SplittableRandom();
    long endNanos = System.nanoTime() + TIME.toNanos();
    RondoCluster cluster = ReusedCluster.take();
    int round = 0;
    do {
      round(cluster, ++round, random);
    } while (System.nanoTime() < endNanos);
  }

  /** Uses new keys, so that histories do not grow with the time. */
  private static void round(RondoCluster cluster, int round, RandomGenerator random)
      throws InterruptedException {
    List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> round + ":" + i).toList();
    RecordedClients clients =
        RecordedClients.start(
            cluster.nodes().stream().map(RondoProcess::address).toList(), keys, random);
    for (int i = 0; i < FAULTS_A_ROUND; i++) {
      letPass(random);
      int node = random.nextInt(cluster.nodes().size());
      if ((round + i) % 2 == 0) {
        cluster.signal(node, "STOP");
        letPass(random);
        cluster.signal(node, "CONT");
      } else {
        cluster.node(node).kill9();
        letPass(random);
        cluster.node(node).restart();
      }
      cluster.awaitAllUp(); // or the next fault would take the majority
    }
    letPass(random);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> clients.calls() > MIN_CALLS);
    Map<String, Queue<Call>> histories = clients.stop();
    int calls = clients.calls();
    System.out.printf("round %d: %d commands; errors: %s%n", round, calls, clients.errors());
    assertThat(calls).isGreaterThan(MIN_CALLS);
    Linearizability check = new Linearizability(EXPIRY_TOLERANCE);
    histories.forEach(
        (key, history) -> {
          String contradiction = check.contradiction(List.copyOf(history));
          if (contradiction != null) {
            history.forEach(System.out::println);
          }
          assertThat(contradiction).as(key).isNull();
        });
  }

  private static void letPass(RandomGenerator random) {
    long endNanos =
        System.nanoTime() + Duration.ofMillis(random.nextInt(LONGEST_FAULT_MILLIS)).toNanos();
    Awaitility.await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> System.nanoTime() >= endNanos);
  }
}
