package dev.rondo.compat.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads replies from bytes, and changes nothing about them. */
final class ReplyReader {
  private static final int MAX_LINE_BYTES = 64 * 1024;
  private static final int MAX_DEPTH = 32;
  private static final Pattern LENGTH = Pattern.compile("0|[1-9][0-9]{0,9}");

  private ReplyReader() {}

  /** Reads one reply; see {@link RawClient#read}. */
  static Reply read(InputStream in) throws IOException {
    return read(in, 0);
  }

  /** The reply with these bytes, one character a byte. */
  static Reply parse(String bytes) {
    try {
      return read(new ByteArrayInputStream(bytes.getBytes(ISO_8859_1)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Reply read(InputStream in, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IllegalStateException("reply nested deeper than " + MAX_DEPTH);
    }
    String line = readLine(in);
    char type = line.isEmpty() ? ' ' : line.charAt(0);
    String rest = line.isEmpty() ? "" : line.substring(1);
    if (Reply.isLine(type)) {
      return new Reply(type, rest, List.of());
    }
    if (Reply.isBulk(type)) {
      return new Reply(
          type, rest.equals("-1") ? null : readPayload(in, count(line, rest)), List.of());
    }
    if (Reply.isAggregate(type)) {
      boolean isNull = type == '*' && rest.equals("-1");
      return isNull
          ? new Reply(type, null, List.of())
          : readAggregate(in, type, count(line, rest), depth);
    }
    throw new IllegalStateException("no RESP reply: " + Reply.quote(line));
  }

  private static Reply readAggregate(InputStream in, char type, int count, int depth)
      throws IOException {
    List<Reply> children = new ArrayList<>();
    for (int i = 0; i < count * Reply.childrenPerCount(type); i++) {
      children.add(read(in, depth + 1));
    }
    return new Reply(type, "", children);
  }

  private static int count(String line, String digits) {
    if (!LENGTH.matcher(digits).matches()) {
      throw new IllegalStateException("no RESP length: " + Reply.quote(line));
    }
    return Integer.parseInt(digits);
  }

  private static String readPayload(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length || in.read() != '\r' || in.read() != '\n') {
      throw new EOFException("bulk string of " + length + " bytes doesn't end with CRLF");
    }
    return new String(bytes, ISO_8859_1);
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.length() < MAX_LINE_BYTES) {
      int b = in.read();
      if (b < 0) {
        throw new EOFException("connection closed after " + Reply.quote(line.toString()));
      }
      if (b == '\r') {
        if (in.read() != '\n') {
          throw new IllegalStateException("CR without LF after " + Reply.quote(line.toString()));
        }
        return line.toString();
      }
      line.append((char) b);
    }
    throw new IllegalStateException("line longer than " + MAX_LINE_BYTES + " bytes");
  }
}
