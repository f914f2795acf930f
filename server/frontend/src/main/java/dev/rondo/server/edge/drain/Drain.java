package dev.rondo.server.edge.drain;

import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.command.connection.Handoffs;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import java.time.InstantSource;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The first step of a graceful shutdown: the node serves on while its clients move to other nodes.
 * The Sentinel port, the direct port and the readiness probe report the stop by themselves.
 *
 * @param awaitNoClients waits at most for the given milliseconds; whether all clients have left
 */
public record Drain(
    Config config,
    Successors others,
    IntPredicate awaitNoClients,
    Sessions sessions,
    InstantSource clock) {

  /** The nodes that take the clients over. */
  public interface Successors {

    /**
     * Notifies the other nodes of a graceful shutdown; this node serves on.
     *
     * @param noticeMillis how long the call waits if there is such a node, so that others notice
     * @return whether another node can take its clients
     */
    boolean announceStop(long noticeMillis);

    /** The node that takes a client when this one stops; null if there is none. */
    @Nullable NodeAddress successorFor(String clientHost, boolean isEncrypted);
  }

  /** A client that could not move, for example inside MULTI, is tried again after this time. */
  private static final int ROUND_MILLIS = 100;

  /** The longest time that a load balancer gets to notice the stop. */
  private static final int MAX_NOTICE_MILLIS = 1000;

  /** Returns when all clients have left, or after {@code shutdown-drain-time}. */
  public void run() {
    boolean clientsCanLearn =
        config.get(FailoverSettings.SENTINEL_PORT) != 0
            || config.get(ClusterSettings.DIRECT_PORT) > 0
            || sessions.all().stream().anyMatch(session -> session.connection().isDirect())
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
      if (awaitNoClients.test(ROUND_MILLIS)) {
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
