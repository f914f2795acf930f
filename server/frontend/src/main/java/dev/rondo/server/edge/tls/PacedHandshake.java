package dev.rondo.server.edge.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Buffers a client's bytes, and passes them to the TLS handler at the client's turn in the {@link
 * HandshakeQueue}. Removes itself from the pipeline after the handshake.
 */
final class PacedHandshake extends ChannelInboundHandlerAdapter {
  /** Above this limit, bytes are passed on without waiting. A handshake takes a few kilobytes. */
  static final int MAX_HELD_BYTES = 16 << 10;

  private final HandshakeQueue queue;
  private final Queue<ByteBuf> held = new ArrayDeque<>(2);
  private Runnable step = () -> {};
  private long heldBytes;
  private boolean holdsEndOfInput;
  private boolean hasBegun;
  private boolean hasSucceeded;

  PacedHandshake(HandshakeQueue queue) {
    this.queue = queue;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    step = () -> passOn(ctx);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    held.add(bytes);
    heldBytes += bytes.capacity();
    if (hasSucceeded || heldBytes > MAX_HELD_BYTES) {
      passOn(ctx);
    } else {
      queue.add(step, hasBegun);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event != ChannelInputShutdownEvent.INSTANCE) {
      ctx.fireUserEventTriggered(event);
    } else if (hasBegun) {
      holdsEndOfInput = true; // requests may follow the handshake's last message
      queue.add(step, true);
    } else {
      var _ = ctx.close(); // the client has given up
    }
  }

  /**
   * Stops buffering further input. The TLS handler calls this while it decodes, so no bytes are
   * passed on here.
   */
  void succeeded() {
    hasSucceeded = true;
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    queue.remove(step);
    held.forEach(ByteBuf::release);
    held.clear();
  }

  private void passOn(ChannelHandlerContext ctx) {
    queue.remove(step);
    hasBegun = true;
    if (held.isEmpty()) {
      ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
      return;
    }
    heldBytes = 0;
    while (!held.isEmpty()) {
      ctx.fireChannelRead(held.remove());
    }
    ctx.fireChannelReadComplete();
    if (holdsEndOfInput) {
      queue.add(step, true); // by the next turn the client's certificate is verified
    } else if (hasSucceeded && !ctx.isRemoved()) {
      ctx.pipeline().remove(this);
    }
  }
}
