package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.AgainstEachServer;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The commands of Redis 8 with several clients, which on a cluster are connected to different
 * nodes.
 */
class Redis8Test extends AgainstEachServer {
  private static final Reply OK = Reply.line("+OK");
  private static final Reply ONE = Reply.line(":1");
  private static final int CLIENTS = 3;

  @BeforeEach
  void needsTheCommands() {
    Assumptions.assumeTrue(isAtLeast(8.4), "the server is older than Redis 8.4");
  }

  /** Runs the work on several connections at once, and adds up what it returns. */
  private int concurrently(ToIntFunction<RawClient> work) throws Exception {
    Callable<Integer> task =
        () -> {
          try (RawClient client = server().connect()) {
            return work.applyAsInt(client);
          }
        };
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      int sum = 0;
      for (Future<Integer> done : threads.invokeAll(Collections.nCopies(CLIENTS, task))) {
        sum += done.get();
      }
      return sum;
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void compareAndSetLosesNoUpdate() throws Exception {
    try (RawClient client = server().connect()) {
      client.call("SET", "n", "0");
      int succeeded =
          concurrently(each -> {
            int count = 0;
            for (int i = 0; i < 100; i++) {
              String seen = each.call("GET", "n").string();
              String next = Integer.toString(Integer.parseInt(seen) + 1);
              count += each.call("SET", "n", next, "IFEQ", seen).equals(OK) ? 1 : 0;
            }
            return count;
          });
      assertThat(succeeded).isGreaterThanOrEqualTo(100);
      assertThat(client.call("GET", "n").string()).isEqualTo(Integer.toString(succeeded));
    }
  }

  @Test
  void rateLimitAdmitsExactlyItsBound() throws Exception {
    skipOnRedis("INCREX needs Redis 8.8");
    int admitted =
        concurrently(each ->
            (int)
                IntStream.range(0, 20)
                    .mapToLong(_ ->
                        each.call("INCREX", "logins", "UBOUND", "25", "EX", "600", "ENX")
                            .children()
                            .get(1)
                            .integer())
                    .sum());
    assertThat(admitted).isEqualTo(25);
  }

  @Test
  void commandsWorkInTransactionsAndScripts() {
    try (RawClient client = server().connect()) {
      client.call("MULTI");
      client.call("MSETEX", "2", "{s}a", "1", "{s}b", "2", "NX", "EX", "600");
      client.call("SET", "{s}a", "3", "IFEQ", "1");
      client.call(
          "EVAL",
          "return redis.call('DELEX', KEYS[1], 'IFDEQ', redis.call('DIGEST', KEYS[1]))",
          "1",
          "{s}a");
      client.call("HSETEX", "{s}h", "EX", "600", "FIELDS", "1", "f", "v");
      client.call("EXISTS", "{s}a", "{s}b");
      assertThat(client.call("EXEC").children()).containsExactly(ONE, OK, ONE, ONE, ONE);

      String timed = "local t = os.clock() for i = 1, 1e6 do end return os.clock() > t";
      assertThat(client.call("EVAL", timed, "0")).isEqualTo(ONE);
    }
  }

  @Test
  void infoShowsSizesAndExpiringFields() {
    if (!Effort.IS_FULL) {
      skipOnACluster("each node samples its keys as a single one does");
    }
    try (RawClient client = server().connect()) {
      client.call("SET", "text", "x".repeat(3000));
      client.call("RPUSH", "list", "a", "b", "c");
      client.call("HSETEX", "lasting", "EX", "600", "FIELDS", "1", "f", "v");
      client.call("HSET", "plain", "f", "v");
      // The figures come from a sample, and a slow one is repeated only after a minute.
      Awaitility.await()
          .atMost(Duration.ofSeconds(90))
          .untilAsserted(() ->
              assertThat(client.call("INFO").string())
                  .contains(
                      ",subexpiry=1\r\n",
                      "db0_distrib_strings_sizes:2K=1\r\n",
                      "db0_distrib_lists_items:2=1\r\n",
                      "db0_distrib_hashes_items:1=2\r\n")
                  .containsPattern("io_thread_\\d+:clients=[1-9]\\d*,reads=[1-9]"));
    }
  }

  @Test
  void infoCountsExpiredFields() {
    skipOnACluster("each node counts what it removes");
    try (RawClient client = server().connect()) {
      long before = expiredFields(client);
      client.call("HSET", "stays", "kept", "v");
      client.call("HSETEX", "stays", "PX", "50", "FIELDS", "2", "a", "v", "b", "v");
      client.call("HSETEX", "ends", "PX", "50", "FIELDS", "3", "a", "v", "b", "v", "c", "v");
      Awaitility.await()
          .untilAsserted(() -> {
            client.call("HINCRBY", "stays", "n", "1");
            assertThat(expiredFields(client) - before).isEqualTo(5);
          });
    }
  }

  private static long expiredFields(RawClient client) {
    String stats = client.call("INFO", "stats").string();
    return Long.parseLong(stats.replaceFirst("(?s).*expired_subkeys:(\\d+).*", "$1"));
  }

  @Test
  void usersNeedPermissionForEveryKey() {
    try (RawClient admin = server().connect();
        RawClient client = server().connect()) {
      admin.call(
          "ACL", "SETUSER", "app", "on", "nopass", "~app:*", "%R~shared", "+@string", "-delex");
      try {
        client.call("AUTH", "app", "any");
        assertThat(client.call("MSETEX", "1", "app:a", "other", "EX", "600")).isEqualTo(ONE);
        assertThat(client.call("DIGEST", "shared").isNull()).isTrue();
        assertThat(
                List.of(
                    client.call("MSETEX", "2", "app:a", "1", "other", "2"),
                    client.call("SET", "shared", "v", "IFNE", "w"),
                    client.call("DELEX", "app:a"),
                    client.call("HGETDEL", "app:h", "FIELDS", "1", "f")))
            .allSatisfy(reply -> assertThat(reply.string()).startsWith("NOPERM"));
      } finally {
        admin.call("ACL", "DELUSER", "app");
      }
    }
  }

  @Test
  void conditionalWriteInvalidatesCachesAndPublishesEvents() {
    try (RawClient writer = server().connect();
        RawClient reader = server().connect();
        RawClient subscriber = server().connect()) {
      reader.call("HELLO", "3");
      reader.call("CLIENT", "TRACKING", "ON");
      subscriber.call("SUBSCRIBE", "__keyspace@0__:k");
      writer.call("CONFIG", "SET", "notify-keyspace-events", "Kgo");
      try {
        reader.call("DIGEST", "k");
        writer.call("SET", "k", "a", "IFNE", "b");
        writer.call("SET", "k", "b", "IFEQ", "a");
        writer.call("DELEX", "k", "IFEQ", "b");

        assertThat(reader.read().children().get(0).string()).isEqualTo("invalidate");
        assertThat(subscriber.read().children().get(2).string()).isEqualTo("overwritten");
        assertThat(subscriber.read().children().get(2).string()).isEqualTo("del");
      } finally {
        writer.call("CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }

  @Test
  void blockedConsumerClaimsAnEntryOnceItIsIdle() {
    try (RawClient failed = server().connect();
        RawClient plain = server().oneNode().connect();
        RawClient claimer = server().oneNode().connect()) {
      failed.call("XGROUP", "CREATE", "jobs", "g", "0", "MKSTREAM");
      failed.call("XADD", "jobs", "1", "f", "v");
      failed.call("XREADGROUP", "GROUP", "g", "failed", "STREAMS", "jobs", ">");
      plain.send("XREADGROUP", "GROUP", "g", "plain", "BLOCK", "0", "STREAMS", "jobs", ">");
      Awaitility.await()
          .until(() -> claimer.call("INFO", "clients").string().contains("blocked_clients:1"));

      Reply streams =
          claimer.call(
              "XREADGROUP",
              "GROUP",
              "g",
              "next",
              "CLAIM",
              "500",
              "BLOCK",
              "0",
              "STREAMS",
              "jobs",
              ">");
      List<Reply> entry = streams.children().get(0).children().get(1).children().get(0).children();
      assertThat(entry.get(0).string()).isEqualTo("1-0");
      assertThat(entry.get(2).integer()).isGreaterThanOrEqualTo(500);
      assertThat(entry.get(3)).isEqualTo(ONE);
    }
  }

  @Test
  void operatorCanKeepTheFormerVersion() {
    skipOnRedis("the setting is Rondo's own");
    try (RawClient client = server().connect()) {
      assertReports(client, "8.4.0");
      client.call("CONFIG", "SET", "reported-redis-version", "7.2.5");
      try {
        assertReports(client, "7.2.5");
        assertThat(client.call("SET", "k", "v", "IFNE", "w")).isEqualTo(OK);
      } finally {
        client.call("CONFIG", "SET", "reported-redis-version", "8.4.0");
      }
    }
  }

  private static void assertReports(RawClient client, String version) {
    assertThat(client.call("INFO", "server").string()).contains("redis_version:" + version);
    assertThat(client.call("HELLO").children()).contains(Reply.bulk(version));
    assertThat(client.call("EVAL", "return redis.REDIS_VERSION", "0").string()).isEqualTo(version);
  }
}
