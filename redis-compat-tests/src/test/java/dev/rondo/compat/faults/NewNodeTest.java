package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.apps.ExpressApplication;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Cluster clients learn of a new node, although they get no MOVED. */
@Tag("slow")
@Isolated("no request may fail, so the load of another class must not starve its nodes")
class NewNodeTest {
  @Test
  void clusterClientsSendRequestsToANodeThatHasJoined() throws IOException {
    RondoProcess.requirePackaged();
    ExpressApplication.requireNode();
    ExpressApplication.install();
    try (RondoCluster cluster = RondoCluster.start(3, "--handoff-address", "node")) {
      String seed = "127.0.0.1:" + RondoCluster.directPort(cluster.node(0));
      List<Application> applications =
          List.of(
              Application.of("jedis", "j", () -> Libraries.jedisOfCluster("jedis", seed)),
              Application.of("lettuce", "l", () -> Libraries.lettuceOfCluster(seed)),
              FailoverCluster.nodeClient("ioredis-cluster", "join", List.of(seed)),
              FailoverCluster.nodeClient("node-redis-cluster", "join", List.of(seed)));
      try {
        FailoverCluster.awaitProgress(applications);
        applications.forEach(Application::beginMeasuring);
        RondoProcess added = cluster.add();
        for (Application application : applications) {
          Awaitility.await(application.name() + " uses the new node")
              .atMost(Duration.ofSeconds(90))
              .until(() -> serves(added, application.name()));
        }
        FailoverCluster.awaitProgress(applications);
      } finally {
        FailoverCluster.end("join", applications);
      }
      for (Application application : applications) {
        assertThat(application.failures()).as(application.name()).isEmpty();
        assertThat(application.lost()).as(application.name()).isEmpty();
      }
    }
  }

  /** Knows a client by its own name, or by that of its library. */
  private static boolean serves(RondoProcess node, String client) {
    return node.ownClients()
        .anyMatch(line ->
            line.toLowerCase(Locale.ROOT).contains("name=" + client) && line.contains(" cmd=get "));
  }
}
