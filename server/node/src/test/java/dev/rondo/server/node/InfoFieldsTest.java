package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** INFO follows what clients do on a node. */
class InfoFieldsTest {
  @TempDir Path directory;

  @Test
  void countsScriptsAndFunctions() throws IOException {
    String library =
        "#!lua name=shop\\nredis.register_function('a', function() end)"
            + " redis.register_function('b', function() end)";
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send(
          "SCRIPT LOAD 'return 1'",
          "EVAL 'return 1' 0",
          "EVAL 'return 22' 0",
          "FUNCTION LOAD \"" + library + "\"");
      assertThat(node.send("INFO memory"))
          .contains("number_of_cached_scripts:2\n", "used_memory_scripts_eval:17\n")
          .contains("number_of_libraries:1\n", "number_of_functions:2\n");
      assertThat(node.send("SCRIPT FLUSH", "FUNCTION FLUSH", "INFO memory"))
          .contains("number_of_cached_scripts:0\n", "used_memory_scripts:0\n");
    }
  }

  @Test
  void countsUnsavedChangesAndRewritesOfTheLog() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send("SET a 1", "SET b 2");
      assertThat(node.send("INFO")).containsPattern("rdb_changes_since_last_save:[1-9]");
      await().until(() -> node.send("SAVE", "INFO").contains("rdb_changes_since_last_save:0\n"));
      node.send("BGREWRITEAOF");
      await().until(() -> node.send("INFO").contains("aof_rewrite_in_progress:0\n"));
      assertThat(node.send("INFO")).contains("aof_rewrites:1\n", "aof_last_bgrewrite_status:ok\n");
    }
  }

  @Test
  void averagesTheTtlsOfKeysThatExpire() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send("SET a 1 EX 100000", "SET b 2 EX 200000", "SET lasting 3");
      await()
          .untilAsserted(() ->
              assertThat(node.send("INFO keyspace"))
                  .containsPattern("keys=3,expires=2,avg_ttl=1(49|50)\\d{6},"));
    }
  }
}
