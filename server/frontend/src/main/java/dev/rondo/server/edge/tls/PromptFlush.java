package dev.rondo.server.edge.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Flushes the TLS handler before much data accumulates. The handler buffers everything until a
 * flush, and meanwhile the channel appears writable without limit.
 */
final class PromptFlush extends ChannelOutboundHandlerAdapter {
  private static final int MAX_BYTES = 64 << 10;

  private int unflushedBytes;

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    unflushedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
    var _ = ctx.write(message, promise);
    if (unflushedBytes >= MAX_BYTES) {
      flush(ctx);
    }
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    unflushedBytes = 0;
    ctx.flush();
  }
}
