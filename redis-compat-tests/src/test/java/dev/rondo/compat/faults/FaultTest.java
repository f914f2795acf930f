package dev.rondo.compat.faults;

import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** One of three nodes dies or hangs under load through the others. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ReusesCluster
class FaultTest {
  private @Nullable RondoCluster started;

  @BeforeAll
  void start() {
    started = ReusedCluster.take();
  }

  private interface Fault {
    void happen(RondoCluster cluster, int node);
  }

  private void survive(Survival.Kind kind, Fault fault, Fault end) throws InterruptedException {
    RondoCluster cluster = started;
    if (cluster == null) {
      throw new IllegalStateException("the cluster was not started");
    }
    Survival.of(
        kind,
        cluster.nodes().stream().map(RondoProcess::address).toList(),
        () -> fault.happen(cluster, 2),
        () -> {
          end.happen(cluster, 2);
          cluster.awaitAllUp();
        });
  }

  @Test
  void aNodeIsKilled() throws InterruptedException {
    survive(
        Survival.Kind.KILLED,
        (cluster, node) -> cluster.node(node).kill9(),
        (cluster, node) -> cluster.node(node).restart());
  }

  @Test
  void aNodeHangs() throws InterruptedException {
    survive(
        Survival.Kind.PAUSED,
        (cluster, node) -> cluster.signal(node, "STOP"),
        (cluster, node) -> cluster.signal(node, "CONT"));
  }
}
