package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The clients of a {@link RandomFaults} run: many sessions that are used now and then, and a few
 * busy keys for transactions. All replies must be those of one Redis server.
 */
final class Visitors {
  private static final int SESSIONS = 120;
  private static final int BURST = 25;
  private static final int BURST_NANOS = 4_000_000;
  private static final int MAX_RENEWALS = 300;
  private static final Duration SERVED_WITHIN = Duration.ofSeconds(10);

  /** No session expires during a run, unless a wrong clock is believed. */
  private static final List<String> ON_A_SESSION =
      List.of(
          "GET <0",
          "GET <0",
          "GET <0",
          "PEXPIRE <0 3600000",
          "SET <0 $ PX 3600000",
          "SET <0 $ PX 3600000",
          "INCRBY <0 1",
          "PERSIST <0",
          "DEL <0");

  /** Keys with one history. */
  private record Group(
      List<String> keys, List<String> reads, List<String> commands, Traffic traffic) {}

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final List<Group> sessions = new ArrayList<>();
  private final List<Group> all = new ArrayList<>();
  private final Traffic flushes;

  /** When a node first stored a tombstone of each key. */
  private final Map<Key, Long> deletedNanos = new HashMap<>();

  private boolean mayBeEvicted;
  private long checkedEpoch;
  private boolean wasFlushed;

  /** Creates the sessions. */
  Visitors(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.simulation.newRandom();
    this.flushes = new Traffic(cluster);
    this.checkedEpoch = cluster.member(0).node().state().epoch();
    for (int i = 0; i < SESSIONS; i++) {
      String key = "s" + random.nextInt(1000) + ":" + i;
      List<String> commands = ON_A_SESSION.stream().map(line -> line.replace("<0", key)).toList();
      Group session =
          new Group(List.of(key), List.of("GET " + key), commands, new Traffic(cluster));
      session.traffic.sendAny(List.of("SET " + key + " $ PX 3600000"));
      sessions.add(session);
    }
    all.addAll(sessions);
    cluster.history.observe((_, key, row) -> {
      if (row.isTombstone()) {
        deletedNanos.putIfAbsent(key, cluster.simulation.nowNanos());
      }
    });
    cluster.simulation.always("no replica is read before it is filled", this::areNewRingsFilled);
  }

  /**
   * Two empty replicas are a majority, but only in a few slots and for a moment, so clients seldom
   * notice. Without a flush, each replica must have a row or a tombstone of each session, until
   * that is old enough to be purged.
   */
  private boolean areNewRingsFilled() {
    for (SimMember member : cluster.members) {
      Ring ring = member.machine.isRunning() ? member.node().ring() : null;
      if (ring != null && ring.epoch() > checkedEpoch) {
        checkedEpoch = ring.epoch();
        return wasFlushed
            || sessions.stream()
                .allMatch(session -> isOnAllReplicas(session.keys.getFirst(), ring));
      }
    }
    return true;
  }

  /** Waits until all replicas have the sessions, which takes seconds across a narrow WAN. */
  void awaitSessions() {
    Ring ring = cluster.member(0).node().ring();
    cluster.simulation.runUntil(
        "the sessions are stored",
        Duration.ofSeconds(30),
        () ->
            sessions.stream().allMatch(session -> isOnAllReplicas(session.keys.getFirst(), ring)));
  }

  private boolean mayBePurged(Key key) {
    long nowNanos = cluster.simulation.nowNanos();
    return Duration.ofNanos(nowNanos - deletedNanos.getOrDefault(key, nowNanos)).toMillis()
        >= RepairSettings.DEFAULT.settleAgeMillis();
  }

  private boolean isOnAllReplicas(String name, Ring ring) {
    Key key = new Key(0, SimCommand.bytes(name));
    return mayBePurged(key)
        || cluster.running().stream()
            .filter(node -> ring.preferenceList(key.slot()).contains(node.id()))
            .allMatch(node -> node.node().state().isRecovering() || node.applied(key) != null);
  }

  /**
   * Lets clients run for some time. The busy keys are new ones, so that later writes hide no
   * mistake, and the histories stay short.
   */
  void start(Duration duration) {
    sessions.forEach(
        each -> each.traffic.start(1, each.commands, Duration.ofSeconds(20), duration));
    for (int i = 0; i < 2; i++) {
      CommandMix mix =
          CommandMix.ALL.get(random.nextInt(CommandMix.ALL.size())).named(random, all.size());
      Traffic traffic = new Traffic(cluster);
      traffic.start(2, mix.writes(), Duration.ofMillis(300), duration);
      traffic.start(1, mix.reads(), Duration.ofMillis(300), duration);
      all.add(new Group(mix.keys(), mix.reads(), mix.writes(), traffic));
    }
  }

  /** Sends requests in the next milliseconds, so that some are in flight when something happens. */
  void burst() {
    for (int i = 0; i < BURST; i++) {
      Group group = sessions.get(random.nextInt(sessions.size()));
      var _ =
          cluster.simulation.after(
              random.nextInt(BURST_NANOS), "a burst", () -> group.traffic.sendAny(group.commands));
    }
  }

  /** A flush outlasts a {@link #burst}, so some sessions are renewed until it is answered. */
  void flush() {
    allowMissingRows();
    List<Group> renewed = sessions.subList(0, BURST);
    // an earlier flush may have left nothing to renew
    renewed.forEach(each -> each.traffic.sendAny(List.of("SET " + each.keys.getFirst() + " $ NX")));
    cluster.simulation.runFor(Duration.ofMillis(20));
    burst();
    flushes.sendAny(List.of("FLUSHALL"));
    renewed.forEach(session -> renewDuringFlush(session, MAX_RENEWALS));
  }

  /**
   * A flush needs all nodes, so most fail during faults. The keys are read before the retry, which
   * would hide a lost write.
   */
  void retryFailedFlush() {
    List<Exchange> sent = flushes.exchanges();
    if (!sent.isEmpty() && flushes.hasEnded() && !sent.getLast().answer().isDone()) {
      checkAllAreServed();
      flush();
      cluster.simulation.runUntil("the flush is answered", SERVED_WITHIN, flushes::hasEnded);
    }
  }

  /** A renewal creates nothing, so it cannot hide a session that returns after the flush. */
  private void renewDuringFlush(Group session, int renewals) {
    if (renewals == 0 || flushes.hasEnded()) {
      session.traffic.sendAny(session.reads); // before the next flush hides it

      return;
    }
    Runnable next = () -> renewDuringFlush(session, renewals - 1);
    session.traffic.sendAny(
        List.of("SET " + session.keys.getFirst() + " $ XX"),
        () -> {
          var _ = cluster.simulation.after(1, "a renewal", next);
        });
  }

  /** From now on a session may have neither a row nor a tombstone. */
  void allowMissingRows() {
    wasFlushed = true;
  }

  /**
   * A restore merges the rows that nodes have in their own slots, unless any node has flushed them.
   * So a backup of a majority of the replicas, at any moment, must have a row of each session.
   */
  void checkBackup() {
    List<SimMember> nodes = cluster.running().stream().filter(SimMember::takesClients).toList();
    long flushTime = nodes.stream().mapToLong(SimMember::flushedUpTo).max().orElse(0);
    for (Group session : sessions) {
      Key key = CommitScene.key(session.keys.getFirst());
      List<SimMember> parts =
          nodes.stream()
              .filter(node ->
                  !node.node().state().isRecovering()
                      && node.node().state().replicas(key.slot()).contains(node.id()))
              .toList();
      if (!wasFlushed
          && !mayBePurged(key)
          && 2 * parts.size() > cluster.replicas * cluster.centres().size()) {
        assertThat(parts.stream().map(node -> node.applied(key)))
            .as("the rows of %s in a backup", key)
            .anyMatch(row -> row != null && !row.version().isFlushedBy(flushTime));
      }
    }
  }

  /** Whether a flush or an eviction may have removed keys. */
  boolean mayHaveLostKeys() {
    return wasFlushed || mayBeEvicted;
  }

  /** From now on a session may vanish while it has a TTL. */
  void allowEviction() {
    mayBeEvicted = true;
  }

  /** Every key can be read, and every session written, within a bound. */
  void checkAllAreServed() {
    serve(all, group -> group.reads);
    serve(sessions, group -> List.of("INCRBY " + group.keys.getFirst() + " 1"));
  }

  private void serve(List<Group> groups, Function<Group, List<String>> lines) {
    record Request(Traffic traffic, String line) {}
    List<Request> open = new ArrayList<>();
    groups.forEach(
        group -> lines.apply(group).forEach(line -> open.add(new Request(group.traffic, line))));
    long endNanos = cluster.simulation.nowNanos() + SERVED_WITHIN.toNanos();
    List<Exchange> failed = List.of();
    while (!open.isEmpty()) {
      assertThat(cluster.simulation.nowNanos())
          .as("not served in time: %s", failed)
          .isLessThan(endNanos);
      List<SimMember> nodes = cluster.serving();
      assertThat(nodes).as("the nodes that take clients").isNotEmpty();
      List<Exchange> sent =
          open.stream()
              .map(each -> each.traffic.begin(nodes.get(random.nextInt(nodes.size())), each.line))
              .toList();
      cluster.simulation.runUntil(
          "all are answered", SERVED_WITHIN, () -> sent.stream().allMatch(Exchange::hasEnded));
      List<Request> rest =
          IntStream.range(0, sent.size())
              .filter(i -> !sent.get(i).answer().isDone())
              .mapToObj(open::get)
              .toList();
      failed = sent.stream().filter(exchange -> !exchange.answer().isDone()).limit(3).toList();
      open.retainAll(rest);
      cluster.simulation.runFor(Duration.ofMillis(100));
    }
  }

  /**
   * All were answered, and as one server would. A flush that failed may delete each key at its own
   * moment.
   */
  void checkHistories() {
    // on a shared connection, a burst needs a WAN round trip for each command on several slots
    cluster.simulation.runUntil(
        "all are answered",
        SERVED_WITHIN,
        () -> all.stream().allMatch(group -> group.traffic.hasEnded()));
    for (Group group : all) {
      for (Exchange flush : flushes.exchanges()) {
        if (flush.answer().isDone()) {
          group.traffic.add(flush.asPart("DEL " + String.join(" ", group.keys)));
        } else if (flush.answer().outcome() != Answer.Outcome.REFUSED) {
          group.keys.forEach(key -> group.traffic.add(flush.asPart("DEL " + key)));
        }
      }
      for (Exchange exchange : group.traffic.exchanges()) {
        if (mayBeEvicted && exchange.line().endsWith(" 3600000")) {
          group.traffic.add(exchange.allowing("EVICT " + group.keys.getFirst()));
        }
      }
      group.traffic.checkIsAsOnOneServerThatFails();
    }
  }
}
