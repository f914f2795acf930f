package dev.rondo.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts between text and the lines of a config file.
 *
 * <p>A line is kept as its bytes in UTF-8, one char a byte. So a comment in another encoding is
 * read, and written again by CONFIG REWRITE, as it is; only a value has to be UTF-8.
 */
final class ConfigText {

  private ConfigText() {}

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
    } catch (CharacterCodingException _) {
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
}
