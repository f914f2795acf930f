package dev.rondo.server.acl;

import dev.rondo.storage.bytes.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.regex.Pattern;

/** Hashes and compares passwords. A hash is a SHA-256 in lower-case hexadecimal digits. */
final class Passwords {
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  /** A dummy hash that matches no password; compared when there are no real hashes. */
  private static final List<String> NONE = List.of("-".repeat(64));

  private Passwords() {}

  /** A password of the configuration as clients send it. */
  static byte[] bytes(String password) {
    return password.getBytes(StandardCharsets.UTF_8);
  }

  static boolean isHash(String text) {
    return HASH.matcher(text).matches();
  }

  static String hash(byte[] password) {
    return Hashes.hex("SHA-256", password);
  }

  /**
   * Whether a password has one of these hashes. Always hashes and compares completely, at least
   * once, so that the time does not reveal whether a user exists or has a password.
   */
  static boolean match(byte[] password, List<String> hashes) {
    byte[] given = Text.bytes(hash(password));
    boolean found = false;
    for (String hash : hashes.isEmpty() ? NONE : hashes) {
      found |= MessageDigest.isEqual(Text.bytes(hash), given);
    }
    return found;
  }
}
