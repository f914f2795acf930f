package dev.rondo.server.keyspace.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.node.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiredFieldsTest {
  @Test
  void expiredFieldsAreRemovedWithoutAWrite(@TempDir Path directory) throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send(IntStream.range(0, 100).mapToObj(i -> "HSET h" + i + " stays 1 ends 2"));
      node.send(IntStream.range(0, 100).mapToObj(i -> "HPEXPIRE h" + i + " 50 FIELDS 1 ends"));
      LocalNode.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> node.send("INFO stats").contains("expired_subkeys:100\n"));
      assertThat(node.send("HKEYS h7")).contains("stays").doesNotContain("ends");
    }
  }

  @Test
  void veryManyExpiredFieldsAreRemovedInSeveralWritesAndCountedOnce(@TempDir Path directory)
      throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      String set = "for i = 1, 25000 do redis.call('hsetex', 'h', 'px', 50, 'fields', 1, i, i) end";
      node.send("HSET h stays 1");
      node.send("EVAL \"" + set + "\" 1 h");
      LocalNode.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> node.send("INFO stats").contains("expired_subkeys:25000\n"));
      assertThat(node.send("HLEN h")).contains(":1");
    }
  }
}
