package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Frames of one connection that wait to be sent, as bytes. Small frames share buffers. A large tail
 * is not copied, and is written to the channel in pieces, so that it is never in the socket's
 * memory as a whole. On the connection's event loop.
 */
final class FrameWriter {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int PIECE_BYTES = 128 << 10;

  private final ByteBufAllocator allocator;
  private final Deque<ByteBuf> pieces = new ArrayDeque<>();

  /** The last piece if more can be added to it. */
  private @Nullable ByteBuf open;

  private long queuedBytes;

  FrameWriter(ByteBufAllocator allocator) {
    this.allocator = allocator;
  }

  /** The size of a frame as bytes. */
  static long sizeOf(Frame frame) {
    return (long) FrameReader.HEADER_BYTES + frame.headBytes() + frame.tailBytes();
  }

  /** The number of waiting bytes. */
  long queuedBytes() {
    return queuedBytes;
  }

  /** Adds a frame at the end. */
  void append(Frame frame) {
    queuedBytes += sizeOf(frame);
    room(FrameReader.HEADER_BYTES).writeInt(frame.headBytes()).writeInt((int) frame.tailBytes());
    append(frame.head());
    frame.tail().forEach(this::append);
  }

  private void append(byte[] bytes) {
    if (bytes.length <= BUFFER_BYTES) {
      room(bytes.length).writeBytes(bytes);
      return;
    }
    open = null;
    for (int from = 0; from < bytes.length; from += PIECE_BYTES) {
      pieces.add(Unpooled.wrappedBuffer(bytes, from, Math.min(PIECE_BYTES, bytes.length - from)));
    }
  }

  private ByteBuf room(int bytes) {
    ByteBuf buffer = open;
    if (buffer == null || buffer.writableBytes() < bytes) {
      buffer = allocator.ioBuffer(BUFFER_BYTES, BUFFER_BYTES);
      pieces.add(buffer);
      open = buffer;
    }
    return buffer;
  }

  /**
   * Writes bytes to a channel as long as it accepts them; does not flush.
   *
   * @return how many it accepted
   */
  long drain(Channel channel) {
    long before = queuedBytes;
    while (!pieces.isEmpty() && channel.isWritable()) {
      ByteBuf piece = pieces.remove();
      if (pieces.isEmpty()) {
        open = null;
      }
      queuedBytes -= piece.readableBytes();
      var _ = channel.write(piece, channel.voidPromise());
    }
    return before - queuedBytes;
  }

  /**
   * Drops everything.
   *
   * @return the number of dropped bytes
   */
  long release() {
    long dropped = queuedBytes;
    pieces.forEach(ByteBuf::release);
    pieces.clear();
    open = null;
    queuedBytes = 0;
    return dropped;
  }
}
