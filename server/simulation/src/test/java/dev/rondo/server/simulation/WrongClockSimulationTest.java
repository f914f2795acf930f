package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.ClockMessages;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Clocks are a day wrong for a while. That costs neither data nor failover, then or later. */
final class WrongClockSimulationTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final int SETTLE_AGE_MILLIS = 4000;

  /** Three nodes, and a session of an hour in a slot of each. */
  private static final class Scene {
    final Simulation simulation;
    final SimCluster cluster;
    final SimMember a;
    final SimMember b;
    final SimMember c;
    final List<String> keys;

    Scene(Simulation simulation) {
      RepairSettings repair =
          new RepairSettings(() -> 100L << 20, 3_600_000, 3_600_000, 200, SETTLE_AGE_MILLIS, 2000);
      this.simulation = simulation;
      this.cluster =
          SimCluster.of(simulation, 3)
              .seeds(3)
              .slowPercent(10)
              .repair(repair)
              .fixedShares()
              .formed();
      this.a = cluster.member(0);
      this.b = cluster.member(1);
      this.c = cluster.member(2);
      pass(1000);
      this.keys = cluster.members.stream().map(member -> cluster.keyOf(member, "k")).toList();
      keys.forEach(key -> expect(a, "SET " + key + " ada EX 3600", "OK"));
      pass(200);
    }

    void pass(long millis) {
      simulation.runFor(Duration.ofMillis(millis));
    }

    void expect(SimMember at, String command, String reply) {
      assertThat(cluster.ask(at, command).text()).as("%s: %s", at, command).isEqualTo(reply);
    }

    void jumpAll(Duration by) {
      cluster.members.forEach(member -> member.machine.jumpWallClock(by));
      pass(2000);
    }

    void awaitService() {
      cluster.awaitService(Duration.ofSeconds(30));
      pass(1000);
    }

    void checkFailover() {
      a.vanish();
      pass(2000);
      keys.forEach(key -> expect(b, "SET " + key + " bob", "OK"));
    }

    long leadMillis(SimMember member) {
      return member.hybridMillis() - member.timeMillis();
    }
  }

  private static void play(Consumer<Scene> events) {
    Seeds.run(Seeds.count(2, 20), simulation -> events.accept(new Scene(simulation)));
  }

  /**
   * With the lost node and its successor there are four voters, so two right clocks are no
   * majority.
   */
  @Test
  void nodeThatWasAClusterOfItsOwnDoesNotPassOnItsTime() {
    play(s -> {
      SimMember empty = s.cluster.wipe(s.c);
      empty.machine.jumpWallClock(DAY);
      s.cluster.network.isolate(List.of(empty.machine));
      empty.start();
      s.pass(13_000);

      s.cluster.network.heal();
      s.pass(5000);

      assertThat(empty.timeMillis() - s.a.timeMillis()).isBetween(-500L, 500L);
      s.keys.forEach(key -> s.expect(s.a, "GET " + key, "ada"));
    });
  }

  private static Duration error(Scene scene) {
    return scene.simulation.schedule().variant("error", List.of(DAY.negated(), DAY));
  }

  @Test
  void nodeThatStartsAloneSpreadsNoWrongTime() {
    play(scene -> {
      scene.c.crash();
      scene.c.machine.jumpWallClock(error(scene));
      scene.cluster.network.isolate(List.of(scene.c.machine));
      scene.c.start();
      scene.pass(3000);
      scene.cluster.network.heal();
      scene.awaitService();

      assertThat(scene.leadMillis(scene.a)).isLessThan(60_000);
      scene.c.crash();
      scene.c.machine.jumpWallClock(error(scene).negated());
      scene.c.start();
      scene.awaitService();
      scene.keys.forEach(key -> scene.expect(scene.c, "GET " + key, "ada"));
      scene.checkFailover();
    });
  }

  @Test
  void failoverWorksAfterAllClocksJumpedAndReturned() {
    play(scene -> {
      scene.jumpAll(error(scene));
      scene.keys.forEach(key -> scene.expect(scene.b, "SET " + key + " eve", "OK"));
      scene.jumpAll(error(scene).negated());

      scene.checkFailover();
    });
  }

  @Test
  void tombstonesArePurgedWhileHybridTimeIsAhead() {
    play(scene -> {
      scene.jumpAll(DAY);
      scene.jumpAll(DAY.negated());
      scene.expect(scene.a, "SET gone 1", "OK");
      scene.expect(scene.a, "DEL gone", "1");

      scene.pass(2 * SETTLE_AGE_MILLIS);
      scene.cluster.repair();
      scene.pass(1000);

      assertThat(scene.cluster.copies(new Key(0, SimCommand.bytes("gone")))).containsOnlyNulls();
    });
  }

  /** Otherwise a stale row would pass for one of the new term, and no majority would be read. */
  @Test
  void termsAfterARestartOfAllExceedTheOldBallots() {
    play(scene -> {
      String key = scene.keys.getFirst();
      scene.jumpAll(DAY);
      boolean returnsInService = scene.simulation.schedule().variant("returns in service");
      if (returnsInService) {
        scene.jumpAll(DAY.negated());
      }
      scene.expect(scene.b, "SET " + key + " new", "OK");
      scene.pass(200);
      scene.cluster.members.forEach(SimMember::crash);
      if (!returnsInService) {
        scene.jumpAll(DAY.negated());
      }

      scene.a.start();
      scene.b.start();
      scene.pass(5000);

      assertThat(scene.a.node().leases().term(new Key(0, SimCommand.bytes(key)).slot()))
          .isGreaterThan(scene.b.committed(new Key(0, SimCommand.bytes(key))).version().latest())
          .isLessThan(Long.MAX_VALUE);
      scene.expect(scene.a, "GET " + key, "new");
    });
  }

  /**
   * The leaseholders have agreed on the time, but the node that runs the command has not heard so.
   */
  @Test
  void transactionOfANodeInDoubtHidesNoSession() {
    play(scene -> {
      scene.cluster.members.forEach(SimMember::crash);
      scene.b.machine.jumpWallClock(DAY);
      scene.a.start();
      scene.b.start();
      scene.pass(4000);
      scene.cluster.network.drop(
          (_, to, message) -> to == scene.b.machine && message instanceof ClockMessages.ClockReply);
      scene.c.start();
      scene.pass(5000);

      for (String command : List.of("MGET %s %s", "MULTI; GET %s; GET %s; SET other 1; EXEC")) {
        String line = command.formatted(scene.keys.get(0), scene.keys.get(2));
        assertThat(SimClient.await(scene.cluster, scene.b, line).reply())
            .matches("ada, ada.*|CLUSTERDOWN .*clocks.*");
      }
    });
  }

  /** Two nodes restart long before the third, so no majority of the clocks shows one time. */
  @Test
  void sessionsSurviveRequestsWhileTwoClocksDisagree() {
    play(scene -> {
      long inAnHour = scene.a.timeMillis() + 3_600_000;
      scene.expect(scene.a, "SET lasting 1", "OK");
      scene.pass(200);
      scene.cluster.members.forEach(SimMember::crash);
      scene.b.machine.jumpWallClock(error(scene));
      scene.a.start();
      scene.b.start();
      scene.pass(4000);

      for (String key : scene.keys) {
        for (String command : List.of("GET " + key, "PEXPIRE " + key + " 3600000")) {
          Answer answer = scene.cluster.ask(scene.a, command);
          assertThat(answer.text()).matches("ada|1|CLUSTERDOWN .*clocks.*");
        }
      }
      assertThat(
              scene
                  .cluster
                  .ask(scene.b, Level.Named.ONE, List.of("GET " + scene.keys.getFirst()))
                  .text())
          .isNotEqualTo(Answer.NIL);
      scene.cluster.ask(scene.a, "PEXPIREAT lasting " + inAnHour);
      scene.expect(scene.a, "SET new bob EX 3600", "OK");
      scene.pass(62_000); // longer than the nodes wait for an agreement
      scene.c.start();
      scene.awaitService();

      scene.keys.forEach(key -> scene.expect(scene.b, "GET " + key, "ada"));
      scene.expect(scene.c, "GET lasting", "1");
      scene.expect(scene.c, "GET new", "bob");
      assertThat(scene.leadMillis(scene.c)).isLessThan(60_000);
    });
  }
}
