package dev.rondo.server.routing.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.routing.DirectNetwork.Fault;
import dev.rondo.server.routing.FrontEnd;
import dev.rondo.server.routing.FrontEnds;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** PUBSUB on three nodes, each with a client that listens. */
final class ClusterSubscriberCountTest {
  private final FrontEnds cluster;

  ClusterSubscriberCountTest() {
    cluster = new FrontEnds(3, 3);
  }

  @BeforeEach
  void subscribe() {
    for (FrontEnd node : cluster.nodes) {
      node.run("SUBSCRIBE all of" + cluster.nodes.indexOf(node));
      node.run("PSUBSCRIBE a* " + "x".repeat(1 + cluster.nodes.indexOf(node)));
      node.run("SSUBSCRIBE shard");
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private String ask(int node, String line) {
    return cluster.node(node).runAs(cluster.node(node).newSession(), line);
  }

  @Test
  void everyNodeCountsTheClientsOfAll() {
    for (int i = 0; i < 3; i++) {
      assertThat(ask(i, "PUBSUB NUMSUB all of1 none"))
          .isEqualTo("*6\r\n$3\r\nall\r\n:3\r\n$3\r\nof1\r\n:1\r\n$4\r\nnone\r\n:0\r\n");
      assertThat(ask(i, "PUBSUB SHARDNUMSUB shard")).isEqualTo("*2\r\n$5\r\nshard\r\n:3\r\n");
      assertThat(ask(i, "PUBSUB NUMPAT")).isEqualTo(":4\r\n");
      assertThat(ask(i, "PUBSUB CHANNELS").split("\r\n"))
          .contains("*4", "all", "of0", "of1", "of2");
      assertThat(ask(i, "PUBSUB CHANNELS of?")).startsWith("*3");
      assertThat(ask(i, "PUBSUB NUMSUB")).isEqualTo("*0\r\n");
    }
  }

  @Test
  void theSettingLeavesItToTheClientToAddUp() {
    cluster.countsAllNodes = false;
    assertThat(ask(0, "PUBSUB NUMSUB all")).isEqualTo("*2\r\n$3\r\nall\r\n:1\r\n");
    assertThat(ask(0, "PUBSUB NUMPAT")).isEqualTo(":2\r\n");
    assertThat(Arrays.asList(ask(0, "PUBSUB CHANNELS").split("\r\n"))).doesNotContain("of1");
    assertThat(cluster.network.forwarded).isEmpty();
  }

  @Test
  void aNodeThatIsDownHasNoClients() {
    cluster.ring.dead.add(cluster.node(2).id);
    assertThat(ask(0, "PUBSUB NUMSUB all")).isEqualTo("*2\r\n$3\r\nall\r\n:2\r\n");
  }

  @Test
  void aNodeThatGoesDownMeanwhileIsNotWaitedFor() {
    cluster.network.faults.add(Fault.LOST);
    cluster.whileWaiting = () -> cluster.ring.dead.add(cluster.node(1).id);
    assertThat(ask(0, "PUBSUB NUMSUB all")).isEqualTo("*2\r\n$3\r\nall\r\n:2\r\n");
  }

  @Test
  void aCountThatWouldBeWrongIsAnError() {
    cluster.network.faults.addAll(Collections.nCopies(10_000, Fault.LOST));
    assertThat(ask(0, "PUBSUB NUMSUB all")).startsWith("-CLUSTERDOWN ");
  }
}
