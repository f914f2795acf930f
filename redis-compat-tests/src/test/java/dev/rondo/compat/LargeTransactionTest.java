package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.RondoProcess;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Transactions of 100 MB on a node with the least memory that is a default. */
class LargeTransactionTest {
  private static final int KEYS = 50_000;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @BeforeAll
  static void requirePackaged() {
    RondoProcess.requirePackaged();
  }

  @Test
  void manySessionsAreWrittenAtOnce() {
    String session = "x".repeat(2048);
    try (RedisUnderTest server = RondoProcess.startWithMemory("1gb");
        RawClient client = RawClient.connect(server.address(), LIMIT)) {
      client.call("MULTI");
      assertThat(
              client.callAll(
                  IntStream.range(0, KEYS).mapToObj(i -> List.of("SET", "k" + i, session))))
          .allMatch(reply -> reply.encode().equals("+QUEUED\r\n"));
      assertThat(client.call("EXEC").children()).hasSize(KEYS);
      assertThat(client.call("DBSIZE").integer()).isEqualTo(KEYS);
      assertThat(client.call("STRLEN", "k" + (KEYS - 1)).integer()).isEqualTo(session.length());
    }
  }

  @Test
  void aScriptWritesManySessions() {
    String script =
        "for i = 1, tonumber(ARGV[1]) do redis.call('set', 'k' .. i, string.rep('x', 2000)) end";
    try (RedisUnderTest server = RondoProcess.startWithMemory("1gb");
        RawClient client = RawClient.connect(server.address(), LIMIT)) {
      assertThat(client.call("EVAL", script, "0", "30000").encode()).isEqualTo("$-1\r\n");
      assertThat(client.call("DBSIZE").integer()).isEqualTo(30_000);
      assertThat(client.call("EVAL", script, "0", "1000000").encode())
          .contains("node-memory has no room for the changes of the script");
      assertThat(client.call("STRLEN", "k1").integer()).isEqualTo(2000);
    }
  }
}
