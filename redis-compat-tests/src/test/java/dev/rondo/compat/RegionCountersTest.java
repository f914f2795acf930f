package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rule {@code counter=sum} on real nodes in two regions. */
@Tag("slow")
class RegionCountersTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int ROUNDS = 100;
  private static final String SCRIPT =
      "redis.call('INCR', KEYS[1]) return redis.call('HINCRBY', KEYS[2], 'post', 1)";

  @TempDir Path backups;

  @Test
  void incrementsAddUpAndARestoreGivesTheTotalOfItsBackup() {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster =
        RondoCluster.startFrom(
            RondoProcess.libDirectory(),
            2,
            node -> List.of("--data-centre", node == 0 ? "east" : "west"),
            "--consistency-read",
            "local_quorum",
            "--consistency-write",
            "local_quorum",
            "--consistency-pattern",
            "* counter=sum",
            "--backup-dir",
            backups.toString())) {
      int total = countInBothRegions(cluster);
      awaitTotal(cluster, total);
      run("backup", "--port", "" + cluster.node(0).port(), "--all-nodes");
      countInBothRegions(cluster);
      awaitTotal(cluster, 2 * total);

      for (RondoProcess node : cluster.nodes()) {
        run("restore", "--from", "" + backups, "--to", "127.0.0.1:" + node.port(), "--replace");
        awaitTotal(cluster, total);
      }
      countInBothRegions(cluster);
      awaitTotal(cluster, 2 * total);

      cluster.nodes().forEach(RondoProcess::terminate);
      cluster.nodes().forEach(RondoProcess::restart);
      cluster.awaitAllUp();
      awaitTotal(cluster, 2 * total);
    }
  }

  /** Returns how much it has added to each counter. */
  private static int countInBothRegions(RondoCluster cluster) {
    try (RawClient east = cluster.node(0).connect();
        RawClient west = cluster.node(1).connect()) {
      List<RawClient> both = List.of(east, west);
      for (int i = 0; i < ROUNDS; i++) {
        for (String[] command :
            List.of(
                new String[] {"INCR", "views"},
                new String[] {"HINCRBY", "likes", "post", "1"},
                new String[] {"EVAL", SCRIPT, "2", "views", "likes"})) {
          both.forEach(client -> client.send(command));
          both.forEach(client -> assertThat(client.read().integer()).isPositive());
        }
      }
      return 2 * ROUNDS * both.size();
    }
  }

  private static void awaitTotal(RondoCluster cluster, int total) {
    for (RondoProcess node : cluster.nodes()) {
      try (RawClient client = node.connect()) {
        await()
            .atMost(LIMIT)
            .untilAsserted(() ->
                assertThat(
                        List.of(client.call("GET", "views"), client.call("HGET", "likes", "post")))
                    .containsOnly(Reply.bulk("" + total)));
      }
    }
  }

  private static void run(String... words) {
    Program.Result result = RondoProcess.command(LIMIT, words);
    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
