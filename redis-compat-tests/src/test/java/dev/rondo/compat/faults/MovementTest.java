package dev.rondo.compat.faults;

import static dev.rondo.compat.faults.ChangingRing.REPLICAS;
import static dev.rondo.compat.faults.ChangingRing.await;
import static dev.rondo.compat.faults.ChangingRing.begin;
import static dev.rondo.compat.faults.ChangingRing.call;
import static dev.rondo.compat.faults.ChangingRing.figure;
import static dev.rondo.compat.faults.ChangingRing.id;
import static dev.rondo.compat.faults.ChangingRing.isDone;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Nodes join, leave and are replaced under load, and are killed meanwhile: each acknowledged value
 * exists, and each node holds its share and nothing else. How many requests were refused is
 * printed; that it is none is demanded with {@code -Drondo.movement.strict=true} alone, for half a
 * dozen nodes on a machine with two processors suspect each other when it has other work.
 */
class MovementTest {
  private static final int KEYS =
      Integer.getInteger("rondo.movement.keys", Effort.of(1_000, 4_000));
  private static final int KILLS = 2;

  private static RondoCluster cluster;

  private final ChangingRing ring = new ChangingRing(cluster);
  private SteadyLoad load;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    cluster = RondoCluster.start(3);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void fill() {
    await("the cluster is empty", () -> !call(cluster.node(0), "FLUSHALL").isError());
    ring.fill(KEYS);
  }

  @AfterEach
  void stopLoad() throws InterruptedException {
    if (load != null) {
      load.stop();
    }
  }

  @Test
  void theClusterGrowsAndShrinksWhileItServes() throws InterruptedException {
    load = SteadyLoad.whileSlotsMove(ring.addresses(3));
    load.awaitMore(Effort.of(60, 1_000));
    cluster.add();
    ring.awaitNodes(4, load);
    assertMoved(cluster.node(3), REPLICAS / 4.0);
    cluster.add();
    kills();
    ring.awaitNodes(5, load);
    ring.leave(3, load);
    ring.leave(3, load);
    Reply refused = call(cluster.node(0), "CLUSTER", "LEAVE", id(cluster.node(2)));
    assertThat(refused.string()).contains("3 nodes are the minimum");
    load.awaitMore(Effort.of(60, 1_000));
    load.stop();
    load.report("3 -> 4 -> 5 -> 4 -> 3 nodes");
    assertThat(load.failures()).isEmpty();
    ring.assertHolds(KEYS, load);
  }

  /** The joining node and one that gives, in turn, while slots move. */
  private static void kills() {
    for (int i = 0; i < KILLS; i++) {
      int victim = i % 2 == 0 ? 4 : 3; // not those whose clients must not notice
      await(
          "slots move, or have moved",
          () -> figure(cluster.node(0), "phase").equals("move") || isDone(cluster.node(0), 5));
      cluster.node(victim).kill9();
      cluster.node(victim).restart();
    }
  }

  @Test
  void aLostNodeIsReplacedWhileTheOthersServe() throws InterruptedException {
    load = SteadyLoad.whileSlotsMove(ring.addresses(2));
    load.awaitMore(Effort.of(60, 1_000));
    String lost = id(cluster.node(2));
    cluster.node(2).kill9();
    RondoProcess fresh = cluster.add();
    String freshId = id(fresh);
    await(
        "the loss is seen, and the new node",
        () -> begin(cluster.node(0), "REPLACE", lost, freshId).equals("OK"));
    List<RondoProcess> present = List.of(cluster.node(0), cluster.node(1), fresh);
    await("it is replaced", () -> present.stream().allMatch(node -> isDone(node, 3)));
    assertMoved(fresh, 1.0);
    load.awaitMore(Effort.of(60, 1_000));
    load.stop();
    load.report("replaced");
    assertThat(load.failures()).isEmpty();
    cluster.remove(2);
    Equality.await(List.of(fresh.address()), load.acknowledged());
    ring.assertHolds(KEYS, load);
  }

  /** The rows that a node was given are those that belong to it, but for a tenth. */
  private static void assertMoved(RondoProcess node, double share) {
    long taken = Long.parseLong(figure(node, "rows-taken"));
    long bytes = Long.parseLong(figure(node, "bytes-taken"));
    long keys = call(node, "DBSIZE").integer();
    System.out.printf(Locale.ROOT, "%d rows taken (%d bytes), of %d keys%n", taken, bytes, keys);
    assertThat((double) taken).isBetween(0.9 * share * KEYS, 1.1 * share * keys);
  }
}
