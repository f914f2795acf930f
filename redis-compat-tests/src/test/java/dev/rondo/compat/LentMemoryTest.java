package dev.rondo.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request as large as it may be arrives while sessions fill the heap. */
class LentMemoryTest {
  private static final long NODE_BYTES = 768L << 20;
  private static final int SESSIONS = Effort.of(40_000, 120_000);
  private static final int SESSION_BYTES = 240_000_000 / SESSIONS;
  private static final int PIPELINED = 500;

  private static String session(int number) {
    return "%010d".formatted(number).repeat(SESSION_BYTES / 10);
  }

  private static void writeSessions(RawClient client) {
    for (int first = 0; first < SESSIONS; first += PIPELINED) {
      StringBuilder requests = new StringBuilder();
      for (int i = first; i < first + PIPELINED; i++) {
        requests.append(RawClient.encode(List.of("SET", "session:" + i, session(i))));
      }
      client.sendRaw(requests.toString());
      assertThat(client.readExactly(5 * PIPELINED))
          .isEqualTo("+OK\r\n".repeat(PIPELINED).getBytes(ISO_8859_1));
    }
  }

  @Test
  void largeValueTakesTheMemoryThatWasLentToSessions() {
    RondoProcess.requirePackaged();
    // compressed, these sessions would not fill the memory
    try (RedisUnderTest server = RondoProcess.startWithMemory("768mb", "--compression", "no");
        RawClient client = RawClient.connect(server.address(), Duration.ofMinutes(3))) {
      writeSessions(client);
      String large = "x".repeat(78 << 20);

      client.call("SET", "large", large);
      client.call("SAVE");

      assertThat(client.call("STRLEN", "large").integer()).isEqualTo(large.length());
      for (int i = 0; i < SESSIONS; i += 97) {
        assertThat(client.call("GET", "session:" + i).string()).isEqualTo(session(i));
      }
      assertThat(server.peakResidentBytes()).as("VmHWM").isLessThan(NODE_BYTES);
    }
  }
}
