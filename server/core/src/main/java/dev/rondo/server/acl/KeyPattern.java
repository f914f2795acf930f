package dev.rondo.server.acl;

import dev.rondo.server.redis.syntax.GlobPattern;

/**
 * Keys that a user may read, write, or both.
 *
 * @param text the pattern as it was written
 * @param pattern the same, compiled
 */
record KeyPattern(String text, GlobPattern pattern, boolean read, boolean write) {
  static KeyPattern of(String text, boolean read, boolean write) {
    return new KeyPattern(text, GlobPattern.compile(Text.bytes(text)), read, write);
  }

  /** Whether this access is allowed. If it neither reads nor writes, the key only has to match. */
  boolean allows(byte[] key, boolean reads, boolean writes) {
    return (read || !reads) && (write || !writes) && pattern.matches(key);
  }

  /** The rule as ACL LIST shows it. */
  @Override
  public String toString() {
    return (read && write ? "~" : read ? "%R~" : "%W~") + text;
  }
}
