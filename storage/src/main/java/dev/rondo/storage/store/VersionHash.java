package dev.rondo.storage.store;

import static dev.rondo.storage.bytes.SplitMix.mix;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;

/**
 * The hash of a key with its version, equal on every replica that has this version. It does not
 * contain local data of a row: its place in the expiry index, the form of a collection, and the
 * database, whose physical number differs between nodes. (No two writes in a cluster have the same
 * dot, so the database is not needed.)
 *
 * <p>Part of the protocol between nodes, so it must never change: see {@code cluster/PROTOCOL.md}.
 */
public final class VersionHash {
  private VersionHash() {}

  /**
   * The hash of a row; never 0, which stands for no row.
   *
   * @param entry may be unloaded
   */
  public static long of(Key key, Entry entry) {
    long hash = mix((long) key.bytes().length << 32 | (key.hash() & 0xFFFF_FFFFL));
    VectorClock clock = entry.version().counters();
    for (int i = 0; i < clock.size(); i++) {
      hash = mix(hash ^ clock.actor(i));
      hash = mix(hash ^ clock.counter(i));
    }
    hash = mix(hash ^ (entry.isTombstone() ? 0 : entry.type().code()));
    hash = mix(hash ^ entry.expireAtMillis());
    return hash == 0 ? 1 : hash;
  }
}
