package dev.rondo.server.admin.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The bytes of a key as readable text, and back. A backslash is doubled. Invisible characters and
 * those that change the direction of text are written as {@code \xNN}, and so are all bytes above
 * 127 if the key is not UTF-8.
 */
public final class KeyText {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(\\\\|x\\p{XDigit}{2})");
  private static final HexFormat ESCAPED = HexFormat.of().withPrefix("\\x");

  private KeyText() {}

  /** The text of a key. */
  public static String of(byte[] key) {
    String decoded = new String(key, UTF_8);
    boolean isUnicode = Arrays.equals(decoded.getBytes(UTF_8), key);
    StringBuilder text = new StringBuilder();
    (isUnicode ? decoded : new String(key, StandardCharsets.ISO_8859_1))
        .codePoints()
        .forEach(c -> {
          if (!isUnicode && c > Byte.MAX_VALUE) {
            ESCAPED.formatHex(text, new byte[] {(byte) c});
          } else if (isInvisible(c)) {
            ESCAPED.formatHex(text, Character.toString(c).getBytes(UTF_8));
          } else {
            text.appendCodePoint(c).append(c == '\\' ? "\\" : "");
          }
        });
    return text.toString();
  }

  private static boolean isInvisible(int c) {
    return Character.isISOControl(c)
        || Character.getType(c) == Character.FORMAT
        || (c != ' ' && Character.isSpaceChar(c));
  }

  /** The key of a text. A backslash that begins no escape stands for itself. */
  public static byte[] parse(String text) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    Matcher escape = ESCAPE.matcher(text);
    int done = 0;
    while (escape.find()) {
      key.writeBytes(text.substring(done, escape.start()).getBytes(UTF_8));
      key.write(escape.group().equals("\\\\") ? '\\' : ESCAPED.parseHex(escape.group())[0]);
      done = escape.end();
    }
    key.writeBytes(text.substring(done).getBytes(UTF_8));
    return key.toByteArray();
  }
}
