package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.client.RedisValue;
import dev.rondo.server.redis.client.ServerErrorException;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.UnsupportedRdbTypeException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes values into the target, replacing what is there. Requests are pipelined. Keys that the
 * target refuses are noted; any other failure is an exception. Not thread-safe.
 */
final class KeyWriter {
  private static final int MAX_UNANSWERED = 250;
  private static final int FOOTER_BYTES = 10;

  private static final byte[] RESTORE = "RESTORE".getBytes(UTF_8);
  private static final byte[] DEL = "DEL".getBytes(UTF_8);
  private static final byte[] REPLACE = "REPLACE".getBytes(UTF_8);
  private static final byte[] ABSOLUTE = "ABSTTL".getBytes(UTF_8);

  private final Server target;
  private final Problems problems;
  private final InstantSource clock;
  private final int rdbVersion;
  private final boolean takesMoments;
  private final List<Key> unanswered = new ArrayList<>();
  private final List<Key> delayed = new ArrayList<>();
  private String delay = "";

  /**
   * @param clock for times to live, where the target is older than Redis 5
   */
  KeyWriter(Server target, Problems problems, InstantSource clock) {
    this.target = target;
    this.problems = problems;
    this.clock = clock;
    this.rdbVersion = target.info().rdbVersion();
    this.takesMoments = target.info().isAtLeast(5, 0);
  }

  /**
   * Writes a key, or deletes it. {@link #settle} reports whether that succeeded.
   *
   * @param payload as DUMP gives it, of any version; null for no value
   * @param expireAtMillis {@link Entry#NO_EXPIRY} for none
   */
  void write(Key key, byte @Nullable [] payload, long expireAtMillis) throws IOException {
    problems.forget(key);
    byte[] fitting = payload == null ? null : fitting(key, payload);
    if (fitting == null) {
      target.send(key, DEL, key.bytes());
    } else {
      restore(key, fitting, expireAtMillis);
    }
    unanswered.add(key);
    if (unanswered.size() == MAX_UNANSWERED) {
      receive();
    }
  }

  private void restore(Key key, byte[] payload, long expireAtMillis) throws IOException {
    if (expireAtMillis == Entry.NO_EXPIRY) {
      target.send(key, RESTORE, key.bytes(), number(0), payload, REPLACE);
    } else if (takesMoments) {
      target.send(
          key,
          RESTORE,
          key.bytes(),
          number(Math.max(1, expireAtMillis)),
          payload,
          REPLACE,
          ABSOLUTE);
    } else {
      long left = Math.max(1, expireAtMillis - clock.millis());
      target.send(key, RESTORE, key.bytes(), number(left), payload, REPLACE);
    }
  }

  private static byte[] number(long number) {
    return Long.toString(number).getBytes(UTF_8);
  }

  /**
   * The value in a version that the target takes. A payload of a type that is not known here stays
   * as it is: the target may know it.
   */
  private byte[] fitting(Key key, byte[] payload) {
    if (target.info().accepts(versionOf(payload))) {
      return payload;
    }
    try {
      RestoredValue value = new RdbPayload().restore(payload);
      if (value instanceof HashValue hash && hash.hasExpiries() && !takesFieldExpiries()) {
        problems.reduced(key, "the target does not support the expiry of hash fields");
      }
      return new RdbPayload(rdbVersion).dump(value);
    } catch (BadPayloadException | UnsupportedRdbTypeException e) {
      return payload;
    }
  }

  private boolean takesFieldExpiries() {
    return rdbVersion >= RdbPayload.REDIS_7_4_VERSION;
  }

  private static int versionOf(byte[] payload) {
    int footer = payload.length - FOOTER_BYTES;
    return footer < 0 ? 0 : (payload[footer] & 0xff) | (payload[footer + 1] & 0xff) << 8;
  }

  /**
   * Waits until everything that was sent is answered.
   *
   * @return keys that the target temporarily rejects
   */
  List<Key> settle() throws IOException {
    receive();
    List<Key> again = List.copyOf(delayed);
    delayed.clear();
    return again;
  }

  private void receive() throws IOException {
    target.flush();
    for (Key key : unanswered) {
      RedisValue answer = target.read(key);
      if (!(answer instanceof RedisValue.Failure failure)) {
        continue;
      }
      if (ServerErrorException.isTransient(failure.message())) {
        delayed.add(key);
        delay = failure.message();
      } else {
        throwIfForAll(failure);
        problems.refused(key, failure.message());
      }
    }
    unanswered.clear();
  }

  /** Why the target temporarily rejects keys. */
  ServerErrorException delay() {
    return new ServerErrorException(delay);
  }

  /** Some errors do not depend on the key. */
  private static void throwIfForAll(RedisValue.Failure failure) throws ServerErrorException {
    String code = ServerErrorException.codeOf(failure.message());
    if (!code.equals("ERR") && !code.equals("WRONGTYPE")) {
      throw new ServerErrorException(failure.message());
    }
  }
}
