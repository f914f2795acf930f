package dev.rondo.server.load;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Connects many TLS clients at once, and measures the PINGs of a client that was connected before.
 * No client retries. It uses Netty, because blocking clients would need a thread each.
 */
final class ReconnectLoad {
  private static final long PING_PAUSE_NANOS = 5_000_000;

  private ReconnectLoad() {}

  static void run(Load load) throws Exception {
    String directory = load.arguments().get(3);
    SslContext tls =
        SslContextBuilder.forClient()
            .trustManager(InsecureTrustManagerFactory.INSTANCE) // leaves the CPU to the server
            .keyManager(new File(directory, "client.crt"), new File(directory, "client.key"))
            .build();
    EventLoopGroup threads = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    Bootstrap server =
        new Bootstrap()
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
            .remoteAddress("127.0.0.1", load.number(1));
    try {
      // This client has a thread of its own, so the handshakes of the others do not delay it.
      Client connected = new Client(server.clone(threads.next()), tls);
      connected.reply.join();
      measure(load, connected, server.clone(threads.next()), tls);
    } finally {
      threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
    }
  }

  private static void measure(Load load, Client connected, Bootstrap others, SslContext tls)
      throws Exception {
    long began = System.nanoTime();
    List<CompletableFuture<Boolean>> replies =
        Stream.generate(() -> new Client(others, tls).reply).limit(load.number(2)).toList();
    var all = CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new));
    List<Double> millis = new ArrayList<>();
    do {
      millis.add(connected.timePing() / 1e6);
      LockSupport.parkNanos(PING_PAUSE_NANOS); // paces the PINGs
    } while (!all.isDone());

    millis.sort(null);
    load.print(
        Load.format(
            "%d of %d served in %.1f s; PING meanwhile: median %.1f, 99 %% %.1f, longest %.1f ms",
            replies.stream().filter(CompletableFuture::join).count(),
            replies.size(),
            (System.nanoTime() - began) / 1e9,
            millis.get(millis.size() / 2),
            millis.get(millis.size() * 99 / 100),
            millis.getLast()));
  }

  /** Connects and sends a PING. */
  private static final class Client extends SimpleChannelInboundHandler<ByteBuf> {
    private final SslContext tls;
    private final Channel channel;

    /** Whether the latest PING was answered. */
    private volatile CompletableFuture<Boolean> reply = new CompletableFuture<>();

    Client(Bootstrap bootstrap, SslContext tls) {
      this.tls = tls;
      channel = bootstrap.clone().handler(this).connect().channel();
      channel.closeFuture().addListener(_ -> reply.complete(false));
    }

    long timePing() {
      long began = System.nanoTime();
      reply = new CompletableFuture<>();
      ping(channel);
      if (!channel.isActive() || !reply.join()) {
        throw new IllegalStateException("the connected client is not served");
      }
      return System.nanoTime() - began;
    }

    private static void ping(Channel to) {
      var _ = to.writeAndFlush(ByteBufUtil.writeAscii(to.alloc(), "PING\r\n"));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      SslHandler handler = tls.newHandler(ctx.alloc());
      handler.setHandshakeTimeoutMillis(0);
      ctx.pipeline().addFirst(handler);
      ping(ctx.channel());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
      reply.complete(bytes.readByte() == '+');
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      reply.complete(false);
    }
  }
}
