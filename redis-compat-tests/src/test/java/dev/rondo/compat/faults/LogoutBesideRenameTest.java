package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.storage.Effort;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/**
 * A logout meets the RENAME with which Spring Session changes a session's id, on another node. One
 * of the two comes first, as on one Redis server.
 */
@ReusesCluster
class LogoutBesideRenameTest {
  private static final int RACES = Effort.of(50, 300);
  private static final String DELETED_FIRST = "RENAME -ERR no such key, DEL :1, old :0, new :0";

  @Test
  void deletingBothNamesEndsTheSession() {
    Map<String, Integer> results = race((oldKey, newKey) -> new String[] {"DEL", newKey, oldKey});

    assertThat(results.keySet())
        .as("%s", results)
        .isSubsetOf(DELETED_FIRST, "RENAME +OK, DEL :1, old :0, new :0");
  }

  @Test
  void deletingTheOldNameEndsTheSessionOrFindsNothing() {
    Map<String, Integer> results = race((oldKey, _) -> new String[] {"DEL", oldKey});

    assertThat(results.keySet())
        .as("%s", results)
        .isSubsetOf(DELETED_FIRST, "RENAME +OK, DEL :0, old :0, new :1");
  }

  /** How often each result occurred. */
  private static Map<String, Integer> race(BiFunction<String, String, String[]> logout) {

    RondoCluster cluster = ReusedCluster.take();
    Map<String, Integer> results = new TreeMap<>();
    try (RawClient renaming = cluster.node(0).connect();
        RawClient deleting = cluster.node(1).connect()) {
      for (int i = 0; i < RACES; i++) {
        String oldKey = "session:" + i;
        String newKey = "session:renamed:" + i;
        assertThat(renaming.call("HSET", oldKey, "user", "ann").integer()).isOne();
        if (i % 2 == 0) {
          renaming.send("RENAME", oldKey, newKey);
          deleting.send(logout.apply(oldKey, newKey));
        } else {
          deleting.send(logout.apply(oldKey, newKey));
          renaming.send("RENAME", oldKey, newKey);
        }
        String replies = "RENAME %s, DEL %s".formatted(renaming.read(), deleting.read());
        String left =
            "old %s, new %s"
                .formatted(deleting.call("EXISTS", oldKey), deleting.call("EXISTS", newKey));
        results.merge(replies + ", " + left, 1, Integer::sum);
      }
    }
    return results;
  }
}
