package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ForwardedReadTest {
  @Test
  void nodeWithoutACopyAsksAnotherReplicaForAPartOfACollection() {
    try (FrontEnds cluster = new FrontEnds(4, 3)) {
      String key = cluster.keyOf(cluster.node(0), "list");
      cluster.node(0).run("RPUSH " + key + " a b");
      cluster.network.faults.add(DirectNetwork.Fault.LOST);

      assertThat(cluster.node(3).run("LLEN " + key)).isEqualTo(":2\r\n");
      assertThat(cluster.network.forwarded)
          .extracting(DirectNetwork.Forwarded::to)
          .containsExactly(cluster.node(0).id, cluster.node(1).id);
    }
  }
}
