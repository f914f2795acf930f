package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Users whose keys change on both sides of a partition. Afterwards each region must have their
 * logouts, their other sessions whole and with their TTLs, and each of their increments once.
 */
final class SplitUsers {
  private static final int USERS = 12;
  private static final long TTL_SECONDS = 3600;

  /** More than a scenario takes. */
  private static final long ELAPSED_SECONDS = 900;

  /** The second stands for the recipe "Logging a user out everywhere". */
  private static final List<String> LOGOUTS =
      List.of("DEL @:session @:token", "MULTI; DEL @:session; DEL @:token; DEL @:index; EXEC");

  private final class User {
    final String name = prefix + users.size();
    boolean isLoggedOut;
    boolean hasSecondLogin;
    boolean isSavedAfterExpiry;
    long counted;

    Answer ask(String region, String line) {
      return client.apply(region, line.replace("@", name));
    }

    String must(String region, String line) {
      Answer answer = ask(region, line);
      assertThat(answer.isDone()).as("%s of %s in %s: %s", line, name, region, answer).isTrue();
      return answer.text();
    }

    void count(String region) {
      int amount = 1 + random.nextInt(1000);
      must(region, "INCRBY @:count " + amount);
      counted += amount;
    }
  }

  private final BiFunction<String, String, Answer> client;
  private final RandomGenerator random;
  private final String prefix;
  private final String healthy;
  private final List<User> users = new ArrayList<>();

  /**
   * @param client sends commands to a region
   * @param healthy a region whose clocks stay right
   */
  SplitUsers(
      BiFunction<String, String, Answer> client,
      RandomGenerator random,
      String prefix,
      String healthy) {
    this.client = client;
    this.random = random;
    this.prefix = prefix;
    this.healthy = healthy;
  }

  void logIn(Supplier<String> regions) {
    while (users.size() < USERS) {
      User user = new User();
      users.add(user);
      String region = regions.get();
      // every third session is large enough to be merged in ranges
      String fields =
          IntStream.range(0, users.size() % 3 == 0 ? 40 : 2)
              .mapToObj(i -> " f" + i + " " + "v".repeat(50))
              .collect(Collectors.joining());
      user.must(region, "HSET @:session user ada seen 0" + fields);
      user.must(region, "SET @:token ada");
      user.must(region, "SADD @:index first");
      user.must(region, "HSET @:fields lasting 1 user ada");
      user.must(region, "HEXPIRE @:fields " + TTL_SECONDS + " FIELDS 1 user");
      user.count(region);
      for (String key : List.of("session", "token", "index", "count")) {
        user.must(region, "EXPIRE @:" + key + " " + TTL_SECONDS);
      }
    }
  }

  /**
   * Lets each user send some requests to both sides.
   *
   * @param error of the clocks of the region that is alone
   */
  void useBothSides(String alone, Duration error) {
    for (User user : users) {
      for (int i = random.nextInt(4); i > 0; i--) {
        useHealthy(user);
      }
      for (int i = 1 + random.nextInt(4); i > 0; i--) {
        if (error.isNegative()) {
          user.ask(alone, "EXPIRE @:session " + TTL_SECONDS);
        } else {
          useAlone(user, alone, !error.isZero());
        }
      }
    }
  }

  private void useHealthy(User user) {
    switch (random.nextInt(5)) {
      case 0 -> {
        user.must(healthy, LOGOUTS.get(random.nextInt(LOGOUTS.size())));
        user.isLoggedOut = true;
      }
      case 1 -> {
        String drained = user.must(healthy, "GETDEL @:count");
        user.counted -= drained.equals(Answer.NIL) ? 0 : Long.parseLong(drained);
      }
      case 2 -> user.count(healthy);
      case 3 -> user.must(healthy, "EXPIRE @:session " + TTL_SECONDS);
      default -> user.must(healthy, "HSET @:fields lasting 2");
    }
  }

  /** A region whose clocks are ahead may refuse what it cannot merge later. */
  private void useAlone(User user, String alone, boolean isAhead) {
    switch (random.nextInt(8)) {
      case 0, 1 -> {
        user.must(alone, "HSET @:session seen 1");
        user.must(alone, "SET @:token ada KEEPTTL");
        user.isSavedAfterExpiry |= isAhead;
      }
      case 2, 3 -> user.count(alone);
      case 4 -> {
        user.must(alone, "MULTI; SET @:second ada; SADD @:index second; EXEC");
        user.hasSecondLogin = true;
      }
      case 5 -> user.must(alone, "HGETALL @:session");
      case 6 -> {
        user.must(alone, "SADD @:index brief");
        user.must(alone, "SREM @:index brief");
      }
      default -> {
        user.ask(alone, "HSET @:fields lasting 3");
        String end = user.must(healthy, "HPEXPIRETIME @:fields FIELDS 1 user");
        user.ask(alone, "SET @:token ada XX PXAT " + end);
        user.ask(alone, "PEXPIREAT @:fields " + end);
      }
    }
  }

  void check(String region) {
    for (User user : users) {
      String where = user.name + " in " + region;
      if (!user.isLoggedOut) {
        assertThat(user.must(region, "HGET @:session user")).as(where).isEqualTo("ada");
        assertThat(user.must(region, "GET @:token")).as(where).isEqualTo("ada");
        assertThat(user.must(region, "SISMEMBER @:index first")).as(where).isEqualTo("1");
        assertThat(Long.parseLong(user.must(region, "TTL @:session")))
            .as("the TTL of %s", where)
            .isBetween(TTL_SECONDS - ELAPSED_SECONDS, TTL_SECONDS);
      } else if (user.isSavedAfterExpiry) {
        assertThat(user.must(region, "HGET @:session user")).as(where).isEqualTo(Answer.NIL);
      } else {
        assertThat(user.must(region, "EXISTS @:session @:token"))
            .as("%s after its logout", where)
            .isEqualTo("0");
      }
      assertThat(user.must(region, "SISMEMBER @:index second"))
          .as("the concurrent login of %s", where)
          .isEqualTo(user.hasSecondLogin ? "1" : "0");
      assertThat(user.must(region, "HGET @:fields user")).as(where).isEqualTo("ada");
      assertThat(user.must(region, "GET @:count"))
          .as("the counter of %s", where)
          .isEqualTo(user.counted == 0 ? Answer.NIL : Long.toString(user.counted));
    }
  }
}
