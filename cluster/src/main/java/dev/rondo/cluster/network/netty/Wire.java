package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.Frame;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.MessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.TooLongFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection after its handshake, whichever side opened it: reads and writes messages. Messages
 * of one iteration of the event loop are sent at its end. Used on the connection's event loop.
 */
final class Wire extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Wire.class);

  /** From this size, bytes are sent before the iteration ends, while they are in the CPU cache. */
  private static final long EARLY_BYTES = 60 << 10;

  /** Receives the events of a connection. */
  interface Owner {
    void received(Message message);

    /** Called when the socket has accepted a number of bytes. */
    void sent(long bytes);

    /** The connection is closed, and {@code unsentBytes} were dropped. Called once. */
    void closed(long unsentBytes);
  }

  private final Channel channel;
  private final RemoteNode remote;
  private final ConnectionTraffic traffic;
  private final Owner owner;
  private final FrameReader reader;
  private final FrameWriter writer;

  private boolean flushing;
  private boolean closing;
  private boolean closed;

  Wire(Channel channel, RemoteNode remote, BusContext context, Owner owner) {
    this.channel = channel;
    this.remote = remote;
    this.traffic = context.traffic(remote.connectionClass());
    this.owner = owner;
    this.reader =
        new FrameReader(context.limits().maxFrameBytes(remote.connectionClass()), this::frame);
    this.writer = new FrameWriter(channel.alloc());
  }

  // Writing.

  /** Sends a message at the end of this iteration, or as soon as the socket accepts it. */
  void write(Frame frame) {
    writer.append(frame);
    traffic.sentMessages.increment();
    flushAtEnd();
  }

  private void flushAtEnd() {
    if (!flushing) {
      flushing = true;
      ((SingleThreadEventLoop) channel.eventLoop()).executeAfterEventLoopIteration(this::flush);
    }
  }

  /** Whether the event loop has nothing left to send. */
  boolean isIdle() {
    return !flushing && !closing && writer.queuedBytes() == 0;
  }

  /** Sends now instead of at the end of this iteration, if many bytes wait. */
  void sendIfMany() {
    if (writer.queuedBytes() >= EARLY_BYTES) {
      drain();
    }
  }

  /** The number of bytes that the socket has not accepted. */
  long unsentBytes() {
    return writer.queuedBytes();
  }

  private void flush() {
    flushing = false;
    if (!closed) {
      drain();
    }
  }

  private void drain() {
    long bytes = writer.drain(channel);
    if (bytes > 0) {
      channel.flush();
      traffic.sentBytes.add(bytes);
      owner.sent(bytes);
    }
    if (closing && writer.queuedBytes() == 0) {
      closing = false;
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (channel.isWritable() && writer.queuedBytes() > 0) {
      flushAtEnd();
    }
  }

  // Reading.

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      traffic.receivedBytes.add(bytes.readableBytes());
      if (!closed) {
        reader.read(bytes);
      }
    } finally {
      bytes.release();
    }
  }

  private void frame(byte[] head, ByteBuffer tail) {
    if (!channel.isActive()) {
      return;
    }
    Message message;
    try {
      message = MessageCodec.read(head, tail);
    } catch (IllegalArgumentException e) {
      throw new CorruptedFrameException(e.getMessage(), e);
    }
    traffic.receivedMessages.increment();
    owner.received(message);
  }

  /** Stops reading, so that TCP slows the other side down, or continues. */
  void setReading(boolean reading) {
    channel.config().setAutoRead(reading);
  }

  // Closing.

  void closeNow() {
    var _ = channel.close();
  }

  /** Closes when everything written so far is sent. */
  void closeWhenSent() {
    closing = true;
    drain();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    channelClosed();
  }

  /** Idempotent. */
  void channelClosed() {
    if (!closed) {
      closed = true;
      owner.closed(writer.release());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("connection with {} broke: {}", remote.address(), cause.getMessage());
    } else if (cause instanceof CorruptedFrameException || cause instanceof TooLongFrameException) {
      LOG.warn("{} at {} violated the protocol", remote.node(), remote.address(), cause);
    } else {
      LOG.error("connection with {} failed", remote.address(), cause);
    }
    closeNow();
  }
}
