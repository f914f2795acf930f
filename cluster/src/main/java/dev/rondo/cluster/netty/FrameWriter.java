package dev.rondo.cluster.netty;

import dev.rondo.cluster.transport.Frame;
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
    return (long) FrameReader.HEADER_BYTES + frame.headBytes() + frame.tail().length;
  }

  /** The number of waiting bytes. */
  long queuedBytes() {
    return queuedBytes;
  }

  /** Adds a frame at the end. */
  void append(Frame frame) {
    long size = sizeOf(frame);
    queuedBytes += size;
    int headBytes = frame.headBytes();
    byte[] tail = frame.tail();
    if (size <= BUFFER_BYTES) {
      ByteBuf out = room((int) size);
      writeHead(frame, out);
      out.writeBytes(tail);
      return;
    }
    ByteBuf head = Unpooled.buffer(FrameReader.HEADER_BYTES + headBytes);
    writeHead(frame, head);
    open = null;
    appendPieces(head.array(), head.readableBytes());
    appendPieces(tail, tail.length);
  }

  private static void writeHead(Frame frame, ByteBuf out) {
    byte[] head = frame.head();
    out.writeInt(head.length).writeInt(frame.tail().length).writeBytes(head);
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

  private void appendPieces(byte[] bytes, int length) {
    for (int from = 0; from < length; from += PIECE_BYTES) {
      pieces.add(Unpooled.wrappedBuffer(bytes, from, Math.min(PIECE_BYTES, length - from)));
    }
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
      var unused = channel.write(piece, channel.voidPromise());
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
