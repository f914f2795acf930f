package dev.rondo.compat.apps;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.compat.support.ServerKind;
import dev.rondo.compat.support.SharedServers;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** One node and three nodes, each made ready when the first test of a class asks for them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ReusesCluster
@ExtendWith(SharedServers.Resolver.class)
abstract class AppTestCase {
  private SharedServers servers;
  private @Nullable RedisUnderTest node;
  private @Nullable RondoCluster cluster;

  @BeforeAll
  void prepare(SharedServers shared) {
    RondoProcess.requirePackaged();
    servers = shared;
  }

  @AfterAll
  void restoreSettings() {
    if (node != null) {
      try (RawClient client = node.connect()) {
        client.call("CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }

  /** One node by itself. */
  final RedisUnderTest node() {
    if (node == null) {
      node = servers.get(ServerKind.RONDO);
      try (RawClient client = node.connect()) {
        client.call("FLUSHALL");
      }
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
