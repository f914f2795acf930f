package dev.rondo.server.acl;

import java.nio.charset.StandardCharsets;

/** Converts names, patterns and passwords between bytes and strings, one character per byte. */
final class Text {
  private Text() {}

  static String of(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Whether a text has a character that would end a word of a rule, or the rule itself. */
  static boolean hasBlanks(String text) {
    return text.chars().anyMatch(c -> c == 0 || c == ' ' || (c >= '\t' && c <= '\r'));
  }
}
