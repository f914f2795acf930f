package dev.rondo.server.net;

import dev.rondo.cluster.netty.CommitGate;
import dev.rondo.cluster.netty.KeepAlive;
import dev.rondo.server.session.Session;
import dev.rondo.server.tls.Tls;
import dev.rondo.storage.store.Store;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts clients on one or more addresses and gives each to an event loop. */
public final class Listener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

  private static final WriteBufferWaterMark WATER_MARKS =
      new WriteBufferWaterMark(128 << 10, 256 << 10);

  private final NetworkContext context;
  private final IntSupplier maxClients;
  private final BooleanSupplier isProtected;
  private final IntSupplier keepAliveSeconds;
  private final EventLoopGroup loops;
  private final Map<EventLoop, CommitGate> gates = new HashMap<>();
  private final List<Channel> listening = new ArrayList<>();
  private final Map<Channel, Connection> connections = new ConcurrentHashMap<>();

  /**
   * @param eventLoops serve the clients; stay open when this closes
   * @param maxClients the most connected clients, read for each new one
   * @param isProtected whether only clients on this machine are accepted
   * @param keepAliveSeconds how long a new client may be silent before TCP probes it; 0 forever
   */
  public Listener(
      NetworkContext context,
      Store store,
      EventLoops eventLoops,
      IntSupplier maxClients,
      BooleanSupplier isProtected,
      IntSupplier keepAliveSeconds) {
    this.context = context;
    this.maxClients = maxClients;
    this.isProtected = isProtected;
    this.keepAliveSeconds = keepAliveSeconds;
    this.loops = eventLoops.group();
    loops.forEach(
        loop -> {
          SingleThreadEventLoop eventLoop = (SingleThreadEventLoop) loop;
          gates.put(
              eventLoop,
              new CommitGate(store::commit, eventLoop, eventLoop::executeAfterEventLoopIteration));
        });
  }

  /**
   * Starts listening on one port.
   *
   * @param addresses at least one of them is listened on; port 0 takes a free one, the same for all
   * @param tls encrypts the connections; null for none
   * @return the first address, with the port
   * @throws BindException if a required address is unavailable, or all are
   */
  public InetSocketAddress listen(
      List<BindAddress> addresses, int port, int backlog, @Nullable Tls tls) throws BindException {
    List<InetSocketAddress> bound = new ArrayList<>();
    for (BindAddress address : addresses) {
      boolean served =
          address.isWildcard()
              && bound.stream().anyMatch(other -> other.getAddress().isAnyLocalAddress());
      if (!served) {
        int chosenPort = bound.isEmpty() ? port : bound.get(0).getPort();
        InetSocketAddress here = tryListen(address, chosenPort, backlog, tls);
        if (here != null) {
          bound.add(here);
        }
      }
    }
    if (bound.isEmpty()) {
      throw new BindException("cannot listen on port " + port + " of any address of 'bind'");
    }
    return bound.get(0);
  }

  /**
   * Listens on a Unix socket. An existing one is replaced, because it may belong to a process that
   * was killed.
   *
   * @param permissions of the socket's file; 0 for the system's default
   * @throws IOException when it is not available, or another file has its name
   */
  public void listenUnix(Path path, int permissions, int backlog) throws IOException {
    if (Files.exists(path) && !Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
      throw new BindException("cannot listen on " + path + ": it is not a socket");
    }
    Files.deleteIfExists(path);
    Path directory = path.getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    boolean epoll = Epoll.isAvailable();
    ChannelFuture bound =
        bootstrap(backlog, null)
            .channel(
                epoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class)
            .bind(epoll ? new DomainSocketAddress(path.toFile()) : UnixDomainSocketAddress.of(path))
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new BindException("cannot listen on " + path + ": " + bound.cause().getMessage());
    }
    listening.add(bound.channel());
    if (permissions != 0) {
      Files.setPosixFilePermissions(path, permissions(permissions));
    }
  }

  /** The permissions that the bits of chmod name: the lowest lets others execute. */
  private static Set<PosixFilePermission> permissions(int bits) {
    Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
    PosixFilePermission[] all = PosixFilePermission.values();
    for (int i = 0; i < all.length; i++) {
      if ((bits & 1 << (all.length - 1 - i)) != 0) {
        permissions.add(all[i]);
      }
    }
    return permissions;
  }

  /** The address with its port; null when it is optional and not available. */
  private @Nullable InetSocketAddress tryListen(
      BindAddress address, int port, int backlog, @Nullable Tls tls) throws BindException {
    ChannelFuture bound =
        bootstrap(backlog, tls)
            .channel(
                Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .bind(new InetSocketAddress(address.host(), port))
            .awaitUninterruptibly();
    if (bound.isSuccess()) {
      listening.add(bound.channel());
      return (InetSocketAddress) bound.channel().localAddress();
    }
    if (address.optional()) {
      LOG.debug("not listening on {}: {}", address.host(), bound.cause().getMessage());
      return null;
    }
    throw new BindException(
        "cannot listen on %s port %d: %s"
            .formatted(address.host(), port, bound.cause().getMessage()));
  }

  /** What sockets of all kinds have in common. */
  private ServerBootstrap bootstrap(int backlog, @Nullable Tls tls) {
    return new ServerBootstrap()
        .group(loops)
        .option(ChannelOption.SO_BACKLOG, backlog)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARKS)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                admit(channel, tls);
              }
            });
  }

  private void admit(Channel channel, @Nullable Tls tls) {
    if (isProtected.getAsBoolean() && !Addresses.isLocal(channel)) {
      reject(
          channel,
          tls,
          "DENIED Redis is running in protected mode because protected mode is enabled and no"
              + " password is set for the default user. Set requirepass, or bind to loopback, or"
              + " set protected-mode to no, to accept clients from other machines.");
      return;
    }
    if (!context.sessions().tryConnect(maxClients.getAsInt())) {
      reject(channel, tls, "ERR max number of clients reached");
      return;
    }
    CommitGate gate = gates.get(channel.eventLoop());
    if (gate == null) {
      throw new IllegalStateException("a channel on a foreign event loop");
    }
    KeepAlive.configure(channel, keepAliveSeconds.getAsInt());
    context.traffic().connected();
    Connection connection = new Connection(context, channel, gate);
    if (tls != null) {
      tls.acceptClient(channel, name -> context.certified(connection.session(), name));
    }
    channel.pipeline().addLast(connection);
    connections.put(channel, connection);
    channel.closeFuture().addListener(closed -> connections.remove(channel));
  }

  private void reject(Channel channel, @Nullable Tls tls, String error) {
    context.traffic().rejected();
    if (tls != null) {
      ChannelFuture unused = channel.close(); // a handshake is not worth it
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
    stopAccepting();
    ChannelGroup finishing = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    connections.forEach(
        (channel, connection) -> {
          Session session = connection.session();
          if (!session.closing()) { // the client that sent SHUTDOWN gets no reply
            finishing.add(channel);
            connection.execute(
                () -> {
                  connection.closeAfterReplies();
                  endWait.accept(session);
                });
          }
        });
    if (!finishing.newCloseFuture().awaitUninterruptibly(limitMillis)) {
      LOG.warn("{} clients are disconnected before their last replies", finishing.size());
    }
  }

  private void stopAccepting() {
    listening.forEach(channel -> channel.close().syncUninterruptibly());
  }

  /** Stops accepting. Connections end with the event loops. */
  @Override
  public void close() {
    stopAccepting();
  }
}
