package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.CommitGate;
import dev.rondo.cluster.network.netty.KeepAlive;
import dev.rondo.cluster.network.netty.LoopBalancer;
import dev.rondo.server.edge.tls.Tls;
import dev.rondo.server.session.Session;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts clients on one or more addresses and gives each to an event loop. */
public final class Listener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

  static final String PROTECTED =
      "DENIED Redis is running in protected mode because protected mode is enabled and no"
          + " password is set for the default user. Set requirepass, or bind to loopback, or"
          + " set protected-mode to no, to accept clients from other machines.";
  static final String TOO_MANY = "ERR max number of clients reached";

  /** How long a client beyond the limit may take for its first bytes, and with a TLS handshake. */
  private static final long SILENCE_MILLIS = 1000;

  private static final long TLS_SILENCE_MILLIS = 10_000;

  private final ReservedConnections reserve = new ReservedConnections();
  private final AtomicLong warnedInMinute = new AtomicLong(-1);
  private final NetworkContext context;
  private final IntSupplier maxClients;
  private final BooleanSupplier isProtected;
  private final IntSupplier keepAliveSeconds;
  private final ServerSockets sockets;
  private final LoopBalancer balancer;
  private final Map<EventLoop, ClientLoop> loops = new HashMap<>();
  private final Map<Channel, Connection> connections = new ConcurrentHashMap<>();
  private volatile boolean isFinishing;

  /**
   * @param eventLoops serve the clients; stay open when this closes
   * @param maxClients the most connected clients, read for each new one
   * @param isProtected whether only clients on this machine are accepted
   * @param keepAliveSeconds how long a new client may be silent before TCP probes it; 0 forever
   */
  public Listener(
      NetworkContext context,
      EventLoops eventLoops,
      IntSupplier maxClients,
      BooleanSupplier isProtected,
      IntSupplier keepAliveSeconds) {
    this.context = context;
    this.maxClients = maxClients;
    this.isProtected = isProtected;
    this.keepAliveSeconds = keepAliveSeconds;
    this.balancer = eventLoops.balancer();
    this.sockets = new ServerSockets(eventLoops.group());
    eventLoops
        .group()
        .forEach(loop -> {
          EventLoop eventLoop = (EventLoop) loop;
          CommitGate gate = eventLoops.gates().of(eventLoop);
          Lookahead lookahead = new Lookahead(context.dispatcher().keyspace(), eventLoop);
          RequestWaits waits =
              new RequestWaits(context.maxWaitMillis(), System::nanoTime, eventLoop);
          loops.put(
              eventLoop,
              new ClientLoop(
                  loops.size(), lookahead, gate, eventLoops.coalescing(eventLoop), waits));
        });
  }

  /**
   * Starts listening on one port; see {@link ServerSockets#listen}.
   *
   * @param tls encrypts the connections; null for none
   * @param isDirect whether this is the port for cluster clients
   */
  public InetSocketAddress listen(
      List<BindAddress> addresses, int port, int backlog, @Nullable Tls tls, boolean isDirect)
      throws BindException {
    return sockets.listen(addresses, port, backlog, channel -> admit(channel, tls, isDirect));
  }

  /** Listens on a Unix socket; see {@link ServerSockets#listenUnix}. */
  public void listenUnix(Path path, int permissions, int backlog) throws IOException {
    sockets.listenUnix(path, permissions, backlog, channel -> admit(channel, null, false));
  }

  private void admit(Channel channel, @Nullable Tls tls, boolean isDirect) {
    if (isProtected.getAsBoolean() && !Addresses.isLocal(channel)) {
      reject(channel, tls, PROTECTED);
      return;
    }
    CompletableFuture<String> certifiedName = new CompletableFuture<>();
    if (tls != null) {
      tls.acceptClient(channel, certifiedName::complete);
    }
    if (context.sessions().tryConnect(maxClients.getAsInt())) {
      serve(channel, certifiedName, isDirect);
    } else {
      reserve.screen(
          channel,
          tls == null ? SILENCE_MILLIS : TLS_SILENCE_MILLIS,
          () -> {
            context.sessions().connectBeyondLimit();
            serve(channel, certifiedName, isDirect);
          },
          () -> rejectBeyondLimit(channel, tls));
    }
  }

  private void rejectBeyondLimit(Channel channel, @Nullable Tls tls) {
    long minute = TimeUnit.MILLISECONDS.toMinutes(context.clock().millis());
    if (warnedInMinute.getAndSet(minute) != minute) {
      LOG.warn(
          "event=maxclients-reached new clients are refused: maxclients is {}",
          maxClients.getAsInt());
    }
    SslHandler encryption = channel.pipeline().get(SslHandler.class);
    boolean canReply = encryption != null && encryption.handshakeFuture().isSuccess();
    reject(channel, canReply ? null : tls, TOO_MANY);
  }

  private void serve(Channel channel, CompletableFuture<String> certifiedName, boolean isDirect) {
    KeepAlive.configure(channel, keepAliveSeconds.getAsInt());
    context.traffic().connected();
    Connection connection = new Connection(context, channel, balancer, this::clientLoop, isDirect);
    var _ =
        certifiedName.thenAccept(
            name -> connection.runOrClose(() -> context.certified(connection.session(), name)));
    channel.pipeline().addLast(connection);
    connections.put(channel, connection);
    channel.closeFuture().addListener(_ -> connections.remove(channel));
    if (isFinishing) { // accepted before the stop began, but too late to be seen by it
      connection.closeNow();
    }
  }

  private ClientLoop clientLoop(EventLoop loop) {
    return Objects.requireNonNull(loops.get(loop), "a channel on a foreign event loop");
  }

  private void reject(Channel channel, @Nullable Tls tls, String error) {
    context.traffic().rejected();
    refuse(channel, tls, error);
  }

  static void refuse(Channel channel, @Nullable Tls tls, String error) {
    if (tls != null) {
      ChannelFuture _ = channel.close(); // a handshake is not worth it
      return;
    }
    byte[] reply = ("-" + error + "\r\n").getBytes(StandardCharsets.US_ASCII);
    channel.writeAndFlush(Unpooled.wrappedBuffer(reply)).addListener(ChannelFutureListener.CLOSE);
  }

  /** Direct memory of network buffers that the Java runtime does not count itself. */
  public static long directMemoryBytes() {
    return Math.max(0, PlatformDependent.usedDirectMemory());
  }

  /**
   * Stops accepting clients and starting requests, and closes each connection after the replies to
   * its running requests. Not on an event loop.
   *
   * @param endWait ends a client's wait in a blocking command, unless it is being served
   * @param limitMillis how long to wait for the connections to close
   */
  public void finish(Consumer<Session> endWait, long limitMillis) {
    isFinishing = true;
    sockets.close();
    ChannelGroup finishing = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    connections.forEach((channel, connection) -> {
      Session session = connection.session();
      if (!session.closing()) { // the client that sent SHUTDOWN gets no reply
        finishing.add(channel);
        connection.execute(() -> {
          connection.finish();
          endWait.accept(session);
        });
      }
    });
    if (!finishing.newCloseFuture().awaitUninterruptibly(limitMillis)) {
      LOG.warn("{} clients are disconnected before their last replies", finishing.size());
    }
  }

  /** Waits until the present clients have disconnected, and returns false if the time is over. */
  public boolean awaitNoClients(long limitMillis) {
    ChannelGroup present = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    connections.forEach((channel, connection) -> {
      if (!connection.session().closing()) {
        present.add(channel);
      }
    });
    return present.newCloseFuture().awaitUninterruptibly(limitMillis);
  }

  /** Stops accepting. Connections end with the event loops. */
  @Override
  public void close() {
    sockets.close();
  }
}
