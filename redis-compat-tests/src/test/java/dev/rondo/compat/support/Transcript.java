package dev.rondo.compat.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text form of recorded requests and replies: two lines for each. Other bytes than printable
 * ASCII are written as {@code \\x0d}, and a backslash as two.
 */
public final class Transcript {
  private static final Pattern ESCAPED = Pattern.compile("\\\\(x([0-9a-f]{2})|\\\\)");

  private Transcript() {}

  /** A request and the reply to it. */
  public record Exchange(String request, Reply reply) {}

  /** Reads a resource beside a class. Lines that begin with {@code #} and a blank are comments. */
  public static List<Exchange> load(Class<?> neighbour, String name) {
    List<String> lines;
    try (InputStream in = neighbour.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException(name + " is missing");
      }
      lines =
          new String(in.readAllBytes(), StandardCharsets.US_ASCII)
              .lines()
              .filter(line -> !line.startsWith("# "))
              .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<Exchange> exchanges = new ArrayList<>();
    for (int i = 0; i + 1 < lines.size(); i += 2) {
      exchanges.add(new Exchange(lines.get(i), ReplyReader.parse(unescape(lines.get(i + 1)))));
    }
    return exchanges;
  }

  /** The bytes that a text stands for, one character a byte. */
  public static String unescape(String text) {
    return ESCAPED
        .matcher(text)
        .replaceAll(match -> {
          String code = match.group(2);
          return code == null
              ? "\\\\"
              : Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(code, 16)));
        });
  }

  /** Text for bytes. Blanks are escaped, too, because two of them separate arguments. */
  public static String escape(String bytes) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < bytes.length(); i++) {
      char c = bytes.charAt(i);
      if (c == '\\') {
        out.append("\\\\");
      } else {
        out.append(c > ' ' && c < 127 ? "" + c : String.format("\\x%02x", (int) c));
      }
    }
    return out.toString();
  }
}
