package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.config.KeyspaceEvents;
import dev.rondo.server.keyspace.events.KeyspaceNotifications;
import dev.rondo.server.keyspace.events.MemberExpiries;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Lets all nodes publish {@code expired}, writes keys with short TTLs, and checks that the expiry
 * of each acknowledged key is published, also after a renewal. The exceptions are those of {@code
 * docs/reference/COMPATIBILITY.md}: a second node fails before the event is due, or the key is
 * flushed or evicted.
 */
final class ExpiryEvents {
  private static final int TICK_MILLIS = 250;
  private static final int BURST = 200;
  private static final int TRICKLE_MILLIS = 25;
  private static final Duration BURST_LENGTH = Duration.ofMillis(8);
  private static final List<Integer> MAX_TTL_MILLIS = List.of(300, 300, 2000, 8000);

  /** For this long around an expiry, and after its postponement, only one node may fail. */
  private static final long FAILOVER_NANOS = Duration.ofSeconds(4).toNanos();

  /** How much earlier than planned a node may see a key expire. */
  private static final long CLOCK_ERROR_NANOS = Duration.ofMillis(500).toNanos();

  /** A longer lag between regions is not that of a healthy link. */
  private static final long HEALTHY_LAG_MILLIS = 2000;

  /** A key of which a write was acknowledged. It expires between two moments. */
  private static final class Session {
    final List<Exchange> writes = new ArrayList<>();
    final List<String> events = new ArrayList<>();
    final Set<SimMember> failed = new HashSet<>();
    long earliestNanos;
    long latestNanos;
    long dueNanos;
    long publishedNanos;
    boolean isExempt;

    /** Without an agreed time, a TTL may count from a clock that is ahead. */
    boolean mayLiveLonger;

    @Override
    public String toString() {
      return "%n%s; failed nodes: %s; events: %s".formatted(writes, failed, events);
    }
  }

  /** Also those that others have written. */
  final Set<String> publishedKeys = new HashSet<>();

  private final SimCluster cluster;
  private final Simulation simulation;
  private final SimClient client;
  private final Map<String, Session> sessions = new LinkedHashMap<>();
  private final Map<SimMember, Long> lastFailedNanos = new HashMap<>();
  private BooleanSupplier mayLoseKeys = () -> false;
  private boolean isEnding;

  /** To be created before the nodes start. */
  ExpiryEvents(SimCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.client = new SimClient(cluster, simulation.randomFor("expiries"), cluster::isHome);
    cluster.afterStart = this::publishOn;
  }

  private void publishOn(SimMember member, Replica replica) {
    if (!sessions.isEmpty()) { // a restart may be too quick for watch()
      lastFailedNanos.put(member, simulation.nowNanos());
    }
    MemberExpiries expiries =
        new MemberExpiries(
            member.node(),
            replica,
            () -> cluster.level.isLocal(),
            () -> Instant.ofEpochMilli(replica.nowMillis()));
    KeyspaceNotifications notifications =
        new KeyspaceNotifications(
            member.frontEnd().subscriptions, event -> published(member, event.key()), expiries);
    notifications.choose(
        new KeyspaceEvents(
            Set.of(KeyspaceEvents.EventClass.KEYEVENT, KeyspaceEvents.EventClass.EXPIRED)));
    replica.events(notifications);
    member.disk.expiredKeys.listener(notifications::expired);
    tick(member, () -> expiries.tick(notifications));
  }

  private void tick(SimMember member, Runnable task) {
    var _ =
        member
            .machine
            .scheduler()
            .schedule(
                TICK_MILLIS,
                () -> {
                  task.run();
                  tick(member, task);
                });
  }

  private void published(SimMember member, Key key) {
    publishedKeys.add(SimCommand.text(key.bytes()));
    Session session = sessions.get(SimCommand.text(key.bytes()));
    if (session != null) {
      session.events.add("%s at %.1f ms".formatted(member, simulation.nowNanos() / 1e6));
      session.publishedNanos = simulation.nowNanos();
    }
  }

  /**
   * Begins to watch the nodes, and to write keys at a steady rate.
   *
   * @param mayLoseKeys whether a flush or an eviction has begun
   */
  void start(BooleanSupplier mayLoseKeys) {
    this.mayLoseKeys = mayLoseKeys;
    watch();
    trickle();
  }

  /** Writes many keys within milliseconds, so that a fault interrupts their replication. */
  void burst() {
    for (int i = 0; i < BURST && !mayLoseKeys.getAsBoolean(); i++) {
      client.after(Duration.ofNanos(client.random().nextLong(BURST_LENGTH.toNanos())), this::write);
    }
    simulation.runFor(BURST_LENGTH.dividedBy(2));
  }

  private void trickle() {
    if (!isEnding && !mayLoseKeys.getAsBoolean()) {
      write();
      client.after(Duration.ofMillis(TRICKLE_MILLIS), this::trickle);
    }
  }

  private void write() {
    String key = "expiring:" + sessions.size();
    Session session = new Session();
    sessions.put(key, session);
    int ttl = 100 + client.random().nextInt(client.any(MAX_TTL_MILLIS));
    Runnable renew = () -> send(session, "PEXPIRE " + key + " ", ttl + 1500, "1", () -> {});
    send(
        session,
        "SET " + key + " v PX ",
        ttl,
        "OK",
        client.random().nextBoolean() ? renew : () -> {});
  }

  private void send(Session session, String command, int ttl, String success, Runnable next) {
    SimMember at = client.anyNode();
    if (!at.takesClients()) {
      return;
    }
    session.mayLiveLonger |= !cluster.running().stream().allMatch(SimMember::isTimeAgreed);
    long ttlNanos = Duration.ofMillis(ttl).toNanos();
    session.writes.add(
        SimClient.send(
            cluster,
            at,
            cluster.level,
            command + ttl,
            write -> {
              boolean isAcknowledged = write.isDone() && write.reply().equals(success);
              if (isAcknowledged) {
                session.earliestNanos = write.beganNanos + ttlNanos - CLOCK_ERROR_NANOS;
              }
              if (isAcknowledged || session.latestNanos != 0) {
                session.latestNanos = write.endedNanos() + ttlNanos;
                session.dueNanos = session.latestNanos + FAILOVER_NANOS;
              }
              if (isAcknowledged) {
                next.run();
              }
            }));
  }

  /** Notes for each key which nodes fail while its event is open. */
  private void watch() {
    long now = simulation.nowNanos();
    List<SimMember> running = cluster.running();
    for (SimMember member : cluster.present()) {
      long suspecting =
          running.stream().filter(other -> !other.node().state().isLive(member.id())).count();
      if (!running.contains(member) || 2 * suspecting > running.size()) {
        lastFailedNanos.put(member, now);
      }
    }
    for (SimMember lost : cluster.left) { // it has failed until a plan has replaced it
      if (running.stream()
          .map(member -> member.node().ring())
          .anyMatch(ring -> ring != null && ring.contains(lost.id()))) {
        lastFailedNanos.put(lost, now);
      }
    }
    boolean isPostponed = running.stream().map(SimMember::node).anyMatch(ExpiryEvents::lags);
    for (Session session : sessions.values()) {
      if (now < session.dueNanos) {
        session.isExempt |= mayLoseKeys.getAsBoolean();
        session.dueNanos = Math.max(session.dueNanos, isPostponed ? now + FAILOVER_NANOS : 0);
        lastFailedNanos.forEach((member, nanos) -> {
          if (nanos > session.earliestNanos - FAILOVER_NANOS) {
            session.failed.add(member);
          }
        });
      }
    }
    client.after(Duration.ofMillis(100), this::watch);
  }

  private static boolean lags(Node node) {
    return node.regionProgress().minorityMillis() > 0
        || node.regionProgress().lags().stream().anyMatch(lag -> lag.exceeds(HEALTHY_LAG_MILLIS));
  }

  private boolean isLive(String name) {
    Key key = CommitScene.key(name);
    for (SimMember member : cluster.running()) {
      Entry row = member.applied(key);
      if (row != null && row.isLive(member.timeMillis())) {
        return true;
      }
    }
    return false;
  }

  /** After the faults have ended. */
  void check() {
    isEnding = true;
    simulation.runUntil(
        "all events are due",
        cluster.planLimit(),
        () -> sessions.values().stream().allMatch(each -> each.dueNanos < simulation.nowNanos()));
    sessions.forEach((key, each) -> each.isExempt |= each.mayLiveLonger && isLive(key));
    List<Session> owed =
        sessions.values().stream()
            .filter(each -> each.dueNanos != 0 && !each.isExempt && each.failed.size() < 2)
            .toList();
    // an event of the TTL before a renewal does not count
    assertThat(owed.stream().filter(each -> each.publishedNanos < each.earliestNanos).limit(5))
        .as("acknowledged keys without the event of their expiry")
        .isEmpty();
  }
}
