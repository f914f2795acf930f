package dev.rondo.server.edge.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection whose client may still be sending: it ends the output, and discards the input
 * until the client closes, too.
 *
 * <p>The system resets a socket that is closed with unread input, and drops its unsent replies.
 * Lettuce fails a command at a reset, but retries it after an orderly end.
 */
final class LingeringClose extends ChannelInboundHandlerAdapter {
  /**
   * The connection is closed after this much silence, because a client that is idle in a pool never
   * closes. {@link Listener#finish} limits the whole wait.
   */
  private static final long SILENCE_MILLIS = 500;

  private boolean hasRead = true;

  private LingeringClose() {}

  /** To be called on the event loop, when the socket has taken all replies. */
  static void begin(Channel channel) {
    if (!(channel instanceof DuplexChannel socket)
        || !socket.isActive()
        || socket.isInputShutdown()) {
      ChannelFuture _ = channel.close();
    } else if (socket.pipeline().get(LingeringClose.class) == null) {
      socket.pipeline().addFirst(new LingeringClose());
      SslHandler tls = socket.pipeline().get(SslHandler.class);
      ChannelFuture sent = tls == null ? socket.newSucceededFuture() : tls.closeOutbound();
      sent.addListener(_ -> {
        ChannelFuture _ = socket.shutdownOutput();
      });
      socket.read();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    closeIfSilent(ctx);
  }

  private void closeIfSilent(ChannelHandlerContext ctx) {
    if (hasRead) {
      hasRead = false;
      var _ =
          ctx.executor().schedule(() -> closeIfSilent(ctx), SILENCE_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      ChannelFuture _ = ctx.channel().close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    hasRead = true;
    ReferenceCountUtil.release(message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    ctx.read();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      ChannelFuture _ = ctx.close();
    }
  }
}
