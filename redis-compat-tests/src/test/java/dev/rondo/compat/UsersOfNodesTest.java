package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users on all nodes of a cluster, and through restarts. */
@ReusesCluster
class UsersOfNodesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String OK = "+OK\r\n";
  private static final String WRONG =
      "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

  private static String reply(RedisUnderTest node, String line) {
    try (RawClient client = node.connect()) {
      return client.call(line.split(" ")).encode();
    }
  }

  @Test
  void theLatestChangeReachesAllNodesAlsoOneThatWasDown() {
    RondoCluster cluster = ReusedCluster.take();
    assertThat(reply(cluster.node(0), "ACL SETUSER bob on >old ~* +@all")).isEqualTo(OK);
    assertThat(reply(cluster.node(0), "ACL SETUSER gone on >old ~* +@all")).isEqualTo(OK);
    for (RondoProcess node : cluster.nodes()) {
      assertThat(reply(node, "AUTH bob old")).isEqualTo(OK);
    }

    cluster.node(2).stop();
    assertThat(reply(cluster.node(0), "ACL SETUSER bob <old >new")).isEqualTo(OK);
    assertThat(reply(cluster.node(1), "ACL DELUSER gone")).isEqualTo(":1\r\n");
    cluster.node(2).restart();

    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          assertThat(reply(cluster.node(2), "AUTH bob new")).isEqualTo(OK);
          assertThat(reply(cluster.node(2), "AUTH bob old")).isEqualTo(WRONG);
          assertThat(reply(cluster.node(2), "AUTH gone old")).isEqualTo(WRONG);
        });

    cluster.node(2).kill9();
    cluster.node(2).restart();
    assertThat(reply(cluster.node(2), "AUTH bob new")).as("from its own disk").isEqualTo(OK);
    assertThat(reply(cluster.node(2), "AUTH gone old")).isEqualTo(WRONG);
  }

  @Test
  void aNodeAloneKeepsWhatWasSaved(@TempDir Path directory) throws IOException {
    RondoProcess.requirePackaged();
    Path file = directory.resolve("users.acl");
    Files.writeString(file, "user bob on >pw ~* +@all\n");
    try (RondoProcess node = RondoProcess.start("--aclfile", file.toString())) {
      assertThat(reply(node, "AUTH bob pw")).isEqualTo(OK);
      reply(node, "ACL SETUSER saved on >pw");
      assertThat(reply(node, "ACL SAVE")).isEqualTo(OK);
      reply(node, "ACL SETUSER unsaved on >pw");
      assertThat(Files.readString(file)).contains("user saved on #").doesNotContain(">pw");

      node.stop();
      node.restart();

      assertThat(reply(node, "ACL USERS"))
          .isEqualTo("*3\r\n$3\r\nbob\r\n$7\r\ndefault\r\n$5\r\nsaved\r\n");
      Files.writeString(file, "nonsense\n");
      assertThat(reply(node, "ACL LOAD"))
          .isEqualTo(
              "-ERR "
                  + file
                  + ":1: line should start with user keyword followed by the username. WARNING: ACL"
                  + " errors detected, no change to the previously active ACL rules was"
                  + " performed\r\n");
      assertThat(reply(node, "AUTH saved pw")).isEqualTo(OK);
    }
  }
}
