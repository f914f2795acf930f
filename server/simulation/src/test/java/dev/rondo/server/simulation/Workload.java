package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.server.simulation.SimCommand.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The single-key commands of one client, for the {@link History}. A refused command is retried a
 * few times, but not one whose outcome is unknown.
 *
 * @param kinds to choose from, each as likely as any other
 * @param thinking the longest pause between an answer and the next command
 * @param dataCentre whose nodes it asks
 */
record Workload(
    List<Kind> kinds, List<String> keys, Duration thinking, Level level, String dataCentre) {
  /** The ids of a client's commands begin with its number. */
  static final long MAX_COMMANDS = 1_000_000;

  private static final int TRIES = 4;
  private static final int KEEPS_NODE = 8;

  /** Makes a value so long that the store keeps it apart from its row's head. */
  private static final String PADDING = ".".repeat(256);

  /** At majorities, where there is one data centre. */
  Workload(List<Kind> kinds, List<String> keys, Duration thinking) {
    this(kinds, keys, thinking, Level.Named.QUORUM, "");
  }

  /** Runs one client per workload for some time. */
  static void start(SimCluster cluster, List<Workload> workloads, Duration duration) {
    Map<String, String> lastSeen = new HashMap<>();
    Set<String> counters =
        workloads.stream()
            .filter(workload -> workload.kinds.contains(Kind.INCR))
            .flatMap(workload -> workload.keys.stream())
            .collect(Collectors.toSet());
    for (Workload each : workloads) {
      SimClient client = new SimClient(cluster, node -> node.dataCentre().equals(each.dataCentre));
      Commands commands = new Commands(client, each.level, lastSeen, counters);
      client.repeat(
          each.thinking,
          duration,
          next -> commands.send(client.any(each.kinds), client.any(each.keys), TRIES, next));
    }
  }

  private static final class Commands {
    private final SimClient client;
    private final Level level;

    /** The last value of each key that any of the clients saw, so that conditions often hold. */
    private final Map<String, String> lastSeen;

    /** The keys that any of the clients counts in; their values are numbers. */
    private final Set<String> counters;

    private long id;
    private SimMember at;

    Commands(SimClient client, Level level, Map<String, String> lastSeen, Set<String> counters) {
      this.client = client;
      this.level = level;
      this.lastSeen = lastSeen;
      this.counters = counters;
      this.id = ++client.cluster().clients * MAX_COMMANDS;
      this.at = client.anyNode();
    }

    void send(Kind kind, String key, int tries, Runnable next) {
      if (!at.machine.isRunning() || client.random().nextInt(KEEPS_NODE) == 0) {
        at = client.anyNode();
      }
      if (!at.machine.isRunning()) {
        next.run();
        return;
      }
      boolean isLong = client.random().nextBoolean() && !counters.contains(key);
      String value = ++id * SimClient.INCREMENTS + (isLong ? PADDING : "");
      String compared = lastSeen.getOrDefault(key, "none");
      SimClient.send(
          client.cluster(),
          at,
          new SimCommand(id, kind, CommitScene.key(key), value, level, compared),
          ended -> {
            if (ended.reply().equals("OK")) {
              lastSeen.put(key, value);
            } else if ((kind == Kind.GET || kind == Kind.INCR) && ended.reply().matches("\\d+")) {
              lastSeen.put(key, ended.reply());
            }
            if (ended.isRefused() && tries > 1) {
              at = client.anyNode();
              client.after(Duration.ofMillis(100), () -> send(kind, key, tries - 1, next));
            } else {
              next.run();
            }
          });
    }
  }
}
