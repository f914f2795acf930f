package dev.rondo.server.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.CommandHarness;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RebalanceCommandsTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Ring RING =
      new TokenAllocator(SELF)
          .create(
              List.of(new RingNode(SELF, 100, "", ""), new RingNode(new NodeId(2), 100, "", "")),
              1);

  private CommandHarness open(@Nullable Ring ring) {
    return CommandHarness.open(
        new RebalanceCommands(SELF, () -> ring, () -> 8192 * 10L, new Background(Runnable::run))
            .rows());
  }

  private static String field(String name, long value) {
    return "$" + name.length() + "\r\n" + name + "\r\n:" + value + "\r\n";
  }

  @Test
  void reportsWhatAWeightWouldMove() {
    try (CommandHarness node = open(RING)) {
      String reply = node.run("REBALANCE", "DRYRUN", "WEIGHT", "0000000000000002", "300");
      assertThat(reply)
          .startsWith(
              "*8\r\n"
                  + field("primary-slots", 4096)
                  + field("replica-slots", 4096)
                  + field("bytes", 40960))
          .contains(
              field("weight", 100)
                  + field("new-weight", 300)
                  + field("primary-slots", 8192)
                  + field("new-primary-slots", 12288)
                  + field("held-slots", 8192)
                  + field("new-held-slots", 12288)
                  + field("gains", 4096)
                  + field("loses", 0)
                  + field("bytes-to-get", 40960));
      assertThat(node.run("REBALANCE", "DRYRUN")).startsWith("*8\r\n" + field("primary-slots", 0));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "WEIGHT 0000000000000003 5, no such node in the ring: 0000000000000003",
    "WEIGHT x 5, not the id of a node: x",
    "WEIGHT 0000000000000002 0, weight is not 1 to 1000: 0",
    "WEIGHT 0000000000000002 99999999999, weight is not 1 to 1000: 2147483647",
    "WEIGHT 0000000000000002 x, value is not an integer or out of range",
    "WEIGHT 0000000000000002, syntax error",
    "HEIGHT 0000000000000002 5, syntax error"
  })
  void mistakesAreNamed(String words, String error) {
    try (CommandHarness node = open(RING)) {
      assertThat(node.runLine("REBALANCE DRYRUN " + words)).isEqualTo("-ERR " + error + "\r\n");
    }
  }

  @Test
  void needsARing() {
    try (CommandHarness node = open(null)) {
      assertThat(node.run("REBALANCE", "DRYRUN"))
          .isEqualTo("-ERR this node is in no cluster, or the cluster has no ring yet\r\n");
    }
  }
}
