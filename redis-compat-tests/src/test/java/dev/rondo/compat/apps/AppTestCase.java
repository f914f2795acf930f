package dev.rondo.compat.apps;

import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** One node and three nodes, each made ready when the first test of a class asks for them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ReusesCluster
abstract class AppTestCase {
  private @Nullable RondoProcess node;
  private @Nullable RondoCluster cluster;

  @BeforeAll
  void isPackaged() {
    RondoProcess.requirePackaged();
  }

  @AfterAll
  void stop() {
    if (node != null) {
      node.close();
    }
  }

  /** One node by itself. */
  final RondoProcess node() {
    if (node == null) {
      node = RondoProcess.start(RondoProcess.jvmOptions("256m"));
    }
    return node;
  }

  /** Three nodes, all up. */
  final RondoCluster cluster() {
    if (cluster == null) {
      cluster = ReusedCluster.take();
    }
    return cluster;
  }
}
