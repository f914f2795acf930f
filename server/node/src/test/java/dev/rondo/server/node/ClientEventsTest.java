package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientEventsTest {
  @TempDir private Path directory;

  @Test
  void lettersAreAddedUntilTheConnectionClosesAndChangeNoSetting() throws IOException {
    try (LocalNode node = new LocalNode(directory)) {
      node.start("--notify-keyspace-events", "Kx");

      assertThat(
              node.send(
                  "CLIENT EVENTS gE",
                  "CONFIG GET notify-keyspace-events",
                  "CONFIG SET notify-keyspace-events K$",
                  "CLIENT EVENTS gE",
                  "CLIENT EVENTS ?"))
          .containsSubsequence("gxKE", "\nxK", "+OK", "g$KE", "-ERR Invalid event class");

      LocalNode.await()
          .untilAsserted(() -> assertThat(node.send("CLIENT EVENTS l")).contains("\n$lK"));
    }
  }
}
