package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForwardedReadTest {
  @Test
  void nodeWithoutACopyAsksAnotherReplicaForAPartOfACollection(@TempDir Path directory) {
    try (FrontEnds cluster = new FrontEnds(directory, 4, 3)) {
      String key = cluster.keyOf(cluster.node(0), "list");
      cluster.node(0).run("RPUSH " + key + " a b");
      cluster.mishaps.add(FrontEnds.Fault.LOST);

      assertThat(cluster.node(3).run("LLEN " + key)).isEqualTo(":2\r\n");
      assertThat(cluster.forwarded)
          .extracting(FrontEnds.Forwarded::to)
          .containsExactly(cluster.node(0).id, cluster.node(1).id);
    }
  }
}
