package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResetStatTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @Test
  void resetsTheCountersOfAllParts(@TempDir Path directory) throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send("SET brief v PX 1", "SET k v", "SAVE", "CONFIG SET maxmemory 1");
      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(node.send("INFO"))
                  .contains("expired_keys:1\n", "rdb_saves:1\n")
                  .doesNotContain("total_eviction_exceeded_time:0\n"));
      node.send("CONFIG SET maxmemory 0");
      await()
          .atMost(LIMIT)
          .until(() -> node.send("INFO").contains("current_eviction_exceeded_time:0\n"));

      assertThat(node.send("CONFIG RESETSTAT", "INFO"))
          .contains("expired_keys:0\n", "rdb_saves:0\n", "total_eviction_exceeded_time:0\n");
    }
  }
}
