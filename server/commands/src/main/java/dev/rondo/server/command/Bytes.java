package dev.rondo.server.command;

import dev.rondo.server.redis.syntax.Arguments;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Helpers for binary arguments. As text, each byte is one character. */
public final class Bytes {
  private Bytes() {}

  /** The bytes of a text in which each character stands for one byte. */
  public static byte[] of(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** A text with one character for each byte. */
  public static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** The arguments from a position on, each as {@link #text}. */
  public static List<String> texts(byte[][] arguments, int from) {
    return Arrays.stream(arguments, from, arguments.length).map(Bytes::text).toList();
  }

  /** Decodes bytes as {@link #text} up to the first zero byte, where Redis's C strings end. */
  public static String textUntilZero(byte[] bytes) {
    String text = text(bytes);
    int zero = text.indexOf(0);
    return zero < 0 ? text : text.substring(0, zero);
  }

  /** Whether any argument starting at {@code from} is one of these words, ignoring case. */
  public static boolean containsWord(byte[][] arguments, int from, String... words) {
    for (int i = from; i < arguments.length; i++) {
      for (String word : words) {
        if (Arguments.is(arguments[i], word)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether any argument starting at {@code from} equals these bytes. */
  public static boolean contains(byte[][] arguments, int from, byte[] wanted) {
    return Arrays.stream(arguments, from, arguments.length)
        .anyMatch(argument -> Arrays.equals(argument, wanted));
  }
}
