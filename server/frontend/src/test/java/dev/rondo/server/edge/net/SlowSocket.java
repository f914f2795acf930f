package dev.rondo.server.edge.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;

/** A channel whose socket buffer is bounded: it takes more only after the client has read. */
final class SlowSocket extends EmbeddedChannel {
  private final StringBuilder taken = new StringBuilder();
  private final int bufferBytes;
  private int unreadBytes;

  SlowSocket(int bufferBytes) {
    this.bufferBytes = bufferBytes;
    config().setWriteBufferWaterMark(ServerSockets.WATER_MARKS);
    freezeTime();
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer out) {
    for (ByteBuf next = (ByteBuf) out.current(); next != null; next = (ByteBuf) out.current()) {
      int bytes = Math.min(next.readableBytes(), bufferBytes - unreadBytes);
      taken.append(next.readCharSequence(bytes, ISO_8859_1));
      unreadBytes += bytes;
      if (next.isReadable()) {
        return;
      }
      out.remove();
    }
  }

  /** The client reads up to so many bytes. */
  void clientReads(int bytes) {
    unreadBytes -= Math.min(bytes, unreadBytes);
    Channel _ = flush();
  }

  /** All bytes that the socket has taken, one character each. */
  CharSequence taken() {
    return taken;
  }
}
