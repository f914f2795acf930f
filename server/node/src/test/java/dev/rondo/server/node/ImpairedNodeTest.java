package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.files.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three whole nodes, of which one is full or has lost files. */
final class ImpairedNodeTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int KEYS = 60;

  /** Long enough for the body log. */
  private static final String SESSION = "s".repeat(2000);

  @TempDir Path directory;
  private List<LocalNode> nodes;
  private LocalNode impaired;
  private LocalNode other;

  @BeforeEach
  void startAndFill() throws IOException {
    nodes = Stream.generate(() -> new LocalNode(directory)).limit(3).toList();
    impaired = nodes.get(0);
    other = nodes.get(1);
    String seeds = nodes.stream().map(LocalNode::address).collect(Collectors.joining(","));
    for (LocalNode node : nodes) {
      node.with("--seeds", seeds).start();
    }
    awaitUp(3);
    awaitReplies(other, "AT ALL SET k%d " + SESSION, "+OK");
  }

  @AfterEach
  void stop() {
    LocalNode.stopAll(nodes);
  }

  @Test
  void aFullNodeYieldsOnlyWhileTheOthersHaveRoom() throws IOException {
    impaired.send("THISNODE CONFIG SET maxmemory 50kb");
    awaitUp(2);
    awaitReplies(impaired, "SET new%d v", "+OK");

    other.send("CONFIG SET maxmemory 50kb");
    awaitUp(3);
    awaitReplies(other, "SET newer%d v", "-OOM");
    awaitReplies(impaired, "GET k%d", SESSION);
    awaitReplies(impaired, "DEL k%d", ":0");
    awaitReplies(impaired, "SET newer%d v", "+OK");
  }

  @Test
  void aNodeThatHasLostFilesHealsFromTheOthers() throws IOException {
    for (String lost : List.of("bodies", "db")) {
      impaired.stop();
      Path files = directory.resolve(impaired.port + "/" + lost);
      assertThat(files).isNotEmptyDirectory();
      Directories.delete(files);
      impaired.start();
      awaitUp(3);
      assertThat(storedBytes(impaired)).as(lost).isEqualTo(storedBytes(other));
    }

    LocalNode.stopAll(nodes.subList(1, 3));
    awaitReplies(impaired, "AT ONE GET k%d", SESSION);
  }

  private static String storedBytes(LocalNode node) throws IOException {
    return node.send("INFO memory")
        .lines()
        .filter(line -> line.startsWith("maxmemory_used:"))
        .findFirst()
        .orElseThrow();
  }

  /** Waits until all nodes see so many that are up. */
  private void awaitUp(int count) {
    for (LocalNode node : nodes) {
      await()
          .atMost(LIMIT)
          .until(() -> count(node.send("CLUSTER MEMBERS"), "state\n$2\nup\n"), up -> up == count);
    }
  }

  /** Waits until a command gets this reply for each key. */
  private static void awaitReplies(LocalNode node, String command, String reply) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          String all = node.send(IntStream.range(0, KEYS).mapToObj(command::formatted));
          String withoutQuit = all.substring(0, all.lastIndexOf('\n'));
          assertThat(count(withoutQuit, reply)).as(all).isEqualTo(KEYS);
        });
  }

  private static long count(String text, String part) {
    return Pattern.compile(part, Pattern.LITERAL).matcher(text).results().count();
  }
}
