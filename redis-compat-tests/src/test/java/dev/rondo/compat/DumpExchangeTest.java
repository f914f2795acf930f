package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ServerKind;
import dev.rondo.compat.support.SharedServers;
import dev.rondo.compat.support.SharesServers;
import dev.rondo.storage.RandomSeed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each server's RESTORE accepts the other's DUMP, for all types and encodings. */
@SharesServers
class DumpExchangeTest {

  private static final List<Integer> SIZES = List.of(1, 2, 20, 200, 600);

  @Test
  void valuesGoFromServerToServer(SharedServers servers) {
    try (RawClient toRedis = servers.get(ServerKind.REDIS).connect();
        RawClient toRondo = servers.get(ServerKind.RONDO).connect()) {
      SplittableRandom random = new SplittableRandom(RandomSeed.get(7));
      for (String write : List.of("HSET", "SADD", "RPUSH", "ZADD")) {
        for (int size : SIZES) {
          List<String> command = command(write, size, random);
          exchange(command, toRedis, toRondo);
          exchange(command, toRondo, toRedis);
        }
      }
    }
  }

  @Test
  void streamsGoFromServerToServer(SharedServers servers) {
    try (RawClient toRedis = servers.get(ServerKind.REDIS).connect();
        RawClient toRondo = servers.get(ServerKind.RONDO).connect()) {
      for (int size : SIZES) {
        exchangeStream(size, new SplittableRandom(RandomSeed.get(size)), toRedis, toRondo);
        exchangeStream(size, new SplittableRandom(RandomSeed.get(size)), toRondo, toRedis);
      }
    }
  }

  private static void exchangeStream(
      int size, SplittableRandom random, RawClient from, RawClient to) {
    from.call("DEL", "k");
    from.call("XGROUP", "CREATE", "k", "g", "0", "MKSTREAM");
    long millis = 0;
    for (int i = 0; i < size; i++) {
      millis += random.nextLong(1L << random.nextInt(1, 40));
      List<String> add = new ArrayList<>(List.of("XADD", "k", millis + "-*"));
      for (int field = random.nextInt(3); field >= 0; field--) {
        add.addAll(List.of(field == 2 ? word(random, false) : "f" + field, word(random, false)));
      }
      assertThat(from.call(add.toArray(String[]::new)).isError()).isFalse();
      if (random.nextInt(5) == 0) {
        from.call("XREADGROUP", "GROUP", "g", "c" + random.nextInt(3), "STREAMS", "k", ">");
      }
      if (random.nextInt(9) == 0) {
        from.call(
            "XDEL",
            "k",
            from.call("XRANGE", "k", "-", "+")
                .children()
                .getFirst()
                .children()
                .getFirst()
                .string());
      }
    }
    String payload = from.call("DUMP", "k").string();
    to.call("DEL", "k");
    assertThat(to.call("RESTORE", "k", "0", payload).string()).isEqualTo("OK");
    for (String ask :
        List.of(
            "XRANGE k - +",
            "XINFO GROUPS k",
            "XPENDING k g",
            "XREADGROUP GROUP g c1 STREAMS k 0")) {
      assertThat(to.call(ask.split(" ")).encode()).isEqualTo(from.call(ask.split(" ")).encode());
    }
  }

  private static List<String> command(String write, int size, SplittableRandom random) {
    List<String> words = new ArrayList<>(List.of(write, "k"));
    boolean onlyNumbers = random.nextBoolean();
    for (int i = 0; i < size; i++) {
      switch (write) {
        case "HSET" -> words.addAll(List.of(word(random, onlyNumbers), word(random, false)));
        case "ZADD" ->
            words.addAll(
                List.of(Double.toString(random.nextInt(-9, 9) / 4.0), word(random, onlyNumbers)));
        default -> words.add(word(random, onlyNumbers));
      }
    }
    return words;
  }

  /** A number that takes any number of bytes, or a text of any usual length. */
  private static String word(SplittableRandom random, boolean number) {
    return number || random.nextBoolean()
        ? Long.toString(random.nextLong() >> random.nextInt(64))
        : "w" + random.nextInt() + "x".repeat(random.nextInt(4) == 0 ? random.nextInt(300) : 0);
  }

  private static void exchange(List<String> command, RawClient from, RawClient to) {
    Stream.of(from, to).forEach(server -> server.call("DEL", "k"));
    assertThat(from.call(command.toArray(String[]::new)).isError()).isFalse();
    String payload = from.call("DUMP", "k").string();
    assertThat(to.call("RESTORE", "k", "0", payload).toString())
        .as(command.toString())
        .isEqualTo(from.call("PING").toString().replace("PONG", "OK"));
    assertThat(contents(to, command.getFirst())).isEqualTo(contents(from, command.getFirst()));
  }

  private static List<String> contents(RawClient server, String write) {
    Reply all =
        switch (write) {
          case "HSET" -> server.call("HGETALL", "k");
          case "SADD" -> server.call("SMEMBERS", "k");
          case "ZADD" -> server.call("ZRANGE", "k", "0", "-1", "WITHSCORES");
          default -> server.call("LRANGE", "k", "0", "-1");
        };
    Stream<String> parts = all.children().stream().map(Reply::string);
    return write.equals("RPUSH")
        ? parts.toList()
        : parts.sorted(Comparator.naturalOrder()).toList();
  }
}
