package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.KeepAlive;
import dev.rondo.server.edge.sentinel.Sentinel;
import dev.rondo.server.edge.tls.Tls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Accepts the clients of the Sentinel port. It can be closed and opened again. */
public final class SentinelListener {
  private final Sentinel sentinel;
  private final ServerSockets sockets;
  private final ClientLimit limit;
  private final IntSupplier dataClients;
  private final BooleanSupplier isProtected;
  private final IntSupplier keepAliveSeconds;
  private final Map<Channel, SentinelConnection> connections = new ConcurrentHashMap<>();
  private volatile boolean isOpen;

  /**
   * @param dataClients counts the clients of the other ports
   */
  public SentinelListener(
      Sentinel sentinel,
      EventLoops loops,
      ClientLimit limit,
      IntSupplier dataClients,
      BooleanSupplier isProtected,
      IntSupplier keepAliveSeconds) {
    this.sentinel = sentinel;
    this.sockets = new ServerSockets(loops.group());
    this.limit = limit;
    this.dataClients = dataClients;
    this.isProtected = isProtected;
    this.keepAliveSeconds = keepAliveSeconds;
  }

  /**
   * Starts listening, unless it does already. Not on an event loop.
   *
   * @param tls encrypts the connections; null for none
   * @throws BindException if a required address is unavailable, or all are
   */
  public void open(List<BindAddress> addresses, int port, int backlog, @Nullable Tls tls)
      throws BindException {
    if (isOpen) {
      return;
    }
    isOpen = true;
    try {
      sockets.listen(addresses, port, backlog, channel -> admit(channel, tls));
    } catch (BindException e) {
      close();
      throw e;
    }
  }

  private void admit(Channel channel, @Nullable Tls tls) {
    if (isProtected.getAsBoolean() && !Addresses.isLocal(channel)) {
      Listener.refuse(channel, tls, Listener.PROTECTED);
      return;
    }
    if (!limit.tryConnectSentinel(dataClients.getAsInt())) {
      Listener.refuse(channel, tls, Listener.TOO_MANY);
      return;
    }
    channel.closeFuture().addListener(_ -> limit.sentinelDisconnected());
    KeepAlive.configure(channel, keepAliveSeconds.getAsInt());
    if (tls != null) {
      tls.acceptClient(channel, _ -> {});
    }
    SentinelConnection connection =
        new SentinelConnection(
            channel,
            sentinel.connect(
                Addresses.host(channel.remoteAddress()), Addresses.host(channel.localAddress())));
    channel.pipeline().addLast(connection);
    connections.put(channel, connection);
    channel.closeFuture().addListener(_ -> connections.remove(channel));
    if (!isOpen) { // the connection was accepted just before the port closed
      ChannelFuture _ = channel.close();
    }
  }

  public boolean hasClients() {
    return !connections.isEmpty();
  }

  /** Publishes to each subscriber whether its master has changed. */
  public void notifySubscribers() {
    connections.forEach((channel, connection) -> channel.eventLoop().execute(connection::follow));
  }

  /** Stops listening, and closes all connections. Not on an event loop. */
  public void close() {
    isOpen = false;
    sockets.close();
    for (Channel channel : connections.keySet()) {
      ChannelFuture _ = channel.close();
    }
  }
}
