package dev.rondo.server.tools.client;

import dev.rondo.resp.RequestEncoder;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A {@link ConnectionLoop} on sockets. It prefers epoll, whose timer is finer than a millisecond.
 */
public final class NettyConnectionLoop implements ConnectionLoop, AutoCloseable {

  private final byte[] received = new byte[32 << 10];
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
    var _ = loop.schedule(task, TICK_NANOS - nanos() % TICK_NANOS, TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private final class SocketLink extends SimpleChannelInboundHandler<ByteBuf> implements Link {
    private final Listener listener;
    private final Channel channel;
    private final ReplyOutline replies = new ReplyOutline(this::replied);
    private byte[] unsent = new byte[4096];
    private int unsentBytes;
    private boolean isClosed;

    /** The requests that follow from the replies of one read leave in one write. */
    private boolean isReading;

    SocketLink(ServerAddress address, Listener listener) {
      this.listener = listener;
      Bootstrap sockets =
          new Bootstrap()
              .group(loop)
              .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
              .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
              .option(
                  ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(received.length));
      ChannelFuture connected = Connector.connect(sockets, address, this);
      channel = connected.channel();
      var _ = connected.addListener(_ -> loop.execute(() -> opened(connected)));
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
      RequestEncoder.encode(words, this::append);
    }

    private void append(byte[] part) {
      int end = unsentBytes + part.length;
      if (end > unsent.length) {
        unsent = Arrays.copyOf(unsent, 2 * end);
      }
      System.arraycopy(part, 0, unsent, unsentBytes, part.length);
      unsentBytes = end;
    }

    @Override
    public void flush() {
      if (unsentBytes > 0 && !isClosed && !isReading) {
        ByteBuf bytes = channel.alloc().ioBuffer(unsentBytes).writeBytes(unsent, 0, unsentBytes);
        unsentBytes = 0;
        var _ = channel.writeAndFlush(bytes, channel.voidPromise());
      }
    }

    @Override
    public void close() {
      isClosed = true;
      if (channel.isRegistered()) {
        var _ = channel.close();
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws IOException {
      isReading = true;
      while (bytes.isReadable()) {
        int length = Math.min(received.length, bytes.readableBytes());
        bytes.readBytes(received, 0, length);
        replies.add(received, length);
      }
      isReading = false;
      flush();
    }

    private void replied(RedisValue reply) {
      if (!isClosed) {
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
}
