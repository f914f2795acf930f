package dev.rondo.server.tools.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.server.redis.reply.ServerAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.redis.BulkStringRedisContent;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.LastBulkStringRedisContent;
import io.netty.handler.codec.redis.RedisCodecException;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A channel with Netty's decoder of replies, for a thread that blocks. It reads from the socket
 * only when that thread needs a message, and a write returns when the socket has taken it. So what
 * waits for a slow side stays in TCP, not in this process.
 */
final class BlockingChannel extends OutputStream {
  static final int PART_BYTES = 1 << 16;

  /** Few, because the threads that use the connections do most of the work. */
  private static final EventLoopGroup LOOPS =
      new MultiThreadIoEventLoopGroup(
          2, new DefaultThreadFactory("rondo-client", true), NioIoHandler.newFactory());

  /** A part of a bulk string, copied so that nothing needs to be released. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Part(byte[] bytes, boolean isLast) implements RedisMessage {}

  private record End(Throwable cause) implements RedisMessage {}

  private final ServerAddress address;

  /** Each list has the messages of one read from the socket. */
  private final BlockingQueue<List<RedisMessage>> received = new LinkedBlockingQueue<>();

  private final Channel channel;
  private Iterator<RedisMessage> unread = Collections.emptyIterator();
  private long timeoutMillis;

  /** Why the connection has ended; null until a read has reached that. */
  private @Nullable Throwable end;

  BlockingChannel(ServerAddress address) throws IOException {
    this.address = address;
    this.timeoutMillis = address.timeoutMillis();
    Bootstrap sockets =
        new Bootstrap()
            .group(LOOPS)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false);
    ChannelFuture connected =
        Connector.connect(
            sockets, address, new LongStringDecoder(), new RedisDecoder(), new Receiver());
    this.channel = connected.channel();
    if (!connected.awaitUninterruptibly().isSuccess()) {
      throw failure(connected.cause());
    }
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  /** Writes in parts, because Netty copies what it is given. */
  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0, part; done < length; done += part) {
      part = Math.min(PART_BYTES, length - done);
      await(channel.writeAndFlush(Unpooled.wrappedBuffer(bytes, offset + done, part)));
    }
  }

  private void await(ChannelFuture written) throws IOException {
    try {
      if (!written.await(timeoutMillis, MILLISECONDS)) {
        throw timeout();
      }
    } catch (InterruptedException _) {
      throw interruption();
    }
    if (!written.isSuccess()) {
      throw failure(written.cause());
    }
  }

  /** Waits for the next message. A bulk string comes as its header and {@link Part}s. */
  RedisMessage read() throws IOException {
    if (end == null) {
      RedisMessage message = next();
      if (!(message instanceof End last)) {
        return message;
      }
      end = last.cause();
    }
    throw failure(end);
  }

  private RedisMessage next() throws IOException {
    if (!unread.hasNext()) {
      if (received.isEmpty()) {
        channel.read();
      }
      try {
        List<RedisMessage> messages = received.poll(timeoutMillis, MILLISECONDS);
        if (messages == null) {
          throw timeout();
        }
        unread = messages.iterator();
      } catch (InterruptedException _) {
        throw interruption();
      }
    }
    return unread.next();
  }

  void waitForever() {
    timeoutMillis = Long.MAX_VALUE;
  }

  /** May be called on any thread, and ends its waits. */
  @Override
  public void close() {
    var _ = channel.close().awaitUninterruptibly(address.timeoutMillis());
  }

  private IOException timeout() {
    return new NoAnswerException(address, timeoutMillis);
  }

  private IOException interruption() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException(address + ": interrupted");
  }

  private IOException failure(Throwable cause) {
    if (cause instanceof DecoderException && cause.getCause() != null) {
      return failure(cause.getCause());
    }
    String reason = cause.getMessage();
    if (cause instanceof RedisCodecException) {
      reason = "this is not an answer in Redis's protocol, or a string of 2 GB or more";
    } else if (cause instanceof ClosedChannelException) {
      reason = "the connection was closed";
    }
    return new IOException(address + ": " + reason, cause);
  }

  /** Runs on the event loop. */
  private final class Receiver extends SimpleChannelInboundHandler<RedisMessage> {
    private List<RedisMessage> messages = new ArrayList<>();

    @Override
    protected void channelRead0(ChannelHandlerContext context, RedisMessage message) {
      // the decoder has whole messages only for the absent and the empty string
      messages.add(
          message instanceof BulkStringRedisContent part
                  && !(part instanceof FullBulkStringRedisMessage)
              ? new Part(
                  ByteBufUtil.getBytes(part.content()), part instanceof LastBulkStringRedisContent)
              : message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      if (!messages.isEmpty()) {
        received.add(messages);
        messages = new ArrayList<>();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      exceptionCaught(context, new ClosedChannelException());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      messages.add(new End(cause));
      channelReadComplete(context);
      var _ = context.close();
    }
  }
}
