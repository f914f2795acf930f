package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.bulk.BatchWriter;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.UnsupportedRdbTypeException;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes DUMP payloads to the target, over its own connections, replacing what is there. Keys that
 * the target refuses are noted. Failures are retried here, so every exception is permanent. Not
 * thread-safe.
 */
final class KeyWriter implements Closeable {
  private static final byte[] RESTORE = "RESTORE".getBytes(UTF_8);
  private static final byte[] DEL = "DEL".getBytes(UTF_8);
  private static final byte[] REPLACE = "REPLACE".getBytes(UTF_8);
  private static final byte[] ABSOLUTE = "ABSTTL".getBytes(UTF_8);

  private final Job job;
  private final Counts counts;
  private final Server target;
  private final BatchWriter writer;
  private final int rdbVersion;
  private final boolean takesAbsoluteTime;

  KeyWriter(Job job, Counts counts) throws IOException {
    this.job = job;
    this.counts = counts;
    this.target = Server.openWhole(job.target());
    this.writer = new BatchWriter(target, counts.watch(job.newRetryPolicy()));
    this.rdbVersion = target.info().rdbVersion();
    this.takesAbsoluteTime = target.info().isAtLeast(5, 0);
  }

  /**
   * Writes a key, or deletes it. That may be in flight until {@link #drain}.
   *
   * @param key as the source names it
   * @param payload as DUMP gives it, of any version; null for no value
   * @param expireAtMillis {@link Entry#NO_EXPIRY} for none
   */
  void write(Key key, byte @Nullable [] payload, long expireAtMillis) throws IOException {
    job.problems().forget(key);
    byte[][] command =
        payload == null
            ? new byte[][] {DEL, key.bytes()}
            : restore(key.bytes(), fitting(key, payload), expireAtMillis);
    try {
      writer.write(job.selection().inTarget(key), (reply, _) -> note(key, reply), command);
    } catch (IOException e) {
      throw permanent(e);
    }
  }

  private byte[][] restore(byte[] key, byte[] payload, long expireAtMillis) {
    if (expireAtMillis == Entry.NO_EXPIRY) {
      return new byte[][] {RESTORE, key, {'0'}, payload, REPLACE};
    }
    return takesAbsoluteTime
        ? new byte[][] {RESTORE, key, positive(expireAtMillis), payload, REPLACE, ABSOLUTE}
        : new byte[][] {
          RESTORE, key, positive(expireAtMillis - job.clock().millis()), payload, REPLACE
        };
  }

  private static byte[] positive(long millis) {
    return Long.toString(Math.max(1, millis)).getBytes(UTF_8);
  }

  /**
   * The value in a version that the target takes. A payload of a type that is not known here stays
   * as it is: the target may know it.
   */
  private byte[] fitting(Key key, byte[] payload) {
    if (target.info().accepts(RdbPayload.versionOf(payload))) {
      return payload;
    }
    try {
      RestoredValue value = new RdbPayload().restore(payload);
      if (value instanceof HashValue hash
          && hash.hasExpiries()
          && rdbVersion < RdbPayload.REDIS_7_4_VERSION) {
        job.problems().reduced(key, "the target does not support the expiry of hash fields");
      }
      return new RdbPayload(rdbVersion).dump(value);
    } catch (BadPayloadException | UnsupportedRdbTypeException _) {
      return payload;
    }
  }

  /** Errors with other codes, such as READONLY, do not depend on the key. */
  private void note(Key key, RedisValue reply) throws IOException {
    if (reply instanceof RedisValue.Failure failure
        && Set.of("ERR", "WRONGTYPE").contains(ServerErrorException.codeOf(failure.message()))) {
      job.problems().refused(key, failure.message());
    } else {
      var _ = reply.orThrow();
      counts.copied(1);
    }
  }

  /** Waits until all writes are answered. */
  void drain() throws IOException {
    try {
      writer.drain();
    } catch (IOException e) {
      throw permanent(e);
    }
  }

  private static IOException permanent(IOException failure) {
    return ServerErrorException.permanent("the target cannot be written: " + failure.getMessage());
  }

  @Override
  public void close() {
    target.close();
  }
}
