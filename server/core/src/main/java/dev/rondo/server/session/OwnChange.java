package dev.rondo.server.session;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * A change that another node made for a client with NOLOOP.
 *
 * @param name the key, in database 0
 * @param version see {@link #versionOf}
 */
public record OwnChange(Key name, long version) {
  /** The version of a change that is reported without its entry. */
  public static final long UNKNOWN = 0;

  /**
   * A number that is the same on all replicas, and distinguishes an entry from the versions just
   * before and after it.
   */
  public static long versionOf(@Nullable Entry entry) {
    return entry == null
        ? UNKNOWN
        : 1L << 32 | Integer.toUnsignedLong(entry.version().changes().hashCode());
  }
}
