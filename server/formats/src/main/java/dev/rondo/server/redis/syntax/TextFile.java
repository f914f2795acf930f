package dev.rondo.server.redis.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_32;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a text file, which may begin with the byte order mark of UTF-8, UTF-16 or UTF-32. */
public final class TextFile {
  private TextFile() {}

  /**
   * The bytes of a file, one char a byte, without the mark. UTF-16 and UTF-32 are converted to
   * UTF-8; all other bytes stay as they are.
   *
   * @throws CharacterCodingException when the file begins as UTF-16 or UTF-32 and is neither
   */
  public static String read(Path file) throws IOException {
    String bytes = Files.readString(file, ISO_8859_1);
    boolean isUtf32 = bytes.startsWith("\u00FF\u00FE\0\0") || bytes.startsWith("\0\0\u00FE\u00FF");
    if (isUtf32 || bytes.startsWith("\u00FF\u00FE") || bytes.startsWith("\u00FE\u00FF")) {
      String text = Files.readString(file, isUtf32 ? UTF_32 : UTF_16);
      return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
    return bytes.replaceFirst("^\u00EF\u00BB\u00BF", "");
  }
}
