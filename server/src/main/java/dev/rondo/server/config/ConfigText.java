package dev.rondo.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a config file as lines, whatever editor saved it: with a byte-order mark, in UTF-16
 * or UTF-32, with line ends of Windows.
 *
 * <p>A line is kept as its bytes in UTF-8, one char a byte. So a comment in another encoding is
 * read, and written again by CONFIG REWRITE, as it is; only a value has to be UTF-8.
 */
final class ConfigText {
  private static final Charset UTF_32BE = Charset.forName("UTF-32BE");
  private static final Charset UTF_32LE = Charset.forName("UTF-32LE");

  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /** How many bytes are needed to detect the encoding of a file without a byte order mark. */
  private static final int LOOKED_AT_BYTES = 4;

  private ConfigText() {}

  /** The lines of a file, without their ends. */
  static List<String> lines(byte[] file) throws CharacterCodingException {
    Charset wide = wideCharset(file);
    String text = bytesAsText(wide == null ? file : decode(file, wide).getBytes(UTF_8));
    String mark = ofText(BYTE_ORDER_MARK);
    return (text.startsWith(mark) ? text.substring(mark.length()) : text).lines().toList();
  }

  /** Quotes a text for a line of the file. */
  static String ofText(String text) {
    return bytesAsText(text.getBytes(UTF_8));
  }

  /** The bytes of a line. */
  static byte[] bytes(String line) {
    return line.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The text of some bytes of a line; null when they are not UTF-8. */
  static @Nullable String text(byte[] bytes) {
    try {
      return decode(bytes, UTF_8);
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  /** Names the encoding that bytes which are not UTF-8 are most likely in. */
  static String likelyEncoding(byte[] bytes) {
    for (byte b : bytes) {
      // control characters in ISO 8859-1, letters and quotes in Windows-1252
      if ((b & 0xE0) == 0x80) {
        return "Windows-1252";
      }
    }
    return "ISO-8859-1 or Windows-1252";
  }

  private static String bytesAsText(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static String decode(byte[] bytes, Charset charset) throws CharacterCodingException {
    return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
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
      return UTF_32BE;
    }
    if (first == 0xFFFE0000 || (first & 0x00FFFFFF) == 0) {
      return UTF_32LE;
    }
    int firstPair = first >>> 16;
    if (firstPair == 0xFEFF || (firstPair & 0xFF00) == 0) {
      return StandardCharsets.UTF_16BE;
    }
    return firstPair == 0xFFFE || (firstPair & 0x00FF) == 0 ? StandardCharsets.UTF_16LE : null;
  }
}
