package dev.rondo.server.redis.syntax;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads a file whatever editor saved it: with a byte-order mark, in UTF-16 or in UTF-32. */
public final class TextFile {

  /** The three bytes of the mark in UTF-8. */
  private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF";

  /** How many bytes are needed to detect the encoding of a file without a byte order mark. */
  private static final int LOOKED_AT_BYTES = 4;

  private TextFile() {}

  /**
   * The bytes of a file, one char a byte, without a byte-order mark. UTF-16 and UTF-32 are
   * converted to UTF-8; all other bytes stay as they are.
   *
   * @throws CharacterCodingException when the file begins as UTF-16 or UTF-32 and is neither
   */
  public static String content(byte[] file) throws CharacterCodingException {
    Charset wide = wideCharset(file);
    byte[] bytes =
        wide == null
            ? file
            : wide.newDecoder()
                .decode(ByteBuffer.wrap(file))
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(BYTE_ORDER_MARK.length()) : text;
  }

  /**
   * The encoding of a file whose characters have two or four bytes, by its mark or by the zero
   * bytes of its first character, which is one of ASCII; null for any other.
   */
  private static @Nullable Charset wideCharset(byte[] file) {
    if (file.length < 2) {
      return null;
    }
    int first = 0;
    for (int i = 0; i < LOOKED_AT_BYTES; i++) {
      first = first << 8 | (i < file.length ? file[i] & 0xFF : 1);
    }
    if (first == 0x0000FEFF || (first & 0xFFFFFF00) == 0) {
      return StandardCharsets.UTF_32BE;
    }
    if (first == 0xFFFE0000 || (first & 0x00FFFFFF) == 0) {
      return StandardCharsets.UTF_32LE;
    }
    int firstPair = first >>> 16;
    if (firstPair == 0xFEFF || (firstPair & 0xFF00) == 0) {
      return StandardCharsets.UTF_16BE;
    }
    return firstPair == 0xFFFE || (firstPair & 0x00FF) == 0 ? StandardCharsets.UTF_16LE : null;
  }
}
