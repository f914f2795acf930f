package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.server.redis.rdb.UnsupportedRdbTypeException;
import dev.rondo.server.redis.rdb.ValueDigest;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds keys whose type, value or expiry differs between source and target. Not thread-safe. */
final class KeyComparison {
  /** How far apart expiries may be where a server only reports the time left. */
  private static final long INEXACT_MILLIS = 1_000;

  private final ValueReader target;
  private final RdbPayload payloads = new RdbPayload();
  private final RdbPayload common;
  private final long toleranceMillis;

  /**
   * The properties of a key that are compared.
   *
   * @param digest of its value
   */
  record Seen(long digest, long expireAtMillis) {}

  /**
   * @param rdbVersion the lower of the two servers' versions; newer features are not compared
   * @param isExact whether both sides report expiries exactly
   */
  KeyComparison(Server target, int rdbVersion, boolean isExact) {
    this.target = new ValueReader(target);
    this.common =
        rdbVersion >= RdbPayload.REDIS_7_4_VERSION ? payloads : new RdbPayload(rdbVersion);
    this.toleranceMillis = isExact ? 0 : INEXACT_MILLIS;
  }

  /** The digest and expiry to compare; null for a key that does not exist. */
  @Nullable Seen see(byte @Nullable [] payload, long expireAtMillis) {
    return payload == null ? null : new Seen(digest(payload), expireAtMillis);
  }

  private long digest(byte[] payload) {
    try {
      RestoredValue value = payloads.restore(payload);
      boolean isSame = common == payloads || value instanceof RestoredValue.StringValue;
      return ValueDigest.of(isSame ? value : payloads.restore(common.dump(value)));
    } catch (BadPayloadException | UnsupportedRdbTypeException e) {
      // matches only a byte-identical payload
      return Arrays.hashCode(payload);
    }
  }

  /**
   * Compares keys of the source, already seen, with the target.
   *
   * @param source each key with what was seen; null for a key that does not exist
   * @return those that differ
   */
  List<Key> differing(Map<Key, @Nullable Seen> source) throws IOException {
    Map<Key, @Nullable Seen> there = new HashMap<>();
    target.read(
        List.copyOf(source.keySet()),
        (key, payload, expireAtMillis) -> there.put(key, see(payload, expireAtMillis)));
    List<Key> differing = new ArrayList<>();
    source.forEach(
        (key, seen) -> {
          if (!areEqual(seen, there.get(key))) {
            differing.add(key);
          }
        });
    return differing;
  }

  private boolean areEqual(@Nullable Seen one, @Nullable Seen other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return one.digest() == other.digest() && areNear(one.expireAtMillis(), other.expireAtMillis());
  }

  private boolean areNear(long one, long other) {
    return one == other
        || (one != Entry.NO_EXPIRY
            && other != Entry.NO_EXPIRY
            && Math.abs(one - other) <= toleranceMillis);
  }
}
