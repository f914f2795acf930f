package dev.rondo.server.node;

import dev.rondo.server.acl.Users;
import dev.rondo.server.admin.metrics.ServerStatistics;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.ProcessSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.edge.net.BindAddress;
import dev.rondo.server.edge.net.Listener;
import dev.rondo.server.edge.net.NetworkContext;
import dev.rondo.server.edge.net.NetworkMemory;
import dev.rondo.server.edge.net.OpenRequests;
import dev.rondo.server.edge.net.PipelineOrder;
import dev.rondo.server.edge.net.UnsentInvalidations;
import dev.rondo.server.edge.tls.Tls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The ports and the Unix socket on which a node accepts clients. */
final class ClientPorts {
  /** What a stop waits for running requests beyond their timeouts. */
  private static final long FINISH_MARGIN_MILLIS = 1000;

  private final NodeBase base;
  private final Clients clients;
  private final Config config;
  private final OpenRequests openRequests;
  private final Listener listener;

  ClientPorts(
      NodeBase base,
      Clients clients,
      Dispatcher dispatcher,
      ServerStatistics statistics,
      OtherNodes others) {
    this.base = base;
    this.clients = clients;
    this.config = base.config();
    Users users = clients.users().users();
    NetworkConfig limits = new NetworkConfig(config);
    AtomicInteger maxWaitMillis = new AtomicInteger(config.get(NetworkSettings.MAX_REQUEST_WAIT));
    config.onChange(NetworkSettings.MAX_REQUEST_WAIT, maxWaitMillis::set);
    this.openRequests =
        new OpenRequests(
            base.loops().forRequests(),
            System::nanoTime,
            maxWaitMillis::get,
            others::forwardedCommands);
    NetworkContext network =
        new NetworkContext(
            dispatcher,
            base.store(),
            clients.sessions(),
            clients.monitors(),
            clients.subscriptions(),
            clients::disconnected,
            clients.pause(),
            new CountedTraffic(statistics),
            // half of the direct memory, because buffers are only partly filled
            new NetworkMemory(base.memory().directBytes() / 2),
            openRequests,
            new UnsentInvalidations(),
            maxWaitMillis::get,
            () -> pipelineMode(config),
            limits.requestLimits(),
            limits::pushLimit,
            users.defaultAccount(),
            (session, name) ->
                dispatcher.checks().access().certified(session, name, users.find(name)),
            base.clock());
    this.listener =
        new Listener(
            network,
            base.loops(),
            base.clientLimit()::ofDataPorts,
            this::isProtected,
            () -> config.get(NetworkSettings.TCP_KEEPALIVE));
    base.resources().add(listener, Listener::close);
  }

  /**
   * Listens, and returns the plain address, else the encrypted one; null if there is only a Unix
   * socket.
   */
  @Nullable InetSocketAddress open() throws IOException {
    Tls tls = base.tls();
    if (tls != null) {
      tls.start();
    }
    Path unixSocket = ProcessSettings.file(config, NetworkSettings.UNIXSOCKET);
    if (unixSocket != null) {
      listener.listenUnix(
          unixSocket,
          config.get(NetworkSettings.UNIXSOCKETPERM),
          config.get(NetworkSettings.TCP_BACKLOG));
    }
    Tls forClients = config.get(TlsSettings.PORT) == 0 ? null : tls;
    openDirectPort(forClients);
    InetSocketAddress encrypted =
        forClients == null ? null : listen(config.get(TlsSettings.PORT), forClients, false);
    return config.get(NetworkSettings.PORT) == 0 && (unixSocket != null || encrypted != null)
        ? encrypted
        : listen(config.get(NetworkSettings.PORT), null, false);
  }

  private void openDirectPort(@Nullable Tls encryption) throws BindException {
    int port = ClusterSettings.directPort(config);
    if (port == 0) {
      return;
    }
    if (!ClusterSettings.isCluster(config)) {
      throw ConfigException.unusable(ClusterSettings.DIRECT_PORT, "it needs a cluster");
    }
    try {
      var _ = listen(port, encryption, true);
    } catch (BindException e) {
      BindException named =
          new BindException(e.getMessage() + "; set direct-port to a free port, or to 0 for none");
      named.initCause(e);
      throw named;
    }
  }

  /** To be called ten times a second. */
  void tick() {
    openRequests.tick();
  }

  /** Whether only clients on this machine are accepted. */
  boolean isProtected() {
    return config.get(NetworkSettings.PROTECTED_MODE)
        && clients.users().users().defaultAccount().needsNoPassword();
  }

  /**
   * Closes each connection, without waiting for its running requests. Clients may connect again.
   */
  void disconnectAll() {
    clients.sessions().all().forEach(session -> session.connection().closeUnanswered());
  }

  /** Waits until the present clients have disconnected, and returns false if the time is over. */
  boolean awaitNoClients(long limitMillis) {
    return listener.awaitNoClients(limitMillis);
  }

  /** Answers the requests that are running, and closes all connections. */
  void finish() {
    // a request's last attempt may begin just before its deadline, and has a timeout of its own
    long longestRequestMillis = 2L * config.get(ClusterSettings.REQUEST_TIMEOUT);
    listener.finish(clients.blocked()::disconnected, longestRequestMillis + FINISH_MARGIN_MILLIS);
  }

  private InetSocketAddress listen(int port, @Nullable Tls encryption, boolean isDirect)
      throws BindException {
    return listener.listen(
        BindAddress.parse(config.get(NetworkSettings.BIND)),
        port,
        config.get(NetworkSettings.TCP_BACKLOG),
        encryption,
        isDirect);
  }

  private static PipelineOrder.Mode pipelineMode(Config config) {
    return config.get(ClusterSettings.ENABLED)
            && config.get(ClusterSettings.PIPELINE_ORDER).equals("slot")
        ? PipelineOrder.Mode.SLOT
        : PipelineOrder.Mode.CONNECTION;
  }
}
