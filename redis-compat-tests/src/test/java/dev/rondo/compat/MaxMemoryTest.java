package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.AgainstEachServer;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a server answers that holds more than maxmemory and may evict nothing. */
class MaxMemoryTest extends AgainstEachServer {
  private static final String OOM = "OOM command not allowed when used memory > 'maxmemory'.";

  @Override
  protected String notForACluster() {
    return "each node applies the limit to its own keys";
  }

  @Override
  protected void prepare(RawClient client) {
    set(client, "maxmemory", "0");
    set(client, "maxmemory-policy", "noeviction");
    super.prepare(client);
    client.call("SET", "k", "v".repeat(5_000));
  }

  private static void set(RawClient client, String setting, String value) {
    assertThat(client.call("CONFIG", "SET", setting, value)).isEqualTo(Reply.line("+OK"));
  }

  private static String call(RawClient client, String line) {
    return client.call(line.split(" ")).encode().replace("\r\n", " ").strip();
  }

  @Test
  void refusesWhatAddsDataAndNothingElse() {
    try (RawClient client = server().connect()) {
      set(client, "maxmemory", "1000");

      assertThat(
              Stream.of(
                  "SET k v", "APPEND k v", "LPUSH l x", "MSET a 1 b 2", "BLMOVE s d LEFT LEFT 1"))
          .allSatisfy(line -> assertThat(call(client, line)).isEqualTo("-" + OOM));
      assertThat(call(client, "STRLEN k")).isEqualTo(":5000");
      assertThat(call(client, "EXPIRE k 1000")).isEqualTo(":1");
      assertThat(call(client, "DEL k")).isEqualTo(":1");
    }
  }

  @Test
  void refusesTransactions() {
    try (RawClient client = server().connect();
        RawClient operator = server().connect()) {
      set(client, "maxmemory", "1000");
      assertThat(call(client, "MULTI")).isEqualTo("+OK");
      assertThat(call(client, "GET k")).isEqualTo("-" + OOM);
      assertThat(call(client, "EXEC"))
          .isEqualTo("-EXECABORT Transaction discarded because of previous errors.");

      set(operator, "maxmemory", "0");
      assertThat(call(client, "MULTI")).isEqualTo("+OK");
      assertThat(call(client, "SET k v")).isEqualTo("+QUEUED");
      set(operator, "maxmemory", "1000");
      assertThat(call(client, "EXEC"))
          .isEqualTo("-EXECABORT Transaction discarded because of: " + OOM);

      set(operator, "maxmemory", "0");
      assertThat(call(client, "MULTI")).isEqualTo("+OK");
      assertThat(call(client, "DEL k")).isEqualTo("+QUEUED");
      set(operator, "maxmemory", "1000");
      assertThat(call(client, "EXEC")).isEqualTo("*1 :1");
    }
  }

  @Test
  void refusesScriptsBeforeTheyHaveWritten() {
    try (RawClient client = server().connect()) {
      set(client, "maxmemory", "1000");

      assertThat(eval(client, "return redis.call('set', 'a', 'b')"))
          .startsWith("-" + OOM + " script: ");
      assertThat(eval(client, "return redis.pcall('set', 'a', 'b')")).isEqualTo("-" + OOM);
      assertThat(eval(client, "redis.call('del', 'z') return redis.call('set', 'a', 'b')"))
          .isEqualTo("+OK");
      assertThat(eval(client, "return redis.call('get', 'a')")).isEqualTo("$1 b");
      assertThat(eval(client, "#!lua\nreturn 1")).isEqualTo("-" + OOM);
      assertThat(eval(client, "#!lua flags=no-writes\nreturn 1")).isEqualTo(":1");
      assertThat(eval(client, "#!lua flags=allow-oom\nreturn redis.call('set', 'a', 'c')"))
          .isEqualTo("+OK");
    }
  }

  private static String eval(RawClient client, String script) {
    return client.call("EVAL", script, "0").encode().replace("\r\n", " ").strip();
  }

  @Test
  void countsUsesForLfuPolicies() {
    try (RawClient client = server().connect()) {
      assertThat(call(client, "OBJECT FREQ k")).startsWith("-ERR An LFU maxmemory policy is not");
      set(client, "maxmemory-policy", "allkeys-lfu");
      // otherwise the count drops if a minute of the clock ends between two commands
      set(client, "lfu-decay-time", "0");
      client.call("SET", "new", "v".repeat(100));
      assertThat(call(client, "OBJECT FREQ new")).isEqualTo(":5");
      assertThat(call(client, "GET new")).startsWith("$100");
      assertThat(call(client, "OBJECT FREQ new")).isEqualTo(":6");
      assertThat(call(client, "TYPE new")).isEqualTo("+string");
      assertThat(call(client, "OBJECT FREQ new")).isEqualTo(":6");
      assertThat(call(client, "OBJECT IDLETIME new"))
          .startsWith("-ERR An LFU maxmemory policy is selected, idle time not tracked.");
      assertThat(call(client, "OBJECT FREQ nope")).isEqualTo("$-1");
      set(client, "lfu-decay-time", "1");
    }
  }

  @Override
  protected boolean sharesServers() {
    return false;
  }
}
