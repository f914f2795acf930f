package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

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

  /**
   * Forms the cluster of a single node and empty ones, which start in any order. In every other
   * run, a node goes down soon after the first of the keys is served, and all others restart.
   */
  void growFromOneNode() {
    SimMember single = cluster.member(random.nextInt(cluster.members.size()));
    single.runAlone(newKeys(single), _ -> {});
    for (SimMember node : cluster.members) {
      later(random.nextInt(random.nextBoolean() ? 300 : 12_000), () -> cluster.startIfDown(node));
    }
    RandomGenerator faults = cluster.simulation.randomFor("faults during growth");
    long endNanos = cluster.simulation.nowNanos() + Duration.ofSeconds(13).toNanos();
    Visits visits = new Visits(single);
    visits.next();
    if (faults.nextBoolean()) {
      cluster.simulation.runUntil("it starts", Duration.ofMinutes(1), single.machine::isRunning);
      single.slowDisk(20 + faults.nextInt(100)); // otherwise its handover takes a millisecond
      cluster.simulation.runUntil(
          "a key is served, or all have started",
          Duration.ofMinutes(1),
          Duration.ofMillis(1),
          () -> visits.wasServed() || cluster.simulation.nowNanos() >= endNanos);
      cluster.simulation.runFor(Duration.ofMillis(faults.nextInt(200)));
      SimMember down =
          faults.nextBoolean() ? single : cluster.member(faults.nextInt(cluster.members.size()));
      Fault.RESTART_OTHERS.inject(cluster, List.of(down), faults, _ -> {});
      cluster.simulation.runFor(Fault.OUTAGE);
    }
    cluster.simulation.runFor(
        Duration.ofNanos(Math.max(0, endNanos - cluster.simulation.nowNanos())));
    cluster.heal();
    check();
  }

  /** Starts a node that was flushed in another cluster, and then tried out alone. */
  void startTriedOut(SimMember node, boolean hasKeys) {
    node.runAlone(hasKeys ? newKeys(node) : Map.of(), Outsiders::tryOut, true);
    node.start();
    new Visits(node).next();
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

  /**
   * The clients of a single node use one key after the other, as soon as it has a ring. While it is
   * down, they fail over to the other nodes of the cluster in which it has served them.
   */
  private final class Visits {
    private final SimMember single;
    private final List<Exchange> sentInCluster = new ArrayList<>();
    private @Nullable NodeId entered;
    private int number;

    Visits(SimMember single) {
      this.single = single;
    }

    boolean wasServed() {
      return sentInCluster.stream().anyMatch(sent -> sent.hasEnded() && sent.answer().isDone());
    }

    void next() {
      String key = "of" + single + ":" + number;
      Traffic traffic = brought.get(key);
      if (traffic == null) {
        return;
      }
      SimMember at = single.machine.isRunning() ? single : substitute();
      NodeId present = at == null ? null : clusterOf(at);
      if (at != null && present != null) {
        if (!present.equals(entered)) {
          entered = present;
          sentInCluster.clear();
        }
        sentInCluster.add(
            traffic.begin(at, USES.get(random.nextInt(USES.size())).replace("#", key)));
        number++;
      }
      later(1 + random.nextInt(20), this::next);
    }

    private @Nullable SimMember substitute() {
      List<SimMember> nodes =
          cluster.serving().stream()
              .filter(
                  node -> node.node().state().isReady() && Objects.equals(clusterOf(node), entered))
              .toList();
      return nodes.isEmpty() || !wasServed() ? null : nodes.get(random.nextInt(nodes.size()));
    }
  }

  private static @Nullable NodeId clusterOf(SimMember node) {
    Ring ring = node.node().ring();
    return ring == null ? null : ring.identity().founder();
  }

  private void later(int millis, Runnable what) {
    var _ = cluster.simulation.after(Duration.ofMillis(millis).toNanos(), "an outsider", what);
  }

  /** In a healed cluster: it has all keys of the single nodes, and nothing else from outside. */
  void check() {
    Map<String, Traffic> histories = new LinkedHashMap<>(brought);
    brought.clear();
    histories.forEach((key, traffic) -> {
      cluster.simulation.runUntil("all are answered", Duration.ofSeconds(10), traffic::hasEnded);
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
