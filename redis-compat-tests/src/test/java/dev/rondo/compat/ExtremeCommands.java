package dev.rondo.compat;

import dev.rondo.compat.ExtremeClient.Filled;
import dev.rondo.compat.ExtremeClient.Many;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Random commands whose sizes and counts reach beyond the limits of a node of 512 MB. Each order of
 * magnitude is equally likely. All clients share their keys, so they read and delete what others
 * have written.
 */
final class ExtremeCommands {
  private static final int MAX_COUNT = 1_000_000;
  private static final int MAX_BYTES = 100 << 20;
  private static final int PIPELINE = 1000;

  /** For what is sent in many requests: beyond the limits, but not for minutes. */
  private static final int MAX_IN_STEPS = 120_000;

  private final SplittableRandom random;
  private final ExtremeClient client;
  private final Consumer<String> replies;
  private final int count;

  /** The length of each of {@link #count} values. */
  private final Filled value;

  /** The beginning of the names of these values, which are about as long as the earlier ones. */
  private final String prefix;

  /** The name of the last single command. */
  private volatile Object command = "";

  /** A kind of load; it may leave state in its connection. */
  enum Kind {
    VALUE,
    LONG_KEY,
    WRITE_KEYS,
    READ_KEYS,
    DELETE_KEYS,
    PIPELINE,
    TRANSACTION,
    SCRIPT,
    WRITE_COLLECTION,
    READ_COLLECTION,
    BITMAP,
    PATTERN,
    PUBLISH,
    SUBSCRIBE,
    BLOCK,
    WATCH,
    TRACK,
    UNREAD
  }

  /**
   * @param replies receives the first line of each reply
   */
  ExtremeCommands(SplittableRandom random, ExtremeClient client, Consumer<String> replies) {
    this.random = random;
    this.client = client;
    this.replies = replies;
    this.count = upTo(MAX_COUNT);
    this.value = new Filled(upTo(MAX_BYTES / count));
    this.prefix =
        "s" + (int) Math.log10(random.nextInt(4) == 0 ? upTo(MAX_BYTES) : value.bytes()) + ":";
  }

  /** A number from 1 on. Half of them are from the top hundredth of the range, by magnitude. */
  private int upTo(int most) {
    double least = random.nextBoolean() ? 1 : Math.max(1, most / 100.0);
    return (int) (least * Math.pow(most / least, random.nextDouble()));
  }

  private String oneOf(String... words) {
    return words[random.nextInt(words.length)];
  }

  private void call(Object... words) throws IOException {
    command = words[0];
    replies.accept(client.call(words));
  }

  @Override
  public String toString() {
    return command + " " + count + " x " + value.bytes() + " bytes, " + prefix;
  }

  void run(Kind kind) throws IOException {
    String own = "s" + (int) Math.log10(value.bytes()) + ":";
    Many keys = Many.names(prefix, count);
    switch (kind) {
      case VALUE -> {
        String key = "large" + random.nextInt(8);
        call(oneOf("SET", "SET", "GETSET", "APPEND"), key, new Filled(upTo(MAX_BYTES)));
        call(oneOf("GET", "GET", "DUMP", "GETDEL"), key);
      }
      case LONG_KEY ->
          call(oneOf("SET", "RPUSH", "EXISTS", "SADD"), new Filled(upTo(MAX_BYTES)), 1);
      case WRITE_KEYS -> call(oneOf("MSET", "MSET", "MSETNX"), Many.pairs(own, count, value));
      case READ_KEYS -> call(oneOf("MGET", "MGET", "EXISTS", "TOUCH"), keys);
      case DELETE_KEYS -> call(oneOf("DEL", "UNLINK"), keys);
      case PIPELINE -> pipeline(own, Math.min(count, 20 * PIPELINE));
      case TRANSACTION -> {
        call("MULTI");
        pipeline(own, Math.min(count, MAX_IN_STEPS));
        call("EXEC");
      }
      case SCRIPT ->
          call(
              "EVAL",
              "for _, key in ipairs(KEYS) do redis.call(ARGV[1], key, ARGV[2]) end",
              count,
              Many.names(own, count),
              oneOf("SET", "GETSET", "APPEND"),
              value);
      case WRITE_COLLECTION -> writeCollection();
      case READ_COLLECTION -> readCollection();
      case BITMAP -> bitmap();
      case PATTERN -> call("SCAN", 0, "MATCH", new Filled(upTo(MAX_BYTES)));
      case PUBLISH -> call("PUBLISH", "c0", new Filled(upTo(MAX_BYTES)));
      case SUBSCRIBE ->
          call(oneOf("SUBSCRIBE", "SSUBSCRIBE", "PSUBSCRIBE"), Many.names("c", count));
      case BLOCK -> call("BLPOP", Many.names("queue", count), 1);
      case WATCH -> call("WATCH", keys);
      case TRACK -> {
        call("HELLO", 3);
        call("CLIENT", "TRACKING", "ON");
        for (int first = 0; first < Math.min(count, MAX_IN_STEPS); first += PIPELINE) {
          call("EXISTS", Many.names("t" + first + ":", PIPELINE));
        }
      }
      case UNREAD -> {
        for (int i = 0; i < Math.min(count, PIPELINE); i++) {
          client.send("GET", random.nextInt(10) == 0 ? "large" + i % 8 : prefix + i);
        }
        client.flush();
      }
    }
  }

  private void pipeline(String own, int commands) throws IOException {
    String name = oneOf("SET", "SET", "APPEND", "GETSET", "GET");
    for (int first = 0; first < commands; first += PIPELINE) {
      int end = Math.min(commands, first + PIPELINE);
      for (int i = first; i < end; i++) {
        client.send(
            name.equals("GET")
                ? new Object[] {name, prefix + i}
                : new Object[] {name, own + i, value});
      }
      for (int i = first; i < end; i++) {
        replies.accept(client.read());
      }
    }
  }

  private void writeCollection() throws IOException {
    int n = random.nextInt(3);
    switch (random.nextInt(6)) {
      case 0 -> call("HSET", "hash" + n, Many.pairs("f", count, value));
      case 1 -> call("RPUSH", "list" + n, new Many(count, _ -> value));
      case 2 -> call("SADD", "set" + n, Many.names("m", count), value);
      case 3 -> call("ZADD", "zset" + n, new Many(2 * count, i -> i / 2), 0, value);
      case 4 -> call("XADD", "stream" + n, "MAXLEN", 3, "*", Many.pairs("f", count, value));
      default -> call("DEL", "hash" + n, "list" + n, "set" + n, "zset" + n);
    }
  }

  private void readCollection() throws IOException {
    int n = random.nextInt(3);
    switch (random.nextInt(12)) {
      case 0 -> call("HGETALL", "hash" + n);
      case 1 -> call("HMGET", "hash" + n, Many.names("f", count));
      case 2 -> call("LRANGE", "list" + n, 0, count);
      case 3 -> call("LPOP", "list" + n, count);
      case 4 -> call(oneOf("SUNION", "SINTER", "SUNIONSTORE"), "set0", "set1", "set2");
      case 5 -> call("SRANDMEMBER", "set" + n, -count);
      case 6 -> call("ZRANGE", "zset" + n, 0, count, "WITHSCORES");
      case 7 -> call(oneOf("ZPOPMIN", "ZRANDMEMBER"), "zset" + n, count);
      case 8 -> call("ZUNIONSTORE", "zset" + n, 3, "zset0", "zset1", "set" + n);
      case 9 -> call(oneOf("SPOP", "SRANDMEMBER"), "set" + n, count);
      case 10 -> call("XREAD", "STREAMS", "stream0", "stream1", "stream2", 0, 0, 0);
      default -> call("XRANGE", "stream" + n, "-", "+");
    }
  }

  private void bitmap() throws IOException {
    String key = "bits" + random.nextInt(3);
    call("SETBIT", key, 8L * upTo(512 << 20) - 1, 1);
    switch (random.nextInt(5)) {
      case 0 -> call("MGET", key, "bits0");
      case 1 -> call("GETRANGE", key, 0, upTo(MAX_BYTES));
      case 2 -> call("BITOP", "OR", "large0", key, "bits0");
      case 3 -> call("BITCOUNT", key);
      default -> call("GETDEL", key);
    }
    call("DEL", key);
  }
}
