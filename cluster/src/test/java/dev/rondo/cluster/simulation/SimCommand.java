package dev.rondo.cluster.simulation;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.linearizability.Command;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a simulated client asks for.
 *
 * @param id of the operation; unlike any other's
 * @param value what SET and SET NX store, and elements are given; a number, so that INCR can count
 *     on from it
 */
record SimCommand(long id, Kind kind, Key key, String value, Level level) {
  /** The kinds of commands. */
  enum Kind {
    GET,
    SET,
    SET_NX,
    /** SET with an expiry a second or two ahead. */
    SET_PX,
    /** SET with an expiry of half an hour. */
    SET_EX,
    /** SET NX with an expiry a second or two ahead, as for a lock. */
    SET_NX_PX,
    PEXPIRE,
    /** GET and SET in one transaction. */
    GET_AND_SET,
    /** GET of all keys of a group in one transaction. */
    GET_GROUP,
    /** GET and SET of all keys of a group in one transaction. */
    SET_GROUP,
    INCR,
    DEL,
    HSET,
    HDEL,
    RPUSH,
    LPOP,
    ZADD,
    ZREM,
    SADD,
    SREM,
    XADD,
    XDEL;

    boolean isWrite() {
      return this != GET;
    }

    boolean isOfGroup() {
      return this == GET_GROUP || this == SET_GROUP;
    }
  }

  private static final long SESSION_MILLIS = 30 * 60 * 1000;

  /** What a SET NX answers that stored nothing. */
  static final String NOTHING = "(nil)";

  Consistency consistency() {
    return new Consistency(level, level);
  }

  /**
   * The write as a pure function of the entry.
   *
   * @param applying receives what this operation does, each time that it is applied
   */
  Update<String> update(Consumer<Change.Effect> applying) {
    return (current, nowMillis) -> {
      Change<String> change = change(current, nowMillis);
      applying.accept(change.effect());
      return change;
    };
  }

  private Change<String> change(@Nullable Entry current, long nowMillis) {
    return switch (kind) {
      case SET_PX -> Change.putString("OK", bytes(value), nowMillis + expiryMillis());
      case SET_EX -> Change.putString("OK", bytes(value), nowMillis + SESSION_MILLIS);
      case HSET, HDEL, RPUSH, LPOP, ZADD, ZREM, SADD, SREM, XADD, XDEL ->
          SimCollections.change(this, current);
      case DEL -> Change.delete(current == null ? "0" : "1");
      case SET, GET_AND_SET, SET_GROUP -> Change.putString("OK", bytes(value));
      default -> current == null ? changeOfAbsent(nowMillis) : changeOfString(current, nowMillis);
    };
  }

  private Change<String> changeOfAbsent(long nowMillis) {
    return switch (kind) {
      case SET_NX -> Change.putString("OK", bytes(value));
      case SET_NX_PX -> Change.putString("OK", bytes(value), nowMillis + expiryMillis());
      case PEXPIRE -> Change.keep("0");
      case INCR -> Change.putString("1", bytes("1"));
      default -> throw new IllegalStateException(kind + " changes no string");
    };
  }

  private Change<String> changeOfString(Entry current, long nowMillis) {
    return switch (kind) {
      case SET_NX, SET_NX_PX -> Change.keep(NOTHING);
      case PEXPIRE -> Change.expire("1", nowMillis + expiryMillis());
      case INCR -> {
        String next = Long.toString(Long.parseLong(text(current.stringValue())) + 1);
        yield Change.putString(next, bytes(next), current.expireAtMillis());
      }
      default -> throw new IllegalStateException(kind + " changes no string");
    };
  }

  private long expiryMillis() {
    return 500L + Math.floorMod(id, 2000);
  }

  /** What this command does in Redis, if it is one on strings. */
  Command inRedis() {
    return switch (kind) {
      case GET, GET_GROUP -> Command.get();
      case SET -> Command.set(value);
      case SET_NX -> Command.ifAbsent(Command.set(value));
      case SET_PX -> Command.set(value, expiryMillis());
      case SET_EX -> Command.set(value, SESSION_MILLIS);
      case SET_NX_PX -> Command.ifAbsent(Command.set(value, expiryMillis()));
      case PEXPIRE -> Command.expire(expiryMillis());
      case GET_AND_SET, SET_GROUP -> Command.transaction(Command.get(), Command.set(value));
      case INCR -> Command.incr();
      case DEL -> Command.del();
      default -> throw new IllegalStateException(kind + " is for no string");
    };
  }

  /** The 1 to 5 keys of the group that the key names; they have different slots. */
  List<Key> group() {
    String name = text(key.bytes());
    return IntStream.rangeClosed(0, Math.floorMod(name.hashCode(), 5))
        .mapToObj(i -> new Key(0, bytes(name + ":" + i)))
        .toList();
  }

  /** For a node that runs it for another: a line for each part. */
  byte[] encode() {
    return bytes(
        String.join(
            "\n", Long.toString(id), kind.name(), level.toString(), value, text(key.bytes())));
  }

  static SimCommand decode(byte[] encoded) {
    List<String> parts = List.of(text(encoded).split("\n", -1));
    return new SimCommand(
        Long.parseLong(parts.get(0)),
        Kind.valueOf(parts.get(1)),
        new Key(0, bytes(parts.get(4))),
        parts.get(3),
        Level.parse(parts.get(2)));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return "#" + id + " " + kind + " " + key + " " + value;
  }
}
