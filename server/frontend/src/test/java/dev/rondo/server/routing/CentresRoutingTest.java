package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.routing.DirectNetwork.Forwarded;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Where commands of a node in the west run, which has no copy of the key: two of its replicas, the
 * first among them, are in the east, one is in the west.
 */
final class CentresRoutingTest {
  private FrontEnds cluster;
  private FrontEnd first;
  private FrontEnd near;
  private FrontEnd here;
  private String key;

  @BeforeEach
  void open() {
    cluster = new FrontEnds(4, 3);
    first = cluster.node(0);
    near = cluster.node(1);
    here = cluster.node(3);
    cluster.ring.centres.put(first.id, "east");
    cluster.ring.centres.put(near.id, "west");
    cluster.ring.centres.put(cluster.node(2).id, "east");
    cluster.ring.centres.put(here.id, "west");
    key = cluster.keyOf(first, "k");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void localWritesStayInTheDataCentre() {
    assertThat(here.run("at local_quorum set %s v".formatted(key))).isEqualTo("+OK\r\n");
    assertThat(cluster.network.forwarded).containsExactly(new Forwarded(here.id, near.id));
    cluster.ring.dead.add(near.id);
    assertThat(here.run("at local_one set %s w".formatted(key))).startsWith("-CLUSTERDOWN");
  }

  @Test
  void allOtherWritesHaveOneOrderEverywhere() {
    assertThat(here.run("at quorum set %s v".formatted(key))).isEqualTo("+OK\r\n");
    assertThat(here.run("at one set %s w".formatted(key))).isEqualTo("+OK\r\n");
    assertThat(cluster.network.forwarded).containsOnly(new Forwarded(here.id, first.id)).hasSize(2);
  }

  @Test
  void collectionsAreReadFromTheNearestReplica() {
    assertThat(here.run("llen " + key)).isEqualTo(":0\r\n");
    assertThat(cluster.network.forwarded).containsExactly(new Forwarded(here.id, near.id));
  }
}
