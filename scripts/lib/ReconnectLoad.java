import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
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
import java.util.stream.Stream;

/**
 * Connects many clients at once over TLS to a server on this machine, and measures the PINGs of a
 * client that was connected before. No client tries a second time. Needs Rondo's jars.
 *
 * <p>Arguments: port, clients, a directory made by scripts/certificates.
 */
final class ReconnectLoad {
  private static final int PING_PAUSE_MILLIS = 5;

  private ReconnectLoad() {}

  public static void main(String[] arguments) throws Exception {
    int port = Integer.parseInt(arguments[0]);
    SslContext tls =
        SslContextBuilder.forClient()
            .trustManager(InsecureTrustManagerFactory.INSTANCE) // leaves the processor to the server
            .keyManager(new File(arguments[2], "client.crt"), new File(arguments[2], "client.key"))
            .build();
    Client connected = new Client(onNewThread(port), tls);
    connected.reply.join();

    Bootstrap others = onNewThread(port);
    long begin = System.nanoTime();
    List<CompletableFuture<Boolean>> replies =
        Stream.generate(() -> new Client(others, tls).reply)
            .limit(Integer.parseInt(arguments[1]))
            .toList();
    var all = CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new));
    List<Double> millis = new ArrayList<>();
    do {
      millis.add(connected.timePing() / 1e6);
      Thread.sleep(PING_PAUSE_MILLIS);
    } while (!all.isDone());

    millis.sort(null);
    System.out.printf(
        "%d of %d served in %.1f s; PING meanwhile: median %.1f, 99 %% %.1f, longest %.1f ms%n",
        replies.stream().filter(CompletableFuture::join).count(),
        replies.size(),
        (System.nanoTime() - begin) / 1e9,
        millis.get(millis.size() / 2),
        millis.get(millis.size() * 99 / 100),
        millis.get(millis.size() - 1));
    System.exit(0);
  }

  private static Bootstrap onNewThread(int port) {
    return new Bootstrap()
        .group(new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()))
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
        .remoteAddress("127.0.0.1", port);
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
      channel.closeFuture().addListener(closed -> reply.complete(false));
    }

    long timePing() {
      long begin = System.nanoTime();
      reply = new CompletableFuture<>();
      ping(channel);
      if (!channel.isActive() || !reply.join()) {
        System.err.println("the connected client is not served");
        System.exit(1);
      }
      return System.nanoTime() - begin;
    }

    private static void ping(Channel to) {
      to.writeAndFlush(ByteBufUtil.writeAscii(to.alloc(), "PING\r\n"));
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
