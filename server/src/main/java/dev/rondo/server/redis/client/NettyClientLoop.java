package dev.rondo.server.redis.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A {@link ClientLoop} on sockets. It prefers epoll, whose timer is finer than a millisecond. */
public final class NettyClientLoop implements ClientLoop, AutoCloseable {
  private static final int END_OF_LINE = '\r' << 8 | '\n';

  private final long originNanos = System.nanoTime();
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1,
          new DefaultThreadFactory("rondo-load", true),
          Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());

  @Override
  public long nanos() {
    return System.nanoTime() - originNanos;
  }

  @Override
  public Link connect(ServerAddress address, Listener listener) {
    return new SocketLink(address, listener);
  }

  @Override
  public void runWhile(BooleanSupplier tick) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    tickLater(tick, end);
    end.join();
  }

  private void tickLater(BooleanSupplier tick, CompletableFuture<Boolean> end) {
    Runnable task =
        () -> {
          try {
            if (tick.getAsBoolean()) {
              tickLater(tick, end);
            } else {
              end.complete(true);
            }
          } catch (RuntimeException | Error e) {
            end.completeExceptionally(e);
          }
        };
    var unused = loop.schedule(task, TICK_NANOS - nanos() % TICK_NANOS, TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private final class SocketLink extends SimpleChannelInboundHandler<RedisMessage> implements Link {
    private final Listener listener;
    private final Channel channel;
    private final ReplyOutline replies = new ReplyOutline();
    private @Nullable ByteBuf unsent;
    private boolean isClosed;

    SocketLink(ServerAddress address, Listener listener) {
      this.listener = listener;
      ChannelFuture connected =
          new Bootstrap()
              .group(loop)
              .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, address.timeoutMillis())
              .handler(
                  new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) {
                      ServerAddress.Encryption encryption = address.encryption();
                      if (encryption != null) {
                        opened
                            .pipeline()
                            .addLast(
                                new SslHandler(encryption.engine(address.host(), address.port())));
                      }
                      opened.pipeline().addLast(new RedisDecoder(), SocketLink.this);
                    }
                  })
              .connect(address.host(), address.port());
      channel = connected.channel();
      var unused = connected.addListener(result -> loop.execute(() -> opened(connected)));
    }

    private void opened(ChannelFuture connected) {
      if (!connected.isSuccess()) {
        failed(String.valueOf(connected.cause().getMessage()));
      } else if (!isClosed) {
        listener.connected();
      }
    }

    @Override
    public void send(byte[]... words) {
      if (unsent == null) {
        unsent = channel.alloc().ioBuffer(4096);
      }
      writeNumber(unsent.writeByte('*'), words.length).writeShort(END_OF_LINE);
      for (byte[] word : words) {
        writeNumber(unsent.writeByte('$'), word.length)
            .writeShort(END_OF_LINE)
            .writeBytes(word)
            .writeShort(END_OF_LINE);
      }
    }

    @Override
    public void flush() {
      ByteBuf bytes = unsent;
      unsent = null;
      if (bytes != null) {
        var unused = channel.writeAndFlush(bytes, channel.voidPromise());
      }
    }

    @Override
    public void close() {
      isClosed = true;
      if (unsent != null) {
        unsent.release();
        unsent = null;
      }
      if (channel.isRegistered()) {
        var unused = channel.close();
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, RedisMessage message) {
      RedisValue reply = replies.add(message);
      if (reply != null && !isClosed) {
        listener.replied(reply);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      loop.execute(() -> failed("the connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      loop.execute(() -> failed(String.valueOf(cause.getMessage())));
    }

    private void failed(String reason) {
      if (!isClosed) {
        close();
        listener.closed(reason);
      }
    }
  }

  private static ByteBuf writeNumber(ByteBuf out, int number) {
    return (number < 10 ? out : writeNumber(out, number / 10)).writeByte('0' + number % 10);
  }
}
