package dev.rondo.server.node;

import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.server.command.connection.Handoffs;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * The first step of a planned stop: the node serves on while its clients move to other nodes. The
 * Sentinel port and the readiness page report the stop by themselves.
 */
record Drain(
    Config config, OtherNodes others, ClientPorts ports, Sessions sessions, InstantSource clock) {
  /** A client that could not move, for example inside MULTI, is tried again after this time. */
  private static final int ROUND_MILLIS = 100;

  /** The longest time that a load balancer gets to notice the stop. */
  private static final int MAX_NOTICE_MILLIS = 1000;

  /** Returns when all clients have left, or after {@code shutdown-drain-time}. */
  void run() {
    boolean clientsCanLearn =
        config.get(FailoverSettings.SENTINEL_PORT) != 0
            || config.get(MonitoringSettings.ADMIN_PORT) != 0
            || !config.get(FailoverSettings.HANDOFF_ADDRESS).isEmpty();
    int limitMillis = config.get(FailoverSettings.SHUTDOWN_DRAIN_TIME);
    // Until then a load balancer brings new clients, and brings back those that are sent away.
    int noticeMillis = Math.min(limitMillis / 3, MAX_NOTICE_MILLIS);
    if (!clientsCanLearn || !others.announceStop(noticeMillis)) {
      return;
    }
    for (int left = limitMillis - noticeMillis; left > 0; left -= ROUND_MILLIS) {
      sendClientsAway();
      if (ports.awaitNoClients(ROUND_MILLIS)) {
        return;
      }
    }
  }

  private void sendClientsAway() {
    long sequence = clock.instant().getEpochSecond();
    for (Session session : sessions.all()) {
      session.connection().execute(() -> Handoffs.offer(session, sequence, this::successor));
    }
  }

  private @Nullable NodeAddress successor(ClientConnection client) {
    String configured = config.get(FailoverSettings.HANDOFF_ADDRESS);
    if (!configured.equals(FailoverSettings.OTHER_NODE)) {
      return NodeAddress.parse(configured);
    }
    String remote = client.remoteAddress();
    String host = remote.substring(0, remote.lastIndexOf(':')).replace("[", "").replace("]", "");
    return others.successorFor(host, client.isEncrypted());
  }
}
