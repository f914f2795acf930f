package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Transactions of 100 MB on a node with the least memory that is a default. In an ordinary build,
 * the node has a third of that room for requests, and the transactions are smaller.
 */
class LargeTransactionTest {
  private static final int KEYS = Effort.of(15_000, 50_000);
  private static final int KEYS_OF_SCRIPT = Effort.of(9_000, 30_000);
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static RedisUnderTest server;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    server = RondoProcess.startWithMemory(Effort.of(512, 1024) + "mb");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void empty() {
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
      client.call("FLUSHALL");
    }
  }

  @Test
  void manySessionsAreWrittenAtOnce() {
    String session = "x".repeat(2048);
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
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
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
      assertThat(client.call("EVAL", script, "0", "" + KEYS_OF_SCRIPT).encode())
          .isEqualTo("$-1\r\n");
      assertThat(client.call("DBSIZE").integer()).isEqualTo(KEYS_OF_SCRIPT);
      assertThat(client.call("EVAL", script, "0", "1000000").encode())
          .contains("node-memory has no room for the changes of the script");
      assertThat(client.call("STRLEN", "k1").integer()).isEqualTo(2000);
    }
  }
}
