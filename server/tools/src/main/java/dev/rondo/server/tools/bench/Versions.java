package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds lost writes. Each value begins with the run's id and the session's version. A write is lost
 * if a read that began after its acknowledgement finds an older version, or none. A session has one
 * write in flight at a time, so its acknowledged writes have an order.
 */
final class Versions {
  static final int STAMP_BYTES = Long.BYTES + Integer.BYTES;
  private static final int MAX_IN_DOUBT = 1_000_000;

  private final long run;
  private final int[] sent;
  private final int[] acknowledged;
  private final int[] countedUpTo;
  private final BitSet writing = new BitSet();

  /** Failed writes, which may take effect at any later time, or never. */
  private final Set<Write> inDoubt = new HashSet<>();

  private record Write(int session, int version) {}

  Versions(int sessions, long run) {
    this.run = run;
    this.sent = new int[sessions];
    this.acknowledged = new int[sessions];
    this.countedUpTo = new int[sessions];
  }

  boolean isWriting(int session) {
    return writing.get(session);
  }

  int acknowledged(int session) {
    return acknowledged[session];
  }

  /** Stamps a value with the session's next version, and returns that. */
  int beginWrite(int session, byte[] value) {
    writing.set(session);
    ByteBuffer.wrap(value).putLong(run).putInt(++sent[session]);
    return sent[session];
  }

  /** Takes the result of a request, and returns how many more writes it shows to be lost. */
  int check(Request request, RedisValue reply) {
    int session = request.session;
    boolean failed = reply instanceof RedisValue.Failure;
    if (request.isRead) {
      return failed ? 0 : lost(session, request.version, reply);
    }
    if (!failed) {
      acknowledged[session] = request.version;
    }
    if (failed || request.wasRetried) {
      if (inDoubt.size() == MAX_IN_DOUBT) {
        return 0; // this stays the session's last write, so it cannot overwrite a later one
      }
      inDoubt.add(new Write(session, request.version));
    }
    writing.clear(session);
    return 0;
  }

  private int lost(int session, int expected, RedisValue reply) {
    int found = Math.max(0, expected - 1);
    if (reply instanceof RedisValue.Text text) {
      ByteBuffer stamp = ByteBuffer.wrap(text.bytes());
      found = stamp.remaining() >= STAMP_BYTES && stamp.getLong() == run ? stamp.getInt() : 0;
      if (found >= expected || inDoubt.contains(new Write(session, found))) {
        return 0;
      }
    }
    int lost = 0;
    for (int version = Math.max(found, countedUpTo[session]) + 1; version <= expected; version++) {
      lost += version == expected || !inDoubt.contains(new Write(session, version)) ? 1 : 0;
      countedUpTo[session] = version;
    }
    return lost;
  }
}
