package dev.rondo.cluster.network.netty;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.TooLongFrameException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads frames from received bytes: headLength(4) tailLength(4) head tail. The tail is assembled in
 * the array that the message will hold. For one connection, on its event loop.
 */
final class FrameReader {
  static final int HEADER_BYTES = 8;

  /**
   * Receives frames, as {@link dev.rondo.cluster.network.transport.MessageCodec#read} takes them.
   */
  interface Sink {
    void frame(byte[] head, ByteBuffer tail);
  }

  private final int maxFrameBytes;
  private final Sink sink;

  // A frame of which only a part has arrived.
  private @Nullable GrowingBytes header;
  private @Nullable GrowingBytes head;
  private @Nullable GrowingBytes tail;

  FrameReader(int maxFrameBytes, Sink sink) {
    this.maxFrameBytes = maxFrameBytes;
    this.sink = sink;
  }

  /**
   * Reads all of the next bytes.
   *
   * @throws TooLongFrameException when a frame announces too many bytes; the connection cannot be
   *     used any more
   */
  void read(ByteBuf in) {
    while (in.isReadable()) {
      if (header != null || !readWhole(in)) {
        readPart(in);
      }
    }
  }

  /** Returns false, and reads nothing, unless all of the frame has arrived. */
  private boolean readWhole(ByteBuf in) {
    if (in.readableBytes() < HEADER_BYTES) {
      return false;
    }
    int headLength = in.getInt(in.readerIndex());
    int tailLength = in.getInt(in.readerIndex() + Integer.BYTES);
    check(headLength, tailLength);
    if (in.readableBytes() - HEADER_BYTES < headLength + tailLength) {
      return false;
    }
    byte[] headBytes = new byte[headLength];
    in.skipBytes(HEADER_BYTES).readBytes(headBytes);
    ByteBuffer tailBytes = in.nioBuffer(in.readerIndex(), tailLength);
    in.skipBytes(tailLength);
    sink.frame(headBytes, tailBytes);
    return true;
  }

  private void readPart(ByteBuf in) {
    if (header == null) {
      header = new GrowingBytes(HEADER_BYTES);
    }
    if (!header.fill(in)) {
      return;
    }
    if (head == null || tail == null) {
      ByteBuffer lengths = ByteBuffer.wrap(header.array());
      int headLength = lengths.getInt();
      int tailLength = lengths.getInt();
      check(headLength, tailLength);
      head = new GrowingBytes(headLength);
      tail = new GrowingBytes(tailLength);
    }
    if (head.fill(in) && tail.fill(in)) {
      byte[] headBytes = head.array();
      byte[] tailBytes = tail.array();
      header = null;
      head = null;
      tail = null;
      sink.frame(headBytes, ByteBuffer.wrap(tailBytes));
    }
  }

  private void check(int headLength, int tailLength) {
    if (headLength < 0 || tailLength < 0 || (long) headLength + tailLength > maxFrameBytes) {
      throw new TooLongFrameException(
          "a frame of %s + %s bytes, but the limit is %d"
              .formatted(
                  Integer.toUnsignedString(headLength),
                  Integer.toUnsignedString(tailLength),
                  maxFrameBytes));
    }
  }
}
