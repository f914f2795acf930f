package dev.rondo.server.simulation;

import java.util.List;

/**
 * What a {@link ClientScript} is about: the commands for one type of value. In them {@code @}
 * stands for the script's hash tag, {@code &} for a prefix of keys in any slots, {@code $} for a
 * new number, and {@code ~} for so many bytes that a collection with them is large.
 *
 * @param keys all that the commands use
 * @param beginnings one of them runs before the first fault; empty for none
 * @param commands any of them may run at each moment
 * @param reads show everything about the keys
 */
record Subject(
    List<String> keys, List<String> beginnings, List<String> commands, List<String> reads) {
  private static final List<String> ONE_KEY = List.of("@");
  private static final String MANY_MEMBERS = "SADD @ c d e f g h i j k l~";
  private static final String MANY_FIELDS = "HSET @ a 0 c 0 d 0 e 0 f 0 g 0 h 0 i 0 j 0 k ~";
  private static final String MANY_ITEMS = "LPUSH @ c d e f g h i j k l~";

  static final Subject STRING =
      new Subject(
          ONE_KEY,
          List.of("", "SET @ 0"),
          List.of(
              "GET @",
              "SET @ $",
              "SET @ $ NX",
              "SET @ $ PX 600000",
              "INCRBY @ 1",
              "DEL @",
              "PEXPIRE @ 900000"),
          List.of("GET @", "PTTL @"));

  /** Its expiries fall between the faults. */
  static final Subject SESSION =
      new Subject(
          ONE_KEY,
          List.of("SET @ 0 PX 1500", "SET @ 0 PX 4000"),
          List.of("GET @", "PTTL @", "SET @ $ PX 3000", "PEXPIRE @ 900000", "PERSIST @", "DEL @"),
          List.of("GET @", "PTTL @"));

  static final Subject SET =
      new Subject(
          ONE_KEY,
          List.of("", "SADD @ b", MANY_MEMBERS),
          List.of("SMEMBERS @", "SADD @ a", "SADD @ b", "SREM @ b", "DEL @", "PEXPIRE @ 900000"),
          List.of("SMEMBERS @", "PTTL @"));

  static final Subject HASH =
      new Subject(
          ONE_KEY,
          List.of("", "HSET @ a 0 c 0", MANY_FIELDS),
          List.of(
              "HGETALL @",
              "HSET @ a $",
              "HSETNX @ b $",
              "HDEL @ a",
              "DEL @",
              "HPEXPIRE @ 3000 FIELDS 1 a",
              "HPEXPIRE @ 900000 FIELDS 1 a",
              "HPERSIST @ FIELDS 1 a"),
          List.of("HGETALL @", "HPTTL @ FIELDS 1 a"));

  static final Subject LIST =
      new Subject(
          ONE_KEY,
          List.of("", "LPUSH @ c", MANY_ITEMS),
          List.of("LRANGE @ 0 -1", "LPUSH @ $", "RPOP @", "DEL @"),
          List.of("LRANGE @ 0 -1"));

  static final List<Subject> OF_ONE_KEY = List.of(STRING, SESSION, SET, HASH, LIST);

  /** Transactions over overlapping pairs of three accounts. */
  static final Subject BANK =
      new Subject(
          List.of("@x", "@y", "@z"),
          List.of("MSET @x 100 @y 100 @z 100"),
          List.of(
              "MGET @x @y @z",
              "MULTI; INCRBY @x -10; INCRBY @y 10; EXEC",
              "MULTI; INCRBY @x -20; INCRBY @z 20; EXEC",
              "MULTI; DEL @y; INCRBY @z 1; EXEC",
              "INCRBY @x 1"),
          List.of("MGET @x @y @z"));

  static final Subject SPREAD_BANK =
      new Subject(
          List.of("&0", "&1", "&2"),
          List.of("", "MSET &0 100 &1 100 &2 100"),
          List.of(
              "MGET &0 &1 &2",
              "GET &1",
              "SET &2 $",
              "DEL &0 &1",
              "MULTI; INCRBY &0 -10; INCRBY &1 10; GET &2; EXEC",
              "PAY &1 &2 & 1",
              "SCRIPTPAY &0 &1 & 1",
              "SCRIPTPAY &2 &0 & 1"),
          List.of("GET &0", "MGET &0 &1 &2"));

  static final Subject QUEUES =
      new Subject(
          List.of("&a", "&b"),
          List.of("LPUSH &a c d", MANY_ITEMS.replace("@", "&a")),
          List.of(
              "LRANGE &b 0 -1",
              "LPUSH &a $",
              "RPOP &b",
              "RPOPLPUSH &a &b",
              "RENAME &a &b",
              "MULTI; LPUSH &b $; RPOP &a; EXEC"),
          List.of("LRANGE &a 0 -1", "LRANGE &b 0 -1"));

  /** Its expiries fall between the faults. */
  static final Subject SESSIONS =
      new Subject(
          List.of("&a", "&b"),
          List.of("SET &b 0 PX 1500", "MULTI; SET &a 0 PX 4000; SET &b 0 PX 4000; EXEC"),
          List.of(
              "GET &b",
              "MGET &a &b",
              "MSET &a $ &b $",
              "MULTI; PEXPIRE &a 900000; PEXPIRE &b 900000; EXEC",
              "MULTI; SET &a $ PX 3000; GET &b; EXEC"),
          List.of("MGET &a &b", "PTTL &a", "PTTL &b"));

  static final List<Subject> OF_SEVERAL_KEYS =
      List.of(BANK, SPREAD_BANK, QUEUES, SESSIONS, SPREAD_BANK);

  /** For {@link MergedValue}, which knows these commands. */
  static final List<Subject> MERGED =
      List.of(
          new Subject(
              ONE_KEY,
              List.of("", "HSET @ a 0", MANY_FIELDS),
              List.of("HGETALL @", "HSET @ f$ 0", "HSET @ f$ 0", "HSET @ a $", "HDEL @ a", "DEL @"),
              List.of("HGETALL @")),
          new Subject(
              ONE_KEY,
              List.of("", "SADD @ b", MANY_MEMBERS),
              List.of("SMEMBERS @", "SADD @ $", "SADD @ a", "SREM @ a", "DEL @"),
              List.of("SMEMBERS @")),
          LIST,
          new Subject(
              ONE_KEY,
              List.of("", "SET @ 0"),
              List.of("GET @", "SET @ $", "DEL @"),
              List.of("GET @")));
}
