package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the present values of keys with their expiries. Requests are pipelined, but only one value
 * is in memory here. Not thread-safe.
 */
final class ValueReader {
  private static final int MAX_ASKED_KEYS = 1_000;

  /** The approximate limit on server memory used by replies to in-flight requests. */
  private static final long ASKED_BYTES = 16 << 20;

  /**
   * Hashes of Redis 8.10 that share their field names with others; their payloads differ between
   * versions, so the fields are read instead. They never expire.
   */
  private static final int FIRST_TEMPLATE_HASH = 29;

  private static final int LAST_TEMPLATE_HASH = 32;

  /** What PTTL and PEXPIRETIME reply for a key that does not exist. */
  private static final long ABSENT = -2;

  private static final byte[] DUMP = "DUMP".getBytes(UTF_8);
  private static final byte[] EXPIRY = "PEXPIRETIME".getBytes(UTF_8);
  private static final byte[] TIME_LEFT = "PTTL".getBytes(UTF_8);
  private static final byte[] TIME = "TIME".getBytes(UTF_8);
  private static final byte[] FIELDS = "HGETALL".getBytes(UTF_8);

  private final Server server;
  private final boolean reportsExactExpiry;
  private final RdbPayload payloads = new RdbPayload();
  private long meanBytes = 64 << 10;

  /** Receives values. */
  interface Receiver {
    /**
     * Receives a key.
     *
     * @param payload as DUMP gives it; null when there is no such key
     * @param expireAtMillis {@link Entry#NO_EXPIRY} for none
     */
    void accept(Key key, byte @Nullable [] payload, long expireAtMillis) throws IOException;
  }

  /** A read whose requests are in flight. */
  interface Reading {
    /** Returns how many bytes were read. */
    long complete(Receiver receiver) throws IOException;
  }

  ValueReader(Server server) {
    this.server = server;
    this.reportsExactExpiry = server.info().reportsExactExpiry();
  }

  /**
   * Reads keys, in any order. Fails if one belongs to another master of a cluster.
   *
   * @return how many bytes were read
   */
  long read(List<Key> keys, Receiver receiver) throws IOException {
    return begin(keys).complete(receiver);
  }

  /** Sends the first requests of a {@link #read}, so that the server works in the meantime. */
  Reading begin(List<Key> keys) throws IOException {
    List<Key> all = server.info().isRondo() ? acrossSlots(keys) : keys;
    List<Key> first = ask(all);
    return receiver -> {
      long bytes = 0;
      int done = 0;
      for (List<Key> asked = first; !asked.isEmpty(); asked = ask(all.subList(done, all.size()))) {
        long read = receive(asked, receiver);
        meanBytes = Math.max(1, read / asked.size());
        bytes += read;
        done += asked.size();
      }
      return bytes;
    };
  }

  /** Rondo overlaps only reads of different slots, and its SCAN returns one slot after another. */
  private static List<Key> acrossSlots(List<Key> keys) {
    Map<Integer, Integer> perSlot = new HashMap<>();
    List<List<Key>> turns = new ArrayList<>();
    for (Key key : keys) {
      int turn = perSlot.merge(key.slot(), 1, Integer::sum) - 1;
      if (turn == turns.size()) {
        turns.add(new ArrayList<>());
      }
      turns.get(turn).add(key);
    }
    return turns.stream().flatMap(List::stream).toList();
  }

  /**
   * Asks for as many keys as fit the limits, and returns those. All expiries come first: two
   * commands in a row for one key would not overlap.
   */
  private List<Key> ask(List<Key> wanted) throws IOException {
    long most = Math.clamp(ASKED_BYTES / meanBytes, 1, MAX_ASKED_KEYS);
    List<Key> keys = wanted.subList(0, (int) Math.min(wanted.size(), most));
    for (Key key : keys) {
      if (!reportsExactExpiry) {
        server.send(key, TIME);
      }
      server.send(key, reportsExactExpiry ? EXPIRY : TIME_LEFT, key.bytes());
    }
    for (Key key : keys) {
      server.send(key, DUMP, key.bytes());
    }
    server.flush();
    return keys;
  }

  private long receive(List<Key> keys, Receiver receiver) throws IOException {
    long[] expiries = new long[keys.size()];
    for (int i = 0; i < expiries.length; i++) {
      long nowMillis = reportsExactExpiry ? 0 : millis(reply(keys.get(i)));
      long millis = reply(keys.get(i)).number();
      expiries[i] = millis == ABSENT ? ABSENT : millis < 0 ? Entry.NO_EXPIRY : nowMillis + millis;
    }
    long bytes = 0;
    Map<Key, Long> templateHashes = new LinkedHashMap<>();
    for (int i = 0; i < expiries.length; i++) {
      Key key = keys.get(i);
      RedisValue value = reply(key);
      // a key that was created between the two commands must not be copied without its expiry
      byte[] payload =
          value instanceof RedisValue.Nil || expiries[i] == ABSENT ? null : value.bytes();
      if (payload != null && isTemplateHash(payload)) {
        templateHashes.put(key, expiries[i]);
      } else {
        bytes += key.bytes().length + (payload == null ? 0 : payload.length);
        receiver.accept(key, payload, expiries[i]);
      }
    }
    return templateHashes.isEmpty() ? bytes : bytes + readFields(templateHashes, receiver);
  }

  private RedisValue reply(Key key) throws IOException {
    try {
      return server.read(key).orThrow();
    } catch (ServerErrorException e) {
      throw e.isTransient() || e.isRedirection()
          ? e
          : ServerErrorException.unreadable(key, server.address(), e.getMessage());
    }
  }

  private long readFields(Map<Key, Long> expiries, Receiver receiver) throws IOException {
    for (Key key : expiries.keySet()) {
      server.send(key, FIELDS, key.bytes());
    }
    server.flush();
    long bytes = 0;
    for (Map.Entry<Key, Long> each : expiries.entrySet()) {
      List<RedisValue> parts = server.read(each.getKey()).items();
      List<HashValue.Field> fields = new ArrayList<>();
      for (int i = 0; i + 1 < parts.size(); i += 2) {
        byte[] name = parts.get(i).bytes();
        fields.add(new HashValue.Field(name, parts.get(i + 1).bytes(), Entry.NO_EXPIRY));
      }
      byte[] payload = fields.isEmpty() ? null : payloads.dump(new HashValue(fields));
      bytes += payload == null ? 0 : payload.length;
      receiver.accept(each.getKey(), payload, each.getValue());
    }
    return bytes;
  }

  private static boolean isTemplateHash(byte[] payload) {
    return payload[0] >= FIRST_TEMPLATE_HASH && payload[0] <= LAST_TEMPLATE_HASH;
  }

  /** The server's time: seconds and microseconds. */
  private static long millis(RedisValue time) throws IOException {
    List<RedisValue> parts = time.items();
    return Long.parseLong(parts.get(0).toString()) * 1000
        + Long.parseLong(parts.get(1).toString()) / 1000;
  }
}
