package dev.rondo.resp;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Reads a small request that has arrived whole, as nearly all do, in one pass. It refuses nothing:
 * whatever is long, incomplete or unusual is left to the {@link RequestDecoder}.
 */
final class WholeRequests {
  private static final int LINE_END_BYTES = 2;
  private static final int NO_HEADER = -1;

  /** How many low bits of a parsed header are its line's length; the others are its number. */
  private static final int LINE_BITS = 4;

  private WholeRequests() {}

  /**
   * Consumes the request at the start of a buffer; otherwise consumes nothing and returns null.
   *
   * @param maxBytes the memory of all arguments together, as the {@link RequestDecoder} counts it
   */
  static byte @Nullable [][] read(ByteBuf in, int maxArguments, long maxBytes) {
    int at = in.readerIndex();
    int end = in.writerIndex();
    int header = header(in, at, end, '*');
    long bytes = (long) number(header) * RequestDecoder.ARGUMENT_OVERHEAD_BYTES;
    if (header == NO_HEADER || number(header) > maxArguments || bytes > maxBytes) {
      return null;
    }
    byte[][] arguments = new byte[number(header)][];
    at += lineBytes(header);
    for (int i = 0; i < arguments.length; i++) {
      header = header(in, at, end, '$');
      int length = number(header);
      at += lineBytes(header);
      bytes += length;
      if (header == NO_HEADER || bytes > maxBytes || end - at < length + LINE_END_BYTES) {
        return null;
      }
      if (i == 0 && SharedNames.canRead(length, end - at)) {
        arguments[i] = SharedNames.get(in, at, length);
      } else {
        arguments[i] = new byte[length];
        in.getBytes(at, arguments[i]);
      }
      at += length + LINE_END_BYTES;
    }
    in.readerIndex(at);
    return arguments;
  }

  /** Reads a line with a positive number that fits in eight bytes. */
  private static int header(ByteBuf in, int start, int end, char type) {
    long word = wordAt(in, start, end);
    if ((byte) word != type) {
      return NO_HEADER;
    }
    int number = 0;
    for (int at = 1; at + LINE_END_BYTES <= Long.BYTES; at++) {
      byte next = (byte) (word >>> (at * Byte.SIZE));
      if (next == '\r' && number > 0) {
        return number << LINE_BITS | (at + LINE_END_BYTES);
      } else if (next < (number == 0 ? '1' : '0') || next > '9') {
        break;
      }
      number = 10 * number + next - '0';
    }
    return NO_HEADER;
  }

  /** The shortest argument has seven bytes with its header, and may be the last thing received. */
  private static long wordAt(ByteBuf in, int start, int end) {
    if (end - start >= Long.BYTES) {
      return in.getLongLE(start);
    }
    return end - start == Long.BYTES - 1 && start > in.readerIndex()
        ? in.getLongLE(start - 1) >>> Byte.SIZE
        : 0;
  }

  private static int number(int header) {
    return header >> LINE_BITS;
  }

  private static int lineBytes(int header) {
    return header & ((1 << LINE_BITS) - 1);
  }
}
