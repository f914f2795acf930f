package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Users who log in, renew their sessions, move between regions and log out, at LOCAL_QUORUM. A
 * region that has renewed a session in time must have all of it. No region may show a session again
 * after it has deleted it, or after it claims to have the writes of the region that did.
 */
final class RoamingUsers {
  static final Duration TTL = Duration.ofSeconds(6);

  /** For the differences between the nodes' clocks. */
  private static final long SLACK_NANOS = 500_000_000;

  private static final String WHOLE = "ada";
  private static final int LASTING_SESSIONS = 16;
  private static final long NEVER = Long.MAX_VALUE;

  private final SimCluster cluster;
  private final ReportedLags lags;
  private final Simulation simulation;
  private final RandomGenerator random;
  private final List<String> regions;
  private final List<Session> sessions = new ArrayList<>();
  private final Map<String, Long> restartedNanos = new HashMap<>();
  private boolean isStopped;

  /**
   * A hash, with or without the rule for final deletions, or a string that is saved with SET XX.
   */
  private final class Session {
    final boolean isHash = random.nextBoolean();
    final String key =
        (sessions.size() % 4 == 3 ? SimMember.FINAL_DELETION : "roaming:") + sessions.size();

    /** Until when each region has promised to keep it. */
    final Map<String, Long> keptUntilNanos = new HashMap<>();

    /** Some must outlast a whole partition. */
    final boolean logsOut = sessions.size() >= LASTING_SESSIONS;

    /** Some copies must outlast the loss of their region. */
    final Duration ttl = logsOut && random.nextBoolean() ? Duration.ofHours(1) : TTL;

    String region = anyRegion();
    boolean mayBeDeleted;
    long deletedNanos = NEVER;

    String read() {
      return isHash ? "HGET " + key + " user" : "GET " + key;
    }

    List<String> save(boolean isNew) {
      String field = isNew ? " user " + WHOLE + " a 1 b 2 seen 0" : " seen " + random.nextInt(100);
      return isHash
          ? List.of(
              "MULTI",
              "HSET " + key + field,
              "PEXPIRE " + key + " " + ttl.toMillis(),
              read(),
              "EXEC")
          : List.of("SET " + key + " " + WHOLE + " PX " + ttl.toMillis() + (isNew ? "" : " XX"));
    }
  }

  RoamingUsers(SimCluster cluster, ReportedLags lags, List<String> regions, int users) {
    this.cluster = cluster;
    this.lags = lags;
    this.simulation = cluster.simulation;
    this.random = simulation.newRandom();
    this.regions = regions;
    for (int i = 0; i < users; i++) {
      later(this::logIn);
    }
  }

  /** All nodes of a region start again, and can reach the other regions. */
  void restarts(String region) {
    restartedNanos.put(region, simulation.nowNanos());
  }

  private String anyRegion() {
    return regions.get(random.nextInt(regions.size()));
  }

  private void later(Runnable step) {
    var _ =
        simulation.after(
            1 + random.nextLong(TTL.toNanos() / 4),
            "a user",
            () -> {
              if (!isStopped) {
                step.run();
              }
            });
  }

  private void logIn() {
    Session session = new Session();
    sessions.add(session);
    save(
        session,
        session.region,
        true,
        () -> later(session.keptUntilNanos.isEmpty() ? this::logIn : () -> visit(session)));
  }

  private void visit(Session session) {
    String region = random.nextInt(8) == 0 ? anyRegion() : session.region;
    read(sessions.get(random.nextInt(sessions.size())), anyRegion(), _ -> {});
    read(
        session,
        region,
        found -> {
          if (!found) {
            boolean isOver =
                Collections.max(session.keptUntilNanos.values()) < simulation.nowNanos();
            session.region = anyRegion();
            later(isOver ? this::logIn : () -> visit(session));
          } else if (session.logsOut && random.nextInt(16) == 0) {
            logOut(session, region);
          } else {
            session.region = region;
            save(session, region, false, () -> later(() -> visit(session)));
          }
        });
  }

  private void save(Session session, String region, boolean isNew, Runnable next) {
    long beganNanos = simulation.nowNanos();
    send(
        nodeOf(region),
        session.save(isNew),
        answer -> {
          if (answer.text().equals("OK") || answer.text().endsWith(WHOLE)) {
            session.keptUntilNanos.put(region, beganNanos + session.ttl.toNanos() - SLACK_NANOS);
          }
          next.run();
        });
  }

  /** Another tab of the browser saves the session at the same time. */
  private void logOut(Session session, String region) {
    session.mayBeDeleted = true;
    session.region = region;
    save(session, anyRegion(), false, () -> {});
    send(
        nodeOf(region),
        List.of("DEL " + session.key),
        answer -> {
          session.deletedNanos = answer.text().equals("1") ? simulation.nowNanos() : NEVER;
          later(this::logIn);
        });
  }

  private void read(Session session, String region, Consumer<Boolean> found) {
    SimMember at = nodeOf(region);
    long keptUntilNanos = session.keptUntilNanos.getOrDefault(region, 0L);
    boolean mustBeGone =
        at.takesClients() && session.deletedNanos <= hasWritesUpTo(at, session.region);
    send(
        at,
        List.of(session.read()),
        answer -> {
          if (answer.isDone() && mustBeGone) {
            assertThat(answer.text())
                .as("%s at %s after its logout in %s", session.key, at, session.region)
                .isEqualTo(Answer.NIL);
          } else if (answer.isDone()
              && !session.mayBeDeleted
              && simulation.nowNanos() < keptUntilNanos) {
            assertThat(answer.text()).as("the active %s at %s", session.key, at).isEqualTo(WHOLE);
          }
          found.accept(answer.text().equals(WHOLE));
        });
  }

  private long hasWritesUpTo(SimMember at, String writer) {
    return at.dataCentre().equals(writer)
        ? simulation.nowNanos()
        : Math.max(
            lags.upToNanos(at.dataCentre(), writer),
            restartedNanos.getOrDefault(at.dataCentre(), 0L));
  }

  private SimMember nodeOf(String region) {
    List<SimMember> nodes = cluster.in(region);
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void send(SimMember at, List<String> lines, Consumer<Answer> next) {
    if (at.takesClients()) {
      SimClient.send(
          cluster,
          at,
          Level.Named.LOCAL_QUORUM,
          String.join(Model.THEN, lines),
          ended -> next.accept(ended.answer()));
    } else {
      next.accept(Answer.BROKEN_OFF);
    }
  }

  /** Checks all sessions in a region. */
  void readAll(String region) {
    sessions.forEach(session -> read(session, region, _ -> {}));
  }

  void stop() {
    isStopped = true;
    assertThat(sessions)
        .anyMatch(session -> session.deletedNanos != NEVER)
        .anyMatch(session -> session.keptUntilNanos.size() > 1);
  }
}
