package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Data directories with a past, which a run of {@link RandomFaults} starts beside its cluster. */
final class Outsiders {
  private static final int KEYS = 150;
  private static final List<String> USES = List.of("GET #", "INCRBY # 1", "DEL #");

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final List<SimMember> leftovers = new ArrayList<>();

  /** The history of each key that a single node has brought. */
  private final Map<String, Traffic> brought = new LinkedHashMap<>();

  Outsiders(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.simulation.newRandom();
  }

  /** Forms the cluster of a single node and empty ones, which start in any order. */
  void growFromOneNode() {
    SimMember single = cluster.member(random.nextInt(cluster.members.size()));
    single.runAlone(newKeys(single), metadata -> {});
    for (SimMember node : cluster.members) {
      later(random.nextInt(random.nextBoolean() ? 300 : 12_000), node::start);
    }
    visit(single, 0);
    cluster.simulation.runFor(Duration.ofSeconds(13));
    cluster.heal();
    check();
  }

  /** Starts a node that was flushed in another cluster, and then tried out alone. */
  void startTriedOut(SimMember node, boolean hasKeys) {
    node.runAlone(hasKeys ? newKeys(node) : Map.of(), Outsiders::tryOut, true);
    node.start();
    visit(node, 0);
  }

  /** Starts a node on a directory of a cluster that is gone. */
  void startLeftover() {
    SimMember node = cluster.add();
    cluster.left.add(node);
    node.runAlone(Map.of("leftover", "1"), Outsiders::tryOut);
    FormedRings.leaveOver(node, random.nextBoolean(), random.nextBoolean());
    node.start();
    leftovers.add(node);
  }

  private static void tryOut(Metadata metadata) {
    metadata.put(Namespace.SETTINGS, "maxmemory", "1mb");
    metadata.put(Namespace.FUNCTIONS, Namespace.FLUSH_KEY, null);
  }

  private Map<String, String> newKeys(SimMember node) {
    Map<String, String> values = new LinkedHashMap<>();
    for (String key : SimClient.keys("of" + node + ":", KEYS)) {
      Traffic traffic = new Traffic(cluster);
      traffic.add(Call.answered("a single node", Model.quiet("SET " + key + " 1"), 0, 1, ""));
      brought.put(key, traffic);
      values.put(key, "1");
    }
    return values;
  }

  /** The single node's clients use one key after the other, as soon as it has a ring. */
  private void visit(SimMember node, int number) {
    String key = "of" + node + ":" + number;
    Traffic traffic = brought.get(key);
    if (traffic != null) {
      boolean serves = node.machine.isRunning() && node.node().ring() != null;
      if (serves) {
        traffic.begin(node, USES.get(random.nextInt(USES.size())).replace("#", key));
      }
      later(1 + random.nextInt(20), () -> visit(node, serves ? number + 1 : number));
    }
  }

  private void later(int millis, Runnable what) {
    var unused = cluster.simulation.after(Duration.ofMillis(millis).toNanos(), "an outsider", what);
  }

  /** In a healed cluster: it has all keys of the single nodes, and nothing else from outside. */
  void check() {
    Map<String, Traffic> histories = new LinkedHashMap<>(brought);
    brought.clear();
    histories.forEach(
        (key, traffic) -> {
          cluster.simulation.runUntil(
              "all are answered", Duration.ofSeconds(10), traffic::hasEnded);
          traffic.ask("GET " + key);
          traffic.checkIsAsOnOneServerThatFails();
        });
    for (SimMember node : cluster.present()) {
      Metadata metadata = node.frontEnd().metadata;
      assertThat(metadata.text(Namespace.SETTINGS, "maxmemory")).as("a foreign setting").isEmpty();
      assertThat(metadata.items(Namespace.FUNCTIONS)).as("a foreign FUNCTION FLUSH").isEmpty();
      assertThat(node.applied(CommitScene.key("leftover"))).isNull();
    }
    assertThat(leftovers).allMatch(FormedRings::isLeftOver);
    leftovers.forEach(cluster::lose);
    leftovers.clear();
  }
}
