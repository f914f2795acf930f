package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/** Large sessions of one region, which its users renew as Spring Session does. */
final class RenewedSessions {
  static final int COUNT = 600;
  static final int BODY_BYTES = 4000;

  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final SimCluster cluster;
  private final SimClient client;
  private final String prefix;
  private boolean isStopped;

  /** Creates the sessions. */
  RenewedSessions(SimCluster cluster, String region) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, node -> node.dataCentre().equals(region));
    this.prefix = "renewed" + ++cluster.clients + ":";
    byte[] body = new byte[BODY_BYTES / 2];
    for (int i = 0; i < COUNT; i++) {
      client.random().nextBytes(body);
      String line = "HSET %s accessed 0 body %s".formatted(key(i), HexFormat.of().formatHex(body));
      assertThat(cluster.ask(client.anyNode(), LOCAL, List.of(line)).text()).isEqualTo("2");
    }
  }

  String key(int session) {
    return prefix + session;
  }

  /** Renews random sessions at a fixed rate. */
  void startRenewals() {
    SimMember at = client.anyNode();
    String line =
        "HSET %s accessed %d"
            .formatted(key(client.random().nextInt(COUNT)), cluster.simulation.nowNanos());
    if (at.takesClients()) {
      SimClient.send(cluster, at, LOCAL, line, _ -> {});
    }
    client.after(
        PAUSE,
        () -> {
          if (!isStopped) {
            startRenewals();
          }
        });
  }

  void stop() {
    isStopped = true;
  }
}
