package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Clients of all regions write the same new keys within a few round trips, at LOCAL_QUORUM. If all
 * writes of a key were acknowledged, the regions must agree on it without anti-entropy.
 */
final class SharedKeys {
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;
  private static final List<String> OF_ANY_TYPE =
      List.of("DEL @", "DEL @", "EXPIRE @ 900000#", "PEXPIRE @ #00", "PERSIST @");

  private record Type(String read, List<String> writes) {}

  private static final List<Type> TYPES =
      List.of(
          new Type(
              "GET @",
              List.of("SET @ #", "SET @ # XX", "SET @ # EX 900000#", "INCR @", "APPEND @ #")),
          new Type("HGETALL @", List.of("HSET @ a #", "HSET @ b #", "HINCRBY @ a 1", "HDEL @ a b")),
          new Type("LRANGE @ 0 -1", List.of("RPUSH @ #", "LPUSH @ #", "LPOP @")));

  private record Shared(String key, Type type, List<Exchange> writes) {}

  private final SimCluster cluster;
  private final SimClient client;
  private final List<Shared> keys = new ArrayList<>();
  private boolean isStopped;

  /** Begins to write, if the cluster has several regions. */
  SharedKeys(SimCluster cluster) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster.simulation.randomFor("shared keys"), _ -> true);
    if (cluster.centres().size() > 1) {
      writeNextKey();
    }
  }

  private void writeNextKey() {
    String prefix = client.random().nextBoolean() ? SimMember.FINAL_DELETION : "";
    Shared shared =
        new Shared(prefix + "shared" + keys.size(), client.any(TYPES), new ArrayList<>());
    keys.add(shared);
    for (int i = 1; i <= 7; i++) {
      List<String> choices = client.random().nextInt(3) == 0 ? OF_ANY_TYPE : shared.type().writes();
      String line =
          client.any(choices).replace("@", shared.key()).replace("#", Integer.toString(i));
      client.after(Duration.ofMillis(client.random().nextInt(150)), () -> send(shared, line));
    }
    client.after(
        Duration.ofMillis(300),
        () -> {
          if (!isStopped) {
            writeNextKey();
          }
        });
  }

  private void send(Shared shared, String line) {
    SimMember at = client.anyNode();
    if (at.takesClients()) {
      shared.writes().add(SimClient.send(cluster, at, LOCAL, line, _ -> {}));
    }
  }

  /** Ends the writes, and compares the regions. The cluster must be healthy. */
  void checkRegionsAgree() {
    isStopped = true;
    if (keys.isEmpty()) {
      return;
    }
    cluster.simulation.runFor(Duration.ofSeconds(2));
    cluster.simulation.runUntil(
        "the regions have caught up",
        Duration.ofSeconds(60),
        Duration.ofMillis(100),
        () -> cluster.present().stream().allMatch(SharedKeys::hasCaughtUp));
    cluster.simulation.runFor(Duration.ofSeconds(3)); // for the merges that an expiry has contested
    for (Shared shared : keys) {
      if (shared.writes().stream().allMatch(write -> write.answer().isDone())) {
        Map<String, String> seen = new TreeMap<>();
        for (String region : cluster.centres()) {
          SimMember at = client.any(cluster.presentIn(region));
          seen.put(
              region,
              read(at, shared.type().read(), shared)
                  + " until "
                  + read(at, "PEXPIRETIME @", shared));
        }
        assertThat(seen.values().stream().distinct())
            .as("%s after %s", seen, shared.writes())
            .hasSize(1);
      }
    }
  }

  private String read(SimMember at, String command, Shared shared) {
    return cluster.ask(at, LOCAL, List.of(command.replace("@", shared.key()))).text();
  }

  /** Whether a node has recovered, and has what the other regions wrote until a moment ago. */
  static boolean hasCaughtUp(SimMember member) {
    return !member.node().state().isRecovering() && lagsLessThan(member, 1500);
  }

  static boolean lagsLessThan(SimMember member, long millis) {
    return member.node().regionProgress().lags().stream().noneMatch(lag -> lag.exceeds(millis));
  }
}
