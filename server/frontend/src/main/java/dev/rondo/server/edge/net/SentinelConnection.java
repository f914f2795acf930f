package dev.rondo.server.edge.net;

import dev.rondo.resp.PayloadBudget;
import dev.rondo.resp.ProtocolException;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RequestDecoder;
import dev.rondo.resp.RequestLimits;
import dev.rondo.resp.RequestSink;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.edge.sentinel.SentinelClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of one client of the Sentinel port. Requests and replies are small, so a client whose
 * unread replies fill the channel's buffer is disconnected. Runs on the channel's event loop.
 */
final class SentinelConnection extends ByteToMessageDecoder implements RequestSink {
  private static final Logger LOG = LoggerFactory.getLogger(SentinelConnection.class);
  private static final RequestLimits LIMITS = new RequestLimits(4 << 10, 128, 16 << 10);

  private final Channel channel;
  private final SentinelClient client;
  private final RequestDecoder decoder = new RequestDecoder(() -> LIMITS, PayloadBudget.UNLIMITED);
  private final ReplyWriter out;
  private boolean isClosing;

  SentinelConnection(Channel channel, SentinelClient client) {
    this.channel = channel;
    this.client = client;
    this.out = new ReplyWriter(new ReplyBuffer(channel.alloc()), RespVersion.RESP2);
    decoder.authenticated(true); // the limits are small for all clients
  }

  /** The superclass keeps the bytes of an incomplete request for the next call. */
  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf bytes, List<Object> unused) {
    try {
      if (isClosing) {
        bytes.skipBytes(bytes.readableBytes());
      } else {
        decoder.decode(bytes, this);
      }
    } catch (ProtocolException e) {
      out.error(e);
      send();
      closeAfterReplies();
    }
  }

  @Override
  public boolean onRequest(byte[][] arguments) {
    boolean staysOpen = client.answer(arguments, out);
    send();
    if (!staysOpen) {
      closeAfterReplies();
    }
    return !isClosing;
  }

  /** Publishes a change of the client's master. */
  void follow() {
    if (!isClosing) {
      client.follow(out);
      send();
    }
  }

  private void send() {
    for (ByteBuf piece = out.buffer().poll(); piece != null; piece = out.buffer().poll()) {
      ChannelFuture _ = channel.write(piece);
    }
    channel.flush();
    if (!channel.isWritable()) {
      closeNow();
    }
  }

  private void closeAfterReplies() {
    isClosing = true;
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }

  private void closeNow() {
    isClosing = true;
    ChannelFuture _ = channel.close();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      closeAfterReplies();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    isClosing = true;
    decoder.close();
    out.buffer().release();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    Throwable reason = cause instanceof DecoderException ? cause.getCause() : cause;
    if (reason instanceof IOException) {
      LOG.debug("connection to {} broke: {}", Addresses.remote(channel), reason.getMessage());
    } else {
      LOG.error("connection to {} failed", Addresses.remote(channel), cause);
    }
    closeNow();
  }
}
