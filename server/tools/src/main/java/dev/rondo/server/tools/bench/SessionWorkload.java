package dev.rondo.server.tools.bench;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Single commands on sessions. */
public final class SessionWorkload extends Workload {
  public static final int MIN_BYTES = Versions.STAMP_BYTES;

  private static final int KEY_DIGITS = 12;
  private static final byte[] GET = bytes("GET");
  private static final byte[] SET = bytes("SET");
  private static final byte[] EX = bytes("EX");
  private static final byte[] DEL = bytes("DEL");
  private static final byte[] EXPIRE = bytes("EXPIRE");
  private static final byte[] HGETALL = bytes("HGETALL");
  private static final byte[] HSET = bytes("HSET");
  private static final byte[] USER = bytes("user");
  private static final byte[] ACCESSED = bytes("lastAccessedTime");
  private static final byte[] LOGIN_SECONDS = bytes("30");
  private static final byte[] GROWING_SECONDS = bytes("60");

  private final int valueBytes;
  private final byte[] keyPrefix;
  private final byte[] ttl;
  private final Supplier<byte[]> newSession;
  private final BitSet updated = new BitSet();
  private long logins;
  private @Nullable Request secondOfVisit;

  /**
   * @param isRealistic whether sessions are {@link RealisticSessions} instead of random bytes
   */
  public SessionWorkload(
      Mix mix,
      String prefix,
      int sessions,
      int valueBytes,
      boolean isRealistic,
      int ttlSeconds,
      RandomGenerator random) {
    super(mix, prefix, sessions, random);
    this.keyPrefix = bytes(prefix);
    this.valueBytes = valueBytes;
    this.ttl = bytes(Integer.toString(ttlSeconds));
    this.newSession = isRealistic ? new RealisticSessions(random)::next : () -> value(valueBytes);
  }

  /** At most a quarter of the requests carry a value. */
  @Override
  int requestBytes() {
    return 256 + valueBytes / 4;
  }

  @Override
  List<Iterator<Request>> fill() {
    return switch (mix) {
      case STRINGS -> List.of(forAll(this::set));
      case HASHES -> List.of(forAll(this::newHash), forAll(this::touch));
      default -> List.of();
    };
  }

  private Iterator<Request> forAll(IntFunction<Request> request) {
    return IntStream.range(0, sessions).mapToObj(request).iterator();
  }

  @Override
  Iterator<Request> readBack() {
    return updated.stream().mapToObj(this::get).iterator();
  }

  @Override
  int updatedSessions() {
    return updated.cardinality();
  }

  @Override
  Request next() {
    return switch (mix) {
      case STRINGS -> nextOfStrings(random.nextInt(120), random.nextInt(sessions));
      case HASHES -> nextOfHashes(random.nextInt(100), random.nextInt(sessions));
      case GROWING -> nextOfGrowing(random.nextInt(20));
      case CHURN -> nextOfChurn(random.nextInt(120));
      default -> throw new IllegalStateException(mix + " consists of web requests");
    };
  }

  private Request nextOfStrings(int draw, int session) {
    if (draw < 100) {
      return get(session);
    } else if (draw < 109 || (draw < 118 && versions.isWriting(session))) {
      return touch(session);
    } else if (draw < 118) {
      updated.set(session);
      return set(session);
    } else if (draw < 119) {
      return new Request(false, SET, loginKey(++logins), newSession.get(), EX, LOGIN_SECONDS);
    }
    return new Request(false, DEL, loginKey(Math.max(0, logins - 100) & ~1L));
  }

  private Request nextOfHashes(int draw, int session) {
    if (draw < 45) {
      return new Request(true, HGETALL, key(session));
    } else if (draw < 85) {
      return touch(session);
    } else if (draw < 97) {
      return new Request(false, HSET, key(session), ACCESSED, timestamp());
    }
    return draw < 99 ? newHash(session) : new Request(false, DEL, key(session));
  }

  private Request nextOfGrowing(int draw) {
    Request second = secondOfVisit;
    if (second != null) {
      secondOfVisit = null;
      return second;
    }
    boolean isNew = draw == 0 || logins == 0;
    byte[] key = isNew ? key(++logins) : recentKey();
    secondOfVisit = new Request(false, EXPIRE, key, GROWING_SECONDS);
    return draw <= 5
        ? new Request(
            false,
            HSET,
            key,
            bytes("attribute" + random.nextInt(8)),
            value(1 + random.nextInt(1 + valueBytes * 2 / 5)))
        : new Request(false, HSET, key, ACCESSED, timestamp());
  }

  /** A logout ends the session that has just left the recent ones, so nothing creates it again. */
  private Request nextOfChurn(int draw) {
    if (draw < 3 || logins == 0) {
      return new Request(false, SET, key(++logins), newSession.get(), EX, ttl);
    } else if (draw < 4) {
      return new Request(false, DEL, key(Math.max(0, logins - sessions)));
    } else if (draw < 12) {
      return new Request(false, SET, recentKey(), newSession.get(), EX, ttl);
    }
    return draw < 20
        ? new Request(false, EXPIRE, recentKey(), ttl)
        : new Request(true, GET, recentKey());
  }

  private byte[] recentKey() {
    return key(logins - random.nextLong(Math.min(logins, sessions)));
  }

  @Override
  boolean isInVisit() {
    return secondOfVisit != null;
  }

  private Request get(int session) {
    Request request = new Request(true, GET, key(session));
    request.session = session;
    request.version = versions.acknowledged(session);
    return request;
  }

  private Request set(int session) {
    byte[] value = newSession.get();
    Request request = new Request(false, SET, key(session), value, EX, ttl);
    request.session = session;
    request.version = versions.beginWrite(session, value);
    return request;
  }

  private Request touch(int session) {
    return new Request(false, EXPIRE, key(session), ttl);
  }

  private Request newHash(int session) {
    return new Request(false, HSET, key(session), USER, newSession.get(), ACCESSED, timestamp());
  }

  private byte[] key(long number) {
    byte[] key = Arrays.copyOf(keyPrefix, keyPrefix.length + KEY_DIGITS);
    long rest = number;
    for (int i = key.length - 1; i >= keyPrefix.length; i--, rest /= 10) {
      key[i] = (byte) ('0' + rest % 10);
    }
    return key;
  }

  private byte[] loginKey(long number) {
    byte[] key = key(number);
    key[keyPrefix.length] = 'n';
    return key;
  }

  private byte[] timestamp() {
    return bytes(Long.toString(random.nextLong() >>> 20));
  }
}
