package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Command;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a simulated client asks for.
 *
 * @param id of the operation; unlike any other's
 * @param value what SET and SET NX store, and elements are given; a number where INCR counts on
 *     from it
 * @param compared the value that a conditional write compares the key with
 */
record SimCommand(long id, Kind kind, Key key, String value, Level level, String compared) {
  SimCommand(long id, Kind kind, Key key, String value, Level level) {
    this(id, kind, key, value, level, "none");
  }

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
    SET_IFEQ,
    SET_IFNE,
    DELEX_IFEQ,
    PEXPIRE,
    /** GET and SET in one transaction. */
    GET_AND_SET,
    /** MGET of all keys of a group, or GET of each in one transaction. */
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
    XTRIM,
    HGETALL,
    LRANGE,
    ZRANGE,
    SMEMBERS,
    XRANGE
  }

  private static final long SESSION_MILLIS = 30 * 60 * 1000;

  /** Few enough that writes conflict, and enough that collections become large. */
  private static final int ELEMENTS = 12;

  /** What the client sends. */
  List<String> lines() {
    String name = text(key.bytes());
    return switch (kind) {
      case GET_AND_SET -> transaction(List.of("GET " + name, "SET " + name + " " + value));
      case GET_GROUP ->
          id % 2 == 0
              ? transaction(ofGroup("GET %s"))
              : List.of("MGET " + String.join(" ", ofGroup("%s")));
      case SET_GROUP ->
          transaction(
              Stream.concat(ofGroup("GET %s").stream(), ofGroup("SET %s " + value).stream())
                  .toList());
      default -> List.of(pattern().formatted(name));
    };
  }

  private String pattern() {
    String member = "e" + id % ELEMENTS;
    return switch (kind) {
      case SET -> "SET %s " + value;
      case SET_NX -> "SET %s " + value + " NX";
      case SET_PX -> "SET %s " + value + " PX " + expiryMillis();
      case SET_EX -> "SET %s " + value + " PX " + SESSION_MILLIS;
      case SET_NX_PX -> "SET %s " + value + " NX PX " + expiryMillis();
      case SET_IFEQ -> "SET %s " + value + " IFEQ " + compared;
      case SET_IFNE -> "SET %s " + value + " IFNE " + compared;
      case DELEX_IFEQ -> "DELEX %s IFEQ " + compared;
      case PEXPIRE -> "PEXPIRE %s " + expiryMillis();
      case HSET -> "HSET %s " + member + " " + value;
      case HDEL, ZREM, SADD, SREM -> kind + " %s " + member;
      case RPUSH -> "RPUSH %s " + value;
      case ZADD -> "ZADD %s " + id % 5 + " " + member;
      case XADD -> "XADD %s * f " + value;
      case XTRIM -> "XTRIM %s MAXLEN " + id % ELEMENTS;
      case LRANGE, ZRANGE -> kind + " %s 0 -1";
      case XRANGE -> "XRANGE %s - +";
      default -> kind + " %s";
    };
  }

  private static List<String> transaction(List<String> queued) {
    return Stream.of(List.of("MULTI"), queued, List.of("EXEC")).flatMap(List::stream).toList();
  }

  /**
   * The reply as that of one key. All keys of a group always have the same value, unless half a
   * transaction can be seen.
   */
  String asOfOneKey(String reply) {
    if (kind != Kind.GET_GROUP && kind != Kind.SET_GROUP) {
      return reply;
    }
    List<String> values = List.of(reply.split(", ")).subList(0, ofGroup("%s").size());
    if (values.stream().distinct().count() > 1) {
      throw new AssertionError("half a transaction is visible: " + this + " sees " + values);
    }
    return kind == Kind.GET_GROUP
        ? values.getFirst()
        : String.join(", ", new LinkedHashSet<>(List.of(reply.split(", "))));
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
      case SET_IFEQ -> Command.setIfEqual(compared, Command.set(value));
      case SET_IFNE -> Command.setIfNotEqual(compared, Command.set(value));
      case DELEX_IFEQ -> Command.delIfEqual(compared);
      case PEXPIRE -> Command.expire(expiryMillis());
      case GET_AND_SET, SET_GROUP -> Command.transaction(Command.get(), Command.set(value));
      case INCR -> Command.incr();
      case DEL -> Command.del();
      default -> throw new IllegalStateException(kind + " is for no string");
    };
  }

  /** A text for each of the 1 to 5 keys of the group that the key names; their slots differ. */
  private List<String> ofGroup(String pattern) {
    String name = text(key.bytes());
    return IntStream.rangeClosed(0, Math.floorMod(name.hashCode(), 5))
        .mapToObj(i -> pattern.formatted(name + ":" + i))
        .toList();
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return "#" + id + " " + kind + " " + key.database() + "/" + text(key.bytes()) + " " + value;
  }
}
