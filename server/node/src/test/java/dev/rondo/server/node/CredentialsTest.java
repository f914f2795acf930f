package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes whose secret, password and ACL file change. */
final class CredentialsTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @TempDir private Path directory;

  private static void awaitReply(LocalNode node, String expected, String... commands) {
    LocalNode.await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(node.send(commands)).contains(expected));
  }

  private static void awaitBoth(LocalNode node, String password) {
    LocalNode.await()
        .atMost(LIMIT)
        .until(() -> node.send("AUTH " + password, "AT ALL SET k v").equals("+OK\n+OK\n+OK"));
  }

  @Test
  void rotationsReachAllNodesAndAnOldConfigurationRevivesNothing() throws IOException {
    String oldUsers = "user shop on >first\nuser former on >first\n";
    Path file = Files.writeString(directory.resolve("users.acl"), oldUsers);
    try (LocalNode one = new LocalNode(directory);
        LocalNode two = new LocalNode(directory)) {
      for (LocalNode node : List.of(one, two)) {
        node.with(
            "--seeds",
            one.address() + "," + two.address(),
            "--cluster-bootstrap-quorum",
            "yes",
            "--aclfile",
            file.toString());
        node.start("--requirepass", "first", "--cluster-secret", "old");
      }
      awaitBoth(one, "first");
      Files.writeString(file, "user shop on >second\n");
      assertThat(
              one.send(
                  "AUTH first",
                  "ACL SETUSER former +ping",
                  "ACL LOAD",
                  "CONFIG SET requirepass second"))
          .doesNotContain("-");
      awaitBoth(two, "second");

      one.start(
          "--requirepass", "third", "--cluster-secret", "new", "--cluster-previous-secret", "old");
      awaitBoth(two, "third");

      Files.writeString(file, oldUsers);
      two.start("--requirepass", "first", "--cluster-secret", "new");
      awaitBoth(two, "third");
      awaitReply(one, "credentials-outdated", "AUTH third", "DOCTOR VERDICT");
      awaitReply(one, "previous-secret-valid", "AUTH third", "DOCTOR VERDICT");
      assertThat(one.send("AUTH third", "DOCTOR VERDICT")).doesNotContain("users-differ");
      for (LocalNode node : List.of(one, two)) {
        for (String revoked : List.of("first", "second", "shop first", "former first")) {
          assertThat(node.send("AUTH " + revoked)).startsWith("-WRONGPASS");
        }
        assertThat(node.send("AUTH shop second")).startsWith("+OK");
      }

      assertThat(two.send("AUTH third", "CONFIG SET requirepass \"\\xff\"")).contains("not UTF-8");
      two.send(
          "AUTH third", "CONFIG SET requirepass first"); // the value that the setting has already
      awaitBoth(one, "first");
    }
  }

  @Test
  void anErrorQuotesAnAccentedWordAsItIsWritten() throws IOException {
    Path file = Files.writeString(directory.resolve("users.acl"), "user default on nopass +@all\n");
    try (LocalNode node = new LocalNode(directory)) {
      node.start("--aclfile", file.toString());
      Files.writeString(file, "user shop on café\n");
      assertThat(node.send("ACL LOAD")).contains("operation 'café'");
    }
    try (LocalNode node = new LocalNode(directory)) {
      assertThatThrownBy(() -> node.start("--aclfile", file.toString()))
          .hasMessageContaining("operation 'café'");
    }
    try (LocalNode node = new LocalNode(directory)) {
      assertThatThrownBy(() -> node.start("--user", "shop on café")).hasMessageContaining("'café'");
    }
  }
}
