package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.UnsupportedRdbTypeException;
import dev.rondo.server.redis.rdb.ValueDigest;
import dev.rondo.server.tools.client.Server;
import dev.rondo.server.tools.client.ServerInfo;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys whose type, value or expiry differs in the target. It reads the target over its own
 * connections, so a fault of the writer cannot hide itself. Not thread-safe.
 */
final class KeyComparison implements Closeable {
  /** How far apart expiries may be where a server only reports the time left. */
  private static final long INEXACT_MILLIS = 1_000;

  private final Server target;
  private final Selection selection;
  private final ValueReader reader;
  private final RdbPayload payloads = new RdbPayload();
  private final RdbPayload common;
  private final long toleranceMillis;

  /** Gives values of the source. */
  interface Source {
    /** Passes each of the keys that are compared to the receiver. */
    void read(ValueReader.Receiver receiver) throws IOException;
  }

  /** What is compared of a key. */
  private record Seen(long digest, long expireAtMillis) {}

  /**
   * @param source null for a file. Features that either side lacks are not compared
   */
  KeyComparison(Job job, @Nullable ServerInfo source) throws IOException {
    this.target = Server.openWhole(job.target());
    this.selection = job.selection();
    this.reader = new ValueReader(target);
    ServerInfo other = source == null ? target.info() : source;
    int rdbVersion = Math.min(other.rdbVersion(), target.info().rdbVersion());
    this.common =
        rdbVersion >= RdbPayload.REDIS_7_4_VERSION ? payloads : new RdbPayload(rdbVersion);
    this.toleranceMillis =
        other.reportsExactExpiry() && target.info().reportsExactExpiry() ? 0 : INEXACT_MILLIS;
  }

  Server target() {
    return target;
  }

  /**
   * Returns the keys that differ. All keys are as the source names them.
   *
   * @param horizonMillis keys and fields that expire by this time count as absent
   */
  List<Key> differing(List<Key> keys, Source source, long horizonMillis) throws IOException {
    ValueReader.Reading actual = reader.begin(keys.stream().map(selection::inTarget).toList());
    Map<Key, @Nullable Seen> expected = new HashMap<>();
    source.read((key, payload, expiry) -> expected.put(key, see(payload, expiry, horizonMillis)));
    List<Key> differing = new ArrayList<>();
    actual.complete((inTarget, payload, expiry) -> {
      Key key = selection.inSource(inTarget);
      if (!areEqual(expected.get(key), see(payload, expiry, horizonMillis))) {
        differing.add(key);
      }
    });
    return differing;
  }

  private @Nullable Seen see(byte @Nullable [] payload, long expireAtMillis, long horizonMillis) {
    if (payload == null || expireAtMillis <= horizonMillis) {
      return null;
    }
    try {
      RestoredValue value = payloads.restore(payload);
      if (common != payloads && !(value instanceof RestoredValue.StringValue)) {
        value = payloads.restore(common.dump(value));
      }
      if (value instanceof HashValue hash && hash.hasExpiries()) {
        List<HashValue.Field> live =
            hash.fields().stream().filter(field -> field.expireAtMillis() > horizonMillis).toList();
        if (live.isEmpty()) {
          return null;
        }
        value = new HashValue(live);
      }
      return new Seen(ValueDigest.of(value), expireAtMillis);
    } catch (BadPayloadException | UnsupportedRdbTypeException _) {
      // matches only a byte-identical payload
      return new Seen(Arrays.hashCode(payload), expireAtMillis);
    }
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

  @Override
  public void close() {
    target.close();
  }
}
