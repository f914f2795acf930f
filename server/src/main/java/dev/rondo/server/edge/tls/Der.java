package dev.rondo.server.edge.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The few elements of ASN.1's encoding DER that key files need. Readers throw {@link
 * IllegalArgumentException} for anything unexpected.
 */
final class Der {
  static final int INTEGER = 0x02;
  static final int OCTETS = 0x04;
  static final int IDENTIFIER = 0x06;
  static final int SEQUENCE = 0x30;

  private Der() {}

  /** Whether the next element has a tag. */
  static boolean isNext(ByteBuffer from, int tag) {
    return from.hasRemaining() && Byte.toUnsignedInt(from.get(from.position())) == tag;
  }

  /** Reads an element, and returns a copy of what is in it. */
  static byte[] bytes(ByteBuffer from, int tag) {
    ByteBuffer content = content(from, tag);
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    return bytes;
  }

  static int integer(ByteBuffer from) {
    return new BigInteger(bytes(from, INTEGER)).intValue();
  }

  /** Reads an object identifier, and returns its bytes in hexadecimal digits. */
  static String identifier(ByteBuffer from) {
    return HexFormat.of().formatHex(bytes(from, IDENTIFIER));
  }

  /** Reads an element, and returns what is in it. */
  static ByteBuffer content(ByteBuffer from, int tag) {
    if (from.remaining() < 2 || Byte.toUnsignedInt(from.get()) != tag) {
      throw new IllegalArgumentException("not the expected element");
    }
    int length = Byte.toUnsignedInt(from.get());
    if (length > 0x80) {
      int lengthBytes = length - 0x80;
      length = 0;
      for (int i = 0; i < lengthBytes && from.hasRemaining(); i++) {
        length = length << 8 | Byte.toUnsignedInt(from.get());
      }
    }
    if (length < 0 || length > from.remaining()) {
      throw new IllegalArgumentException("an element is cut off");
    }
    ByteBuffer content = from.slice(from.position(), length);
    from.position(from.position() + length);
    return content;
  }

  static byte[] element(int tag, byte[] content) {
    // DER demands the shortest form; the length of a key takes two bytes at most
    int length = content.length;
    byte[] head;
    if (length < 0x80) {
      head = new byte[] {(byte) tag, (byte) length};
    } else if (length < 0x100) {
      head = new byte[] {(byte) tag, (byte) 0x81, (byte) length};
    } else {
      head = new byte[] {(byte) tag, (byte) 0x82, (byte) (length >>> 8), (byte) length};
    }
    return join(head, content);
  }

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
