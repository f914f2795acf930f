package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A flush that lasts for a round of {@link RandomFaults}, and is then undone. Meanwhile clients use
 * only keys of this class, so the histories of all other keys continue as if nothing had happened.
 */
final class AccidentalFlush {
  private static final int KEYS = 60;
  private static final int USES_AT_ONCE = 8;
  private static final List<String> USES =
      List.of(
          "DEL #", "SREM # old", "SADD # new", "MULTI; SADD # new; SREM # new; DEL #:other; EXEC");

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Traffic traffic;
  private final List<String> keys;
  private final Map<String, Exchange> used = new HashMap<>();

  /** Flushes a cluster that has no faults and no clients. */
  AccidentalFlush(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.simulation.newRandom();
    this.traffic = new Traffic(cluster);
    this.keys = SimClient.keys("undone" + cluster.simulation.nowNanos() + ":", KEYS);
    keys.forEach(
        key -> traffic.ask("MULTI; SADD # old; PEXPIRE # 3600000; EXEC".replace("#", key)));
    traffic.ask("FLUSHALL");
  }

  /** Sends one command for each of a few more keys. */
  void use() {
    List<SimMember> nodes = cluster.serving();
    for (int i = 0; i < USES_AT_ONCE && !nodes.isEmpty(); i++) {
      String key = keys.get(used.size());
      String line = USES.get(random.nextInt(USES.size())).replace("#", key);
      used.put(key, traffic.begin(nodes.get(random.nextInt(nodes.size())), line));
    }
  }

  /** After the faults have ended, the undo must restore all that no client has removed. */
  void undoAndCheck() {
    use();
    use();
    cluster.simulation.runUntil("all are answered", Duration.ofSeconds(10), traffic::hasEnded);
    new UndoClient(cluster.simulation, cluster.present().getFirst()).undo();
    for (String key : keys) {
      Exchange use = used.get(key);
      boolean removes = use != null && use.line().matches("(DEL|SREM) .*");
      if (!removes || use.answer().outcome() != Answer.Outcome.UNKNOWN) {
        assertThat(traffic.ask("SISMEMBER " + key + " old"))
            .as("%s after %s and the undo", key, use)
            .isEqualTo(removes && use.answer().isDone() ? "0" : "1");
      }
    }
  }
}
