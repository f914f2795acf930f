package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Commands on small families of keys that have one leaseholder, so that most are atomic records.
 * Each family must behave as on one server. Families are short-lived, because a busy key would soon
 * overwrite the trace of a torn transaction.
 */
final class KeyFamilies {
  /** What is in flight when a fault begins. {@code @x}, {@code @y} and {@code @z} are the keys. */
  private static final List<String> WRITES =
      List.of(
          "MULTI; INCRBY @x 1; INCRBY @y 1; EXEC",
          "MULTI; INCRBY @y 1; HSET @z % $; EXEC",
          "MULTI; GET @x; INCRBY @y 1; EXEC",
          "MULTI; GET @y; INCRBY @x 1; EXEC",
          "MSET @x $ @y $",
          "DEL @x @y",
          "INCRBY @x 1",
          "INCRBY @y 1",
          "HSET @z % $");

  /**
   * What follows during the fault. Most commands use one key, and leave the others to a later read.
   */
  private static final List<String> PROBES =
      List.of(
          "GET @x",
          "GET @y",
          "GET @x",
          "GET @y",
          "INCRBY @x 1",
          "HGETALL @z",
          "MGET @x @y",
          "MULTI; INCRBY @x 1; INCRBY @y 1; EXEC");

  /** Makes a hash so large that its changes are sent as deltas. */
  private static final int FILLER_BYTES = 600;

  private record Family(List<String> keys, Traffic traffic) {
    List<String> filledIn(List<String> patterns) {
      return patterns.stream()
          .map(line ->
              line.replace("@x", keys.get(0)).replace("@y", keys.get(1)).replace("@z", keys.get(2)))
          .toList();
    }
  }

  private final SimCluster cluster;
  private final SimClient client;
  private final RandomGenerator random;
  private final List<Family> families = new ArrayList<>();

  /** The keys of transactions that a node has kept without proof, after another one lost data. */
  private final Set<String> unproven = new HashSet<>();

  private int names;

  KeyFamilies(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.simulation.randomFor("families");
    this.client = new SimClient(cluster, random, cluster::isHome);
    cluster.whenUnproven = key -> unproven.add(SimCommand.text(key.bytes()));
  }

  /** The keys that GUARANTEES.md exempts from atomicity. */
  Set<String> unproven() {
    return unproven;
  }

  /** Begins some families, half of them with rows. Returns when these may have been written. */
  void begin(int count) {
    List<Family> fresh = Stream.generate(this::newFamily).limit(count).toList();
    families.addAll(fresh);
    for (Family family : fresh) {
      if (random.nextBoolean()) {
        family
            .filledIn(List.of("SET @x 0", "SET @y 0", "HSET @z filler " + "f".repeat(FILLER_BYTES)))
            .forEach(line -> family.traffic.sendAny(List.of(line)));
      }
    }
  }

  /**
   * Writes the latest families within some time, and uses them now and then in the next seconds.
   */
  void burst(int count, Duration within) {
    for (Family family : families.subList(Math.max(0, families.size() - count), families.size())) {
      for (int i = 1 + random.nextInt(4); i > 0; i--) {
        client.after(
            Duration.ofNanos(random.nextLong(within.toNanos())),
            () -> family.traffic.sendAny(family.filledIn(WRITES)));
      }
      for (int i = random.nextInt(4); i > 0; i--) {
        client.after(
            Duration.ofMillis(random.nextInt(3000)),
            () -> family.traffic.sendAny(family.filledIn(PROBES)));
      }
    }
  }

  /** Half of the families have one slot. The slots of the others may part. */
  private Family newFamily() {
    String first = "{family" + ++names + "}";
    List<SimMember> running = cluster.serving();
    String second = first;
    if (random.nextBoolean() && !running.isEmpty()) {
      ClusterState state = running.getFirst().node().state().scopeOf(cluster.level);
      List<NodeId> replicas = state.replicas(CommitScene.key(first).slot());
      second =
          Stream.generate(() -> "{family" + ++names + "}")
              .limit(200)
              .filter(tag -> state.replicas(CommitScene.key(tag).slot()).equals(replicas))
              .findFirst()
              .orElse(first);
    }
    return new Family(List.of(first + "x", second + "y", first + "z"), new Traffic(cluster));
  }

  /** To be called when the faults have ended. All keys must be available again. */
  void check() {
    cluster.simulation.runFor(Duration.ofSeconds(3));
    cluster.simulation.runUntil(
        "the answers",
        Duration.ofSeconds(30),
        () -> families.stream().allMatch(each -> each.traffic.hasEnded()));
    for (String read : List.of("GET @y", "GET @x", "HGETALL @z")) {
      List<Exchange> reads =
          families.stream()
              .map(each -> each.traffic.begin(any(), each.filledIn(List.of(read)).getFirst()))
              .toList();
      cluster.simulation.runUntil(
          "the last reads",
          Duration.ofSeconds(10),
          () -> reads.stream().allMatch(Exchange::hasEnded));
      assertThat(reads).allMatch(Exchange::isDone);
    }
    for (Family family : families) {
      if (Collections.disjoint(family.keys, unproven)) {
        family.traffic.checkIsAsOnOneServerThatFails();
      }
    }
  }

  private SimMember any() {
    return client.any(cluster.serving().stream().filter(SimMember::takesClients).toList());
  }
}
