package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exporters add up MEMORY USAGE in a script that scans. That must not read the keys themselves. */
class KeyGroupsTest {
  private static final String SCAN = "EVAL \"local key = redis.call('scan', 0)[2][1] ";
  private static final String USAGE = "return redis.call('memory', 'usage', key)\" 0";

  @Test
  void sizesComeFromTheScanAndAreNoUseOfAKey(@TempDir Path directory) throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send("SET session " + "v".repeat(2000));
      node.clockOffset(Duration.ofSeconds(100_000));
      assertThat(node.send("OBJECT IDLETIME session")).startsWith(":100");
      assertThat(node.send(SCAN + USAGE))
          .matches(":2\\d{3}\n\\+OK")
          .isEqualTo(node.send("MEMORY USAGE session"));
      assertThat(node.send("OBJECT IDLETIME session")).startsWith(":100");
      assertThat(node.send(SCAN + "redis.call('del', key) " + USAGE)).startsWith("$-1");
    }
  }
}
