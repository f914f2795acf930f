package dev.rondo.server.command.scan;

import dev.rondo.server.redis.syntax.GlobPattern;
import dev.rondo.storage.store.ScanChunk;
import org.jspecify.annotations.Nullable;

/** The pattern filter of KEYS and MATCH. Immutable. */
final class KeyFilter {
  /** Accepts all keys. */
  static final KeyFilter ALL = new KeyFilter(null);

  private final @Nullable GlobPattern pattern;

  private KeyFilter(@Nullable GlobPattern pattern) {
    this.pattern = pattern;
  }

  /** Filters by a pattern. A lone {@code *} also accepts the empty key, unlike the glob matcher. */
  static KeyFilter matching(byte[] pattern) {
    boolean star = pattern.length == 1 && pattern[0] == '*';
    return star ? ALL : new KeyFilter(GlobPattern.compile(pattern));
  }

  /** The only key that can match, or null if several can. */
  byte @Nullable [] literalOrNull() {
    return pattern == null ? null : pattern.literalOrNull();
  }

  boolean showsAll() {
    return pattern == null;
  }

  boolean shows(ScanChunk.Row row) {
    return shows(row.key().bytes());
  }

  boolean shows(byte[] key) {
    return pattern == null || pattern.matches(key);
  }
}
