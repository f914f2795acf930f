package dev.rondo.server.simulation;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A client that sends one command at a time, to varying nodes. It retries a refused command a few
 * times, but not one whose outcome is unknown.
 */
final class SimClient {
  /** The ids of a client's commands begin with its number. */
  static final long MAX_COMMANDS = 1_000_000;

  private static final int TRIES = 4;
  private static final int KEEPS_NODE = 8;

  /** Between the values of two commands, so that INCR does not make one out of the other. */
  private static final int INCREMENTS = 1000;

  /** Makes a value so long that the store keeps it apart from its row's head. */
  private static final String PADDING = ".".repeat(256);

  /**
   * A client's workload.
   *
   * @param kinds to choose from, each as likely as any other
   * @param keys to choose from
   * @param thinking the longest pause between an answer and the next command
   * @param level of reads and writes
   * @param dataCentre whose nodes it asks
   */
  record Workload(
      List<Kind> kinds, List<String> keys, Duration thinking, Level level, String dataCentre) {
    /** At majorities, where there is one data centre. */
    Workload(List<Kind> kinds, List<String> keys, Duration thinking) {
      this(kinds, keys, thinking, Level.Named.QUORUM, "");
    }
  }

  private final SimCluster cluster;
  private final int number;
  private final Workload workload;
  private final RandomGenerator random;
  private final long endNanos;

  /** The last value of each key that any of the clients saw, so that conditions often hold. */
  private final Map<Key, String> lastSeen;

  /** The keys that any of the clients counts in; their values are numbers. */
  private final Set<String> counters;

  private long commands;
  private SimMember at;

  private SimClient(
      SimCluster cluster,
      int number,
      Workload workload,
      Duration duration,
      Map<Key, String> lastSeen,
      Set<String> counters) {
    this.cluster = cluster;
    this.counters = counters;
    this.lastSeen = lastSeen;
    this.number = number;
    this.workload = workload;
    this.random = cluster.simulation.newRandom();
    this.endNanos = cluster.clientEndNanos(duration);
    this.at = anyNode();
  }

  /** The longest pause of a client that runs for long. It is longer in an ordinary build. */
  static Duration thinking(int fullMillis) {
    return Duration.ofMillis(Effort.of(4 * fullMillis, fullMillis));
  }

  /** So many names of keys. */
  static List<String> keys(String name, int count) {
    return IntStream.range(0, count).mapToObj(i -> name + i).toList();
  }

  /** Runs one client per workload for some time. */
  static void start(SimCluster cluster, List<Workload> workloads, Duration duration) {
    Map<Key, String> lastSeen = new HashMap<>();
    Set<String> counters =
        workloads.stream()
            .filter(workload -> workload.kinds().contains(Kind.INCR))
            .flatMap(workload -> workload.keys().stream())
            .collect(Collectors.toSet());
    for (Workload workload : workloads) {
      new SimClient(cluster, ++cluster.clients, workload, duration, lastSeen, counters).think();
    }
  }

  private SimMember anyNode() {
    List<SimMember> present =
        cluster.present().stream()
            .filter(member -> member.dataCentre().equals(workload.dataCentre()))
            .toList();
    return present.get(random.nextInt(present.size()));
  }

  private void think() {
    var unused =
        cluster.simulation.after(
            random.nextLong(workload.thinking().toNanos() + 1), "client " + number, this::next);
  }

  private void next() {
    if (cluster.simulation.nowNanos() >= endNanos) {
      return;
    }
    Kind kind = workload.kinds().get(random.nextInt(workload.kinds().size()));
    String key = workload.keys().get(random.nextInt(workload.keys().size()));
    ask(kind, new Key(0, SimCommand.bytes(key)), TRIES);
  }

  private void ask(Kind kind, Key key, int tries) {
    if (!at.machine.isRunning() || random.nextInt(KEEPS_NODE) == 0) {
      at = anyNode();
    }
    if (!at.machine.isRunning()) {
      think();
      return;
    }
    long id = number * MAX_COMMANDS + ++commands;
    boolean isLong = random.nextBoolean() && !counters.contains(SimCommand.text(key.bytes()));
    String value = id * INCREMENTS + (isLong ? PADDING : "");
    SimCommand command =
        new SimCommand(id, kind, key, value, workload.level(), lastSeen.getOrDefault(key, "none"));
    Operation operation =
        cluster.history.begin(command, at, ended -> ended(ended, kind, key, tries));
    at.run(command, operation);
  }

  private void ended(Operation operation, Kind kind, Key key, int tries) {
    if (operation.reply().equals("OK")) {
      lastSeen.put(key, operation.command.value());
    } else if ((kind == Kind.GET || kind == Kind.INCR) && operation.reply().matches("\\d+")) {
      lastSeen.put(key, operation.reply());
    }
    if (operation.outcome() == Answer.Outcome.REFUSED && tries > 1) {
      at = anyNode();
      var unused =
          cluster.simulation.after(
              TimeUnit.MILLISECONDS.toNanos(100),
              "client " + number + " tries again",
              () -> ask(kind, key, tries - 1));
    } else {
      think();
    }
  }
}
