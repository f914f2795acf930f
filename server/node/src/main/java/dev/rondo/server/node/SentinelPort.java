package dev.rondo.server.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.edge.net.BindAddress;
import dev.rondo.server.edge.net.SentinelListener;
import dev.rondo.server.edge.sentinel.Candidacy;
import dev.rondo.server.edge.sentinel.Sentinel;
import dev.rondo.server.edge.sentinel.SentinelAvailability;
import dev.rondo.server.process.ThreadScheduler;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the Sentinel port with the parts of a node, and runs its timer. */
final class SentinelPort implements SentinelAvailability.Ports {
  private static final Logger LOG = LoggerFactory.getLogger(SentinelPort.class);

  private final NodeBase base;
  private final Config config;
  private final ClientPorts clients;
  private final BooleanSupplier isFull;
  private final SentinelListener listener;

  @GuardedBy("this")
  private final SentinelAvailability availability;

  private final ThreadScheduler timer = new ThreadScheduler("rondo-sentinel");
  private boolean isOpen;
  private boolean hasWarned;

  @GuardedBy("this")
  private boolean isStopped;

  private SentinelPort(NodeParts parts, ClientPorts clients, int dataPort) {
    this.base = parts.base();
    this.config = base.config();
    this.clients = clients;
    this.isFull = parts::isAtMaxClients;
    Candidacy candidacy = parts.others().candidacy(dataPort);
    Sentinel sentinel =
        new Sentinel(
            new NodeId(base.store().actor()),
            base.audit(),
            config.get(FailoverSettings.SENTINEL_MASTER_NAMES),
            () -> config.get(FailoverSettings.SENTINEL_PASSWORD),
            parts::redisVersion,
            candidacy.masters());
    this.listener =
        new SentinelListener(
            sentinel,
            base.loops(),
            base.clientLimit(),
            parts.clients().sessions()::count,
            clients::isProtected,
            () -> config.get(NetworkSettings.TCP_KEEPALIVE));
    this.availability =
        new SentinelAvailability(
            sentinel,
            candidacy,
            this,
            ClusterSettings.announced(
                config,
                ClusterSettings.ANNOUNCE_SENTINEL_PORT,
                config.get(FailoverSettings.SENTINEL_PORT)));
  }

  /**
   * Serves the port, if {@code sentinel-port} is set.
   *
   * @param address where the node accepts clients; null if only on a Unix socket
   * @throws BindException when the port is not available
   */
  static void start(NodeParts parts, ClientPorts clients, @Nullable InetSocketAddress address)
      throws BindException {
    Config config = parts.base().config();
    if (config.get(FailoverSettings.SENTINEL_PORT) == 0) {
      return;
    }
    FailoverSettings.checkMasterNames(config);
    SentinelPort port =
        new SentinelPort(parts, clients, FailoverSettings.masterPort(config, address));
    parts.base().resources().add(port, SentinelPort::stop);
    port.listen(); // fails the start if the port is taken; the first tick may close it again
    port.tick();
  }

  private synchronized void tick() {
    if (!isStopped) {
      var _ = timer.schedule(SentinelAvailability.TICK_MILLIS, this::tick);
      availability.tick();
    }
  }

  private synchronized void stop() {
    isStopped = true;
    timer.close();
    listener.close();
  }

  private void listen() throws BindException {
    listener.open(
        BindAddress.parse(config.get(NetworkSettings.BIND)),
        config.get(FailoverSettings.SENTINEL_PORT),
        config.get(NetworkSettings.TCP_BACKLOG),
        config.get(FailoverSettings.SENTINEL_TLS) ? base.tls() : null);
  }

  @Override
  public boolean open() {
    if (isOpen) {
      return true;
    }
    try {
      listen();
      LOG.info("the Sentinel port is open");
      isOpen = true;
    } catch (BindException e) {
      if (!hasWarned) {
        LOG.warn("the Sentinel port stays closed until it is available: {}", e.getMessage());
      }
    }
    hasWarned = !isOpen;
    return isOpen;
  }

  @Override
  public void close() {
    if (isOpen) {
      LOG.warn("the Sentinel port is closed, because this node reaches too few others");
    }
    isOpen = false;
    listener.close();
  }

  @Override
  public void notifySubscribers() {
    listener.notifySubscribers();
  }

  @Override
  public void disconnectClients() {
    clients.disconnectAll();
  }

  @Override
  public boolean hasClients() {
    return listener.hasClients();
  }

  @Override
  public boolean isFull() {
    return isFull.getAsBoolean();
  }
}
