package dev.rondo.cluster.netty;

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

  /** Receives frames as head and tail; the arrays belong to the receiver. */
  interface Sink {
    void frame(byte[] head, byte[] tail);
  }

  private final int maxFrameBytes;
  private final Sink sink;

  private GrowingBytes header = new GrowingBytes(HEADER_BYTES);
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
    while (header.fill(in)) {
      if (head == null || tail == null) {
        begin(ByteBuffer.wrap(header.array()));
        continue;
      }
      if (!head.fill(in) || !tail.fill(in)) {
        return;
      }
      byte[] headBytes = head.array();
      byte[] tailBytes = tail.array();
      header = new GrowingBytes(HEADER_BYTES);
      head = null;
      tail = null;
      sink.frame(headBytes, tailBytes);
    }
  }

  private void begin(ByteBuffer lengths) {
    int headLength = lengths.getInt();
    int tailLength = lengths.getInt();
    if (headLength < 0 || tailLength < 0 || (long) headLength + tailLength > maxFrameBytes) {
      throw new TooLongFrameException(
          "a frame of %s + %s bytes, but the limit is %d"
              .formatted(
                  Integer.toUnsignedString(headLength),
                  Integer.toUnsignedString(tailLength),
                  maxFrameBytes));
    }
    head = new GrowingBytes(headLength);
    tail = new GrowingBytes(tailLength);
  }
}
