package dev.rondo.server.simulation;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Commands on the keys {@code <0}, {@code <1} and {@code <2}.
 *
 * @param read of one key
 */
record CommandMix(String name, String read, List<String> writes) {
  static final CommandMix SESSIONS =
      new CommandMix(
          "session",
          "GET %s",
          List.of(
              "SET <0 $",
              "SET <0 $",
              "SETNX <1 $",
              "GETDEL <0",
              "GETDEL <1",
              "DEL <0",
              "DEL <1 <0",
              "DEL <0 <2",
              "RENAME <0 <1",
              "RENAME <1 <0",
              "RENAMENX <1 <2",
              "COPY <2 <0",
              "COPY <0 <2 REPLACE",
              "MSET <0 $ <1 $",
              "MGET <0 <1 <2",
              "MSETNX <2 $ <1 $"));
  static final CommandMix QUEUES =
      new CommandMix(
          "queue",
          "LRANGE %s 0 -1",
          List.of(
              "LPUSH <0 $",
              "LPUSH <0 $",
              "LPUSH <0 $",
              "RPOPLPUSH <0 <1",
              "LMOVE <0 <2 RIGHT LEFT",
              "BLMOVE <0 <1 RIGHT LEFT 0.02",
              "RPOPLPUSH <1 <0",
              "MULTI; RPOP <1; LPUSH <2 $; EXEC",
              "RPOP <1",
              "RPOP <2",
              "LMPOP 2 <2 <1 RIGHT"));
  static final CommandMix SETS =
      new CommandMix(
          "set",
          "SMEMBERS %s",
          List.of(
              "SADD <0 %",
              "SADD <0 %",
              "SADD <1 %",
              "SREM <0 %",
              "SREM <1 %",
              "SREM <2 %",
              "SMOVE <0 <1 %",
              "SMOVE <1 <0 %",
              "SUNIONSTORE <2 <0 <1",
              "SDIFFSTORE <2 <0 <1",
              "DEL <1 <2"));
  static final CommandMix HASHES =
      new CommandMix(
          "hash",
          "HGETALL %s",
          List.of("HSET <0 % $", "HSET <1 % $", "HSET <0 % $", "HDEL <0 %", "DEL <0 <1"));
  static final CommandMix BANK =
      new CommandMix(
          "account",
          "GET %s",
          List.of(
              "PAY <0 <1 < 1",
              "PAY <2 <0 < 10",
              "SCRIPTPAY <1 <0 < 1",
              "SCRIPTPAY <0 <2 < 10",
              "SCRIPTPAY <2 <1 < 1",
              "MULTI; INCRBY <1 -5; INCRBY <2 5; GET <0; EXEC",
              "MGET <0 <1 <2",
              "GET <0",
              "GET <1",
              "GET <2",
              "SET <0 $",
              "SET <1 $",
              "GETDEL <2"));
  static final List<CommandMix> ALL = List.of(SESSIONS, QUEUES, SETS, HASHES, BANK);

  /** With names that the seed chooses; for one in four they have the same slot. */
  CommandMix named(RandomGenerator random) {
    return withWord(random, name + random.nextInt(1000) + ":");
  }

  /** The same with names that no mix with another number has. */
  CommandMix named(RandomGenerator random, int number) {
    return withWord(random, name + random.nextInt(1000) + "-" + number + ":");
  }

  private CommandMix withWord(RandomGenerator random, String word) {
    String prefix = random.nextInt(4) == 0 ? "{" + word + "}" : word;
    return new CommandMix(
        prefix, read, writes.stream().map(line -> line.replace("<", prefix)).toList());
  }

  List<String> keys() {
    return Stream.of(0, 1, 2).map(digit -> name + digit).toList();
  }

  List<String> reads() {
    return keys().stream().map(read::formatted).toList();
  }
}
