package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Inbox;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections of other nodes and assigns each to an event loop. {@link #bind} opens the
 * port; connections that arrive before {@link #start} wait.
 */
public final class BusListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BusListener.class);

  private static final int BACKLOG = 511;
  private static final long CLOSE_MILLIS = 1_000;

  private final EventLoopGroup loops;
  private final EventLoop gossipLoop;
  private final LoopBalancer balancer;
  private final AtomicInteger handshakes = new AtomicInteger();
  private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
  private final Set<ServedConnection> connections = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Service service;
  private final List<Channel> listening = new ArrayList<>();

  /** The arguments of {@link #start}. */
  private record Service(BusContext context, Inbox inbox, CommitGates gates, Sockets sockets) {}

  /**
   * @param loops shared with the rest of the server; all are {@link SingleThreadEventLoop}s
   * @param gossipLoop serves the connections for gossip; also a {@link SingleThreadEventLoop}
   */
  public BusListener(EventLoopGroup loops, EventLoop gossipLoop, LoopBalancer balancer) {
    this.balancer = balancer;
    this.loops = loops;
    this.gossipLoop = gossipLoop;
  }

  /**
   * Opens a port on one more address.
   *
   * @param port 0 for a free one
   * @return the address with the port
   */
  public InetSocketAddress bind(String host, int port) throws BindException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(Sockets.listening(loops))
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    admit(channel);
                  }
                })
            .bind(new InetSocketAddress(host, port))
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new BindException(
          "cannot listen on %s port %d: %s".formatted(host, port, bound.cause().getMessage()));
    }
    listening.add(bound.channel());
    return (InetSocketAddress) bound.channel().localAddress();
  }

  /**
   * Starts to accept connections.
   *
   * @param inbox receives the messages, on the event loops
   * @param gates commit before replies are sent
   */
  public void start(BusContext context, CommitGates gates, Inbox inbox) {
    if (listening.isEmpty() || service != null) {
      throw new IllegalStateException("must be bound first, and started once");
    }

    service = new Service(context, inbox, gates, new Sockets(loops, context.limits()));
    listening.forEach(socket -> socket.config().setAutoRead(true));
  }

  private void admit(Channel channel) {
    Service to = service;
    if (to == null) {
      throw new IllegalStateException("a connection before the start");
    }
    if (handshakes.incrementAndGet() > to.context.limits().maxHandshakes()) {
      handshakes.decrementAndGet();
      LOG.debug("too many handshakes at once, refused {}", channel.remoteAddress());
      var _ = channel.close();
      return;
    }
    channels.add(channel);
    to.sockets.configure(channel);
    to.context.encryption().accept(channel);
    Handshake handshake = Handshake.accepting(to.context.self(), to.context.newNonce());
    channel
        .pipeline()
        .addLast(new HandshakeHandler(handshake, false, to.context, new Greeting(to, channel)));
  }

  /** Receives the result of an accepted connection's handshake. */
  private final class Greeting implements HandshakeHandler.Outcome {
    private final Service to;
    private final Channel channel;

    Greeting(Service to, Channel channel) {
      this.to = to;
      this.channel = channel;
    }

    @Override
    public ChannelHandler agreed(ChannelHandlerContext ctx, RemoteNode remote) {
      handshakes.decrementAndGet();
      boolean gossip = remote.connectionClass() == ConnectionClass.GOSSIP;
      EventLoop loop = gossip ? gossipLoop : channel.eventLoop();
      LoopAffinity affinity = new LoopAffinity(channel, loop, balancer, LoopBalancer.Kind.PEER);
      ServedConnection connection =
          new ServedConnection(
              channel, affinity, remote, to.context, to.inbox, to.gates, connections::remove);
      connections.add(connection);
      if (gossip && !channel.eventLoop().equals(loop)) {
        channel.config().setAutoRead(false); // the rest runs on the other event loop
        channel.eventLoop().execute(this::moveToGossipLoop);
      }
      LOG.debug(
          "{} at {} connected for {}", remote.node(), remote.address(), remote.connectionClass());
      return connection.wire();
    }

    private void moveToGossipLoop() {
      channel
          .deregister()
          .addListener(_ -> {
            if (channel.isOpen()) {
              gossipLoop.register(channel).addListener(this::moved);
            }
          });
    }

    private void moved(Future<? super Void> registered) {
      if (registered.isSuccess()) {
        channel.config().setAutoRead(true);
      } else {
        LOG.warn("a connection for gossip cannot be served", registered.cause());
        var _ = channel.close();
      }
    }

    @Override
    public void failed(@Nullable Refusal refusal, @Nullable RemoteNode claimed) {
      handshakes.decrementAndGet();
      if (refusal != null) {
        to.context.refusals().note(nameOf(claimed), refusal);
      }
    }

    private String nameOf(@Nullable RemoteNode claimed) {
      if (claimed != null) {
        return claimed.address().toString();
      }
      return channel.remoteAddress() instanceof InetSocketAddress address
          ? address.getAddress().getHostAddress()
          : "a stranger";
    }
  }

  /**
   * Stops accepting, sends the replies that can be sent, and closes all connections. Not on an
   * event loop.
   */
  @Override
  public void close() {
    listening.stream()
        .filter(Channel::isOpen)
        .forEach(socket -> socket.close().syncUninterruptibly());
    for (Channel channel : channels) {
      if (channel.pipeline().get(HandshakeHandler.class) != null) {
        var _ = channel.close();
      }
    }
    connections.forEach(ServedConnection::end);
    if (!channels.newCloseFuture().awaitUninterruptibly(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
      channels.close().awaitUninterruptibly(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** How many connections of other nodes are open. */
  int openConnections() {
    return connections.size();
  }
}
