package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes from one directory. */
final class TwinTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  void copyRunsOnlyWhenItsOriginalHasStopped(@TempDir Path parent) throws Exception {
    try (LocalNode original = new LocalNode(parent);
        LocalNode copy = new LocalNode(parent)) {
      original.with("--seeds", original.address()).start();
      await().atMost(LIMIT).until(() -> original.send("SET k v").startsWith("+OK"));
      original.stop();
      copyTree(parent.resolve("" + original.port), parent.resolve("" + copy.port));
      original.start();

      copy.with("--seeds", original.address()).start();
      assertThat(await().atMost(LIMIT).until(copy::refusal, Objects::nonNull))
          .contains("runs at 127.0.0.1:" + (original.port + 10_000), "empty directory");
      assertThat(original.send("GET k")).startsWith("$1\nv");
      assertThat(original.refusal()).isNull();

      copy.awaitShutdown();
      original.stop();
      copy.start();
      await().atMost(LIMIT).until(() -> copy.send("GET k").startsWith("$1\nv"));
      assertThat(copy.refusal()).isNull();
    }
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
