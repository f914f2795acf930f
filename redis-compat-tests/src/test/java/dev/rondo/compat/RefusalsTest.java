package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import org.junit.jupiter.api.Test;

/** What Redis 7.2 refuses to protect data. */
@ReusesCluster
class RefusalsTest {
  private static final String NO_REPLICAS = "-NOREPLICAS Not enough good replicas to write.";

  private static String ask(RawClient client, String line) {
    return client.call(line.split(" ")).encode();
  }

  @Test
  void writesNeedMinReplicas() {
    RondoCluster cluster = ReusedCluster.take();
    try (RawClient client = cluster.node(0).connect()) {
      try {
        ask(client, "CONFIG SET min-replicas-to-write 2");
        assertThat(ask(client, "SET k v")).isEqualTo("+OK\r\n");
        ask(client, "MULTI");
        ask(client, "SET k w");
        try (RawClient other = cluster.node(0).connect()) {
          ask(other, "CONFIG SET min-replicas-to-write 3");
        }
        assertThat(ask(client, "EXEC")).startsWith("-EXECABORT").contains("NOREPLICAS");
        assertThat(ask(client, "SET k w")).startsWith(NO_REPLICAS);
        assertThat(ask(client, "FLUSHALL")).startsWith(NO_REPLICAS);
        assertThat(ask(client, "EVAL return(redis.call('set','k','w')) 0")).startsWith(NO_REPLICAS);
        assertThat(ask(client, "GET k")).isEqualTo("$1\r\nv\r\n");
        ask(client, "CONFIG SET min-replicas-max-lag 0");
        assertThat(ask(client, "SET k w")).isEqualTo("+OK\r\n");
      } finally {
        ask(client, "CONFIG SET min-replicas-to-write 0 min-replicas-max-lag 10");
      }
    }
  }

  @Test
  void deletedIdOfStreamIsNotUsedAgain() {
    try (RawClient client = ReusedCluster.take().node(0).connect()) {
      ask(client, "XADD x 1-1 a 1");
      ask(client, "XADD x 1-2 a 1");
      ask(client, "XDEL x 1-2");
      assertThat(ask(client, "XSETID x 1-1"))
          .isEqualTo(
              "-ERR The ID specified in XSETID is smaller than current max_deleted_entry_id\r\n");
      assertThat(ask(client, "XSETID x 1-2")).isEqualTo("+OK\r\n");
    }
  }

  @Test
  void rankMustHaveAPositiveCounterpart() {
    try (RawClient client = ReusedCluster.take().node(0).connect()) {
      assertThat(ask(client, "LPOS l a RANK " + Long.MIN_VALUE))
          .isEqualTo(
              "-ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807\r\n");
    }
  }
}
