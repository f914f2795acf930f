package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.undo.RetainedFlush;
import dev.rondo.cluster.data.undo.UndoRefusedException;
import dev.rondo.cluster.data.undo.UndoScope;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An undo restores the state just before a flush, except what was written or deleted later. */
final class UndoSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final LinkQuality SLOW =
      new LinkQuality(Duration.ofMillis(120), Duration.ofMillis(120), 0, 0);

  private static final class Scene {
    final Simulation simulation;
    final SimCluster cluster;
    final SimMember a;
    final SimMember b;
    final SimMember c;

    Scene(Simulation simulation, int nodes) {
      this.simulation = simulation;
      this.cluster =
          SimCluster.of(simulation, nodes)
              .seeds(nodes)
              .slowPercent(10)
              .repair(FaultInjector.REPAIR)
              .fixedShares()
              .formed();
      this.a = cluster.member(0);
      this.b = cluster.member(1);
      this.c = cluster.member(2);
      cluster.awaitTime();
      pass(1000);
    }

    void pass(long millis) {
      simulation.runFor(Duration.ofMillis(millis));
    }

    /** Runs commands that must succeed, and returns the last reply. */
    String run(String... commands) {
      String text = "";
      for (String command : commands) {
        Answer answer = cluster.ask(a, command);
        assertThat(answer.isDone()).as("%s: %s", command, answer).isTrue();
        text = answer.text();
      }
      return text;
    }

    UndoClient client() {
      return new UndoClient(simulation, a);
    }

    void undo() {
      client().undo();
    }
  }

  private static void play(Consumer<Scene> events) {
    Seeds.run(
        Seeds.count(2, 30),
        simulation ->
            events.accept(
                new Scene(simulation, simulation.schedule().variant("nodes", List.of(5, 3, 3)))));
  }

  /** Renames one key back and forth between slots, until the flush has removed it. */
  private static final class Renamer {
    final String prefix;
    int renames;
    boolean isDone;

    Renamer(String prefix) {
      this.prefix = prefix;
    }

    void next(Scene scene, SimMember at) {
      at.connect(Witness.NONE, Level.Named.QUORUM)
          .send(
              List.of("RENAME %s%d %s%d".formatted(prefix, renames, prefix, renames + 1)),
              answer -> {
                assertThat(answer.text()).isIn("OK", "ERR no such key");
                isDone = !answer.text().equals("OK");
                if (!isDone) {
                  renames++;
                  scene.simulation.after(1000, "a rename", () -> next(scene, at));
                }
              });
    }
  }

  @Test
  void transactionsInFlightAtAFlushAreRestoredWhole() {
    play(scene -> {
      scene.cluster.network.setQuality(
          new LinkQuality(Duration.ofMillis(1), Duration.ofMillis(4), 0, 0));
      List<Renamer> renamers =
          IntStream.range(0, 9).mapToObj(i -> new Renamer("s" + i + ":")).toList();
      renamers.forEach(each -> scene.run("SET " + each.prefix + "0 ada PXAT 4102444800123"));
      for (int i = 0; i < renamers.size(); i++) {
        renamers.get(i).next(scene, scene.cluster.member(i % 3));
      }
      scene.pass(100);

      scene.run("FLUSHALL");
      scene.simulation.runUntil(
          "all see the flush", LIMIT, () -> renamers.stream().allMatch(each -> each.isDone));
      scene.c.crash();
      scene.undo();

      for (Renamer each : renamers) {
        for (int i = 0; i <= each.renames + 1; i++) {
          assertThat(scene.run("PEXPIRETIME " + each.prefix + i))
              .as("%s%d after %d renames", each.prefix, i, each.renames)
              .isEqualTo(i == each.renames ? "4102444800123" : "-2");
        }
      }
    });
  }

  @Test
  void writesInFlightAtAFlushAreRestoredWithoutTheirCoordinator() {
    Seeds.run(
        Seeds.count(1, 10),
        simulation -> {
          Scene scene = new Scene(simulation, 5);
          String key = scene.cluster.keyOf(scene.c, "session");
          scene.run("SET " + key + " old");
          scene.pass(300);
          List<NodeId> replicas = scene.c.node().state().replicas(CommitScene.key(key).slot());
          SimMember flusher = scene.c;
          for (SimMember member : scene.cluster.members) {
            if (!replicas.contains(member.id())) {
              flusher = member;
            } else if (member != scene.c) {
              scene.cluster.network.setQuality(scene.c.machine, member.machine, SLOW);
            }
          }
          CompletableFuture<Answer> written = new CompletableFuture<>();
          scene
              .c
              .connect(Witness.NONE, Level.Named.QUORUM)
              .send(List.of("SET " + key + " new"), written::complete);
          scene.pass(5);

          assertThat(scene.cluster.ask(flusher, "FLUSHALL").text()).isEqualTo("OK");
          simulation.runUntil("the write", LIMIT, written::isDone);
          scene.c.crash();
          scene.undo();

          assertThat(written.join().text()).isEqualTo("OK");
          assertThat(scene.run("GET " + key)).isEqualTo("new");
        });
  }

  /** Some cluster clients send FLUSHDB to each master at once. */
  @Test
  void concurrentFlushesAreUndoneAsOne() {
    play(scene -> {
      List<String> keys = IntStream.range(0, 30).mapToObj(i -> "k" + i).toList();
      keys.forEach(key -> scene.run("SET " + key + " ada"));
      scene.cluster.network.setQuality(
          new LinkQuality(Duration.ofMillis(1), Duration.ofMillis(20), 0, 0));
      List<Answer> answers = new ArrayList<>();
      for (SimMember member : scene.cluster.members) {
        member.connect(Witness.NONE, Level.Named.QUORUM).send(List.of("FLUSHDB"), answers::add);
      }
      scene.simulation.runUntil(
          "the flushes", LIMIT, () -> answers.size() == scene.cluster.members.size());
      assertThat(answers).map(Answer::text).containsOnly("OK");
      assertThat(scene.client().list()).hasSize(1);
      scene.undo();
      keys.forEach(key -> assertThat(scene.run("GET " + key)).isEqualTo("ada"));
    });
  }

  @Test
  void aStaleCoordinatorRestoresNoLogoutAndNoOldValue() {
    play(scene -> {
      String out = scene.cluster.keyOf(scene.c, "out");
      String changed = scene.cluster.keyOf(scene.c, "changed");
      String added = scene.cluster.keyOf(scene.c, "added");
      scene.run("SET " + out + " ada", "SET " + changed + " old");
      List<Key> keys = List.of(CommitScene.key(out), CommitScene.key(changed));
      var stale = keys.stream().map(scene.c::applied).toList();
      scene.run("DEL " + out, "SET " + changed + " new", "SET " + added + " new");
      scene.pass(300);
      for (int i = 0; i < keys.size(); i++) {
        scene.c.alter(keys.get(i), stale.get(i));
      }
      scene.c.alter(CommitScene.key(added), null);

      scene.run("FLUSHALL");
      scene.undo();

      assertThat(scene.run("GET " + out)).isEqualTo(Answer.NIL);
      assertThat(scene.run("GET " + changed)).isEqualTo("new");
      assertThat(scene.run("GET " + added)).isEqualTo("new");
    });
  }

  @Test
  void laterDeletionsOutlastPurgingRestartsAndAnInterruptedUndo() {
    play(scene -> {
      for (String name : List.of("kept", "out", "both", "touched", "trimmed", "multi")) {
        scene.run("HSET " + name + " user ada seen 1");
      }
      scene.run("SET expired old", "FLUSHALL", "FLUSHALL");
      assertThat(scene.run("DEL out")).isEqualTo("0");
      assertThat(scene.run("DEL both absent")).isEqualTo("0");
      scene.run("HSET touched seen 2", "HDEL trimmed user", "SET expired new PX 100");
      scene.cluster.ask(
          scene.b,
          Level.Named.QUORUM,
          List.of("MULTI", "HSET multi new 3", "HDEL multi seen", "SET other 1", "EXEC"));
      scene.pass(3L * FaultInjector.SETTLE_AGE_MILLIS);
      scene.cluster.repair();
      scene.pass(1000);
      scene.client().undo(scene.client().latest(false), Slots.COUNT / 2);
      scene.cluster.members.forEach(SimMember::crash);
      scene.cluster.heal();
      scene.b.crash();

      scene.undo();

      assertThat(scene.run("EXISTS out both expired")).isEqualTo("0");
      assertThat(scene.run("HMGET kept user seen")).isEqualTo("ada, 1");
      assertThat(scene.run("HMGET touched user seen")).isEqualTo("ada, 2");
      assertThat(scene.run("HMGET trimmed user seen")).isEqualTo("(nil), 1");
      assertThat(scene.run("HMGET multi user seen new")).isEqualTo("ada, (nil), 3");
    });
  }

  @Test
  void undoIsExactAfterAJoinAReplacementAndARestart() {
    Seeds.run(
        Seeds.count(1, 8),
        simulation -> {
          Scene scene = new Scene(simulation, 3);
          SimCluster cluster = scene.cluster;
          List<String> keys = IntStream.range(0, 40).mapToObj(i -> "s" + i).toList();
          keys.forEach(key -> scene.run("SET " + key + " ada"));
          scene.run("FLUSHALL");
          keys.subList(0, 10).forEach(key -> scene.run("DEL " + key));
          cluster.add();
          cluster.heal();
          SimMember fresh = cluster.wipe(scene.c);
          fresh.start();
          cluster.replace(scene.a, scene.c, fresh);
          cluster.heal();
          cluster.present().forEach(SimMember::crash);
          cluster.heal();
          keys.subList(10, 20).forEach(key -> scene.run("DEL " + key));

          scene.undo();

          assertThat(keys)
              .filteredOn(key -> scene.run("GET " + key).equals("ada"))
              .isEqualTo(keys.subList(20, 40));
        });
  }

  @Test
  void leadOfHybridTimeNeitherExpiresKeysNorProlongsTheRetention() {
    Seeds.run(
        Seeds.count(1, 5),
        simulation -> {
          Scene scene = new Scene(simulation, 3);
          for (int hours : List.of(2, -2)) {
            scene.cluster.members.forEach(
                each -> each.machine.jumpWallClock(Duration.ofHours(hours)));
            scene.pass(3000);
          }
          assertThat(scene.a.hybridMillis() - scene.a.timeMillis()).isGreaterThan(3_600_000);
          scene.run(
              "SET session ada EX 1800",
              "HSET touched user ada",
              "EXPIRE touched 1800",
              "FLUSHALL");
          scene.run("HSET touched seen 1", "EXPIRE touched 1800");

          scene.undo();

          assertThat(scene.run("GET session")).isEqualTo("ada");
          assertThat(scene.run("HGET touched user")).isEqualTo("ada");
          assertThat(
                  scene
                      .client()
                      .<List<RetainedFlush>>await(scene.a.node().undo()::list)
                      .getFirst()
                      .expiresMillis())
              .isLessThanOrEqualTo(scene.a.timeMillis() + scene.a.undoMillis);
        });
  }

  @Test
  void undoIsTheSameAfterPlainCommandsAndAfterATransaction() {
    List<String> commands =
        List.of(
            "HSET # new 2",
            "HSET # new 2",
            "HDEL # new",
            "HDEL # new",
            "HDEL # a",
            "HSET # b 2",
            "HDEL # b new",
            "PEXPIREAT # 4102444800123",
            "DEL #");
    play(scene -> {
      RandomGenerator random = scene.simulation.newRandom();
      List<List<String>> cases =
          Stream.generate(() ->
                  random
                      .ints(2 + random.nextInt(5), 0, commands.size())
                      .mapToObj(commands::get)
                      .toList())
              .limit(60)
              .toList();
      for (int i = 0; i < cases.size(); i++) {
        scene.run("HSET plain" + i + " a 1 b 1 c 1", "HSET multi" + i + " a 1 b 1 c 1");
      }
      scene.run("FLUSHALL");
      for (int i = 0; i < cases.size(); i++) {
        List<String> lines = new ArrayList<>();
        for (String command : cases.get(i)) {
          scene.run(command.replace("#", "plain" + i));
          lines.add(command.replace("#", "multi" + i));
        }
        lines.add(random.nextInt(lines.size()), "MULTI");
        lines.addAll(List.of("SET other 1", "EXEC"));
        assertThat(scene.cluster.ask(scene.b, Level.Named.QUORUM, lines).isDone()).isTrue();
      }

      scene.undo();

      for (int i = 0; i < cases.size(); i++) {
        for (String read : List.of("HMGET # a b c new", "PEXPIRETIME #")) {
          assertThat(scene.run(read.replace("#", "multi" + i)))
              .as("%s", cases.get(i))
              .isEqualTo(scene.run(read.replace("#", "plain" + i)));
        }
      }
    });
  }

  @Test
  void transactionAddsToAnEmptiedHashThatHadATtl() {
    play(scene -> {
      scene.run(
          "HSET cart old 1", "FLUSHALL", "HSET cart gone 1", "EXPIRE cart 3600", "HDEL cart gone");
      List<String> lines =
          List.of("MULTI", "HSET cart new 2", "SET a 1", "SET b 1", "SET c 1", "EXEC");
      assertThat(scene.cluster.ask(scene.b, Level.Named.QUORUM, lines).isDone()).isTrue();

      scene.undo();

      assertThat(scene.run("HMGET cart old gone new")).isEqualTo("1, (nil), 2");
    });
  }

  @Test
  void restartWithAFastClockDiscardsNoFlushedData() {
    Seeds.run(
        Seeds.count(1, 5),
        simulation -> {
          Scene scene = new Scene(simulation, 3);
          scene.run("SET session ada", "FLUSHALL");
          scene.b.crash();
          scene.b.machine.jumpWallClock(Duration.ofHours(2));
          scene.cluster.network.isolate(List.of(scene.b.machine));
          scene.b.start();
          scene.pass(3000);
          scene.cluster.heal();
          scene.c.crash();

          scene.undo();

          assertThat(scene.run("GET session")).isEqualTo("ada");
        });
  }

  @Test
  void aMinorityOfFlushedCopiesNeedsForce() {
    Seeds.run(
        Seeds.count(1, 5),
        simulation -> {
          Scene scene = new Scene(simulation, 3);
          scene.run("SET session ada", "FLUSHALL");
          for (SimMember member : List.of(scene.b, scene.c)) {
            member.undoMillis = 0;
            member.crash();
            scene.cluster.heal();
          }

          assertThatThrownBy(scene::undo)
              .isInstanceOf(UndoRefusedException.class)
              .hasMessageContaining("only 1 of 3 replicas");
          scene.client().undo(scene.client().latest(true), Slots.COUNT - 1);
          assertThat(scene.run("GET session")).isEqualTo("ada");
        });
  }

  @Test
  void aFlushDuringAnUndoEndsIt() {
    play(scene -> {
      scene.run("SET session ada", "FLUSHALL");
      UndoScope scope = scene.client().latest(false);
      scene.run("DEL session", "FLUSHALL");

      assertThatThrownBy(() -> scene.client().undo(scope, Slots.COUNT - 1))
          .hasMessageContaining("flushed again");
      scene.undo();
      assertThat(scene.run("GET session")).isEqualTo(Answer.NIL);
    });
  }
}
