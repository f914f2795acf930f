package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.FlushMessages;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** After a flush each key is gone on all replicas or alive on all, and no key returns. */
final class FlushSimulationTest {
  private static final List<String> KEYS = IntStream.range(0, 18).mapToObj(i -> "s" + i).toList();

  /** Sessions that clients renew with commands which create nothing. A coordinates the flush. */
  private static final class Scene {
    final Simulation simulation;
    final SimCluster cluster;
    final SimMember a;
    final SimMember b;
    final SimMember c;

    /** The keys that a client has found absent. */
    final Set<String> gone = new HashSet<>();

    boolean isRenewing;

    Scene(Simulation simulation) {
      int nodes = simulation.schedule().variant("nodes", List.of(5, 3, 3));
      this.simulation = simulation;
      this.cluster =
          SimCluster.of(simulation, nodes).seeds(nodes).slowPercent(10).fixedShares().formed();
      this.a = cluster.member(0);
      this.b = cluster.member(1);
      this.c = cluster.member(2);
      pass(1000);
      KEYS.forEach(key -> assertThat(ask(a, "SET " + key + " ada EX 3600")).isEqualTo("OK"));
      pass(100);
    }

    void pass(long millis) {
      simulation.runFor(Duration.ofMillis(millis));
    }

    String ask(SimMember at, String command) {
      return cluster.ask(at, command).text();
    }

    void renew(SimMember at, String key, boolean sets) {
      if (!isRenewing) {
        return;
      }
      boolean wasGone = gone.contains(key);
      String command = sets ? "SET " + key + " ada XX" : "EXPIRE " + key + " 3600";
      at.connect(Witness.NONE, Level.Named.QUORUM)
          .send(
              List.of(command),
              answer -> {
                noteReply(key, wasGone, answer);
                simulation.after(100_000, "renewal", () -> renew(at, key, sets));
              });
    }

    void noteReply(String key, boolean wasGone, Answer answer) {
      if (answer.text().equals(Answer.NIL) || answer.text().equals("0")) {
        gone.add(key);
      } else if (answer.isDone()) {
        assertThat(wasGone).as("%s has returned", key).isFalse();
      }
    }

    /** Returns the keys that exist. */
    List<String> read(SimMember at) {
      for (String key : KEYS) {
        Answer answer = cluster.ask(at, "GET " + key);
        assertThat(answer.isDone()).as("%s: %s", key, answer).isTrue();
        noteReply(key, gone.contains(key), answer);
      }
      return KEYS.stream().filter(key -> !gone.contains(key)).toList();
    }

    /** Lets the flush reach only some nodes, whose confirmations are lost. */
    void interruptFlush(SimMember... reached) {
      CompletableFuture<Boolean> isSent = new CompletableFuture<>();
      cluster.network.drop((_, to, message) -> {
        if (message instanceof FlushMessages.ApplyFlush) {
          isSent.complete(true);
          return List.of(reached).stream().noneMatch(member -> member.machine == to);
        }
        return isSent.isDone() && message instanceof FlushMessages.FlushState;
      });
      a.connect(Witness.NONE, Level.Named.QUORUM).send(List.of("FLUSHALL"), _ -> {});
      simulation.runUntil("the flush is applied", Duration.ofSeconds(1), isSent::isDone);
      pass(30);
      cluster.network.heal();
    }

    /** Ends all faults, and returns the keys that exist on all replicas. The others are on none. */
    List<String> survivors() {
      cluster.heal();
      cluster.members.forEach(this::read);
      cluster.repair();
      cluster.members.forEach(this::read);
      for (String key : KEYS) {
        assertThat(cluster.copies(new Key(0, SimCommand.bytes(key))))
            .as("the copies of %s", key)
            .allMatch(copy -> (copy == null || copy.isTombstone()) == gone.contains(key));
      }
      return read(a);
    }
  }

  private static void play(Consumer<Scene> events) {
    Seeds.run(Seeds.count(2, 30), simulation -> events.accept(new Scene(simulation)));
  }

  @Test
  void noSessionOutlivesAFlushUnderWrites() {
    play(scene -> {
      scene.isRenewing = true;
      for (int i = 0; i < KEYS.size(); i++) {
        scene.renew(scene.cluster.member(i % 3), KEYS.get(i), i % 2 == 0);
      }
      scene.pass(20);

      assertThat(scene.ask(scene.a, "FLUSHALL")).isEqualTo("OK");
      scene.gone.addAll(KEYS);
      scene.pass(20);
      scene.isRenewing = false;

      assertThat(scene.survivors()).isEmpty();
    });
  }

  @Test
  void flushesInARowHoldRequestsOnlyWhileTheyRun() {
    play(scene -> {
      long beginNanos = scene.simulation.nowNanos();
      for (int i = 0; i < 10; i++) {
        assertThat(scene.ask(scene.b, "SET s1 ada NX")).isEqualTo(i == 0 ? Answer.NIL : "OK");
        assertThat(scene.ask(scene.a, "FLUSHDB")).isEqualTo("OK");
      }

      assertThat(Duration.ofNanos(scene.simulation.nowNanos() - beginNanos))
          .isLessThan(Duration.ofMillis(800));
    });
  }

  /** The node has rows from after the flush when it learns of it. They have to stay. */
  @Test
  void nodeThatMissedAFlushAppliesItLater() {
    play(scene -> {
      scene.interruptFlush(
          scene.cluster.members.stream().filter(each -> each != scene.c).toArray(SimMember[]::new));
      switch (scene.simulation.schedule().variant("fault", List.of(0, 0, 1, 1, 2, 2))) {
        case 0 -> scene.c.crash();
        case 1 -> scene.c.pause();
        default -> scene.cluster.network.isolate(List.of(scene.c.machine));
      }
      scene.pass(2500);
      assertThat(scene.read(scene.b)).isEmpty();
      String later = scene.cluster.keyOf(scene.b, "later");
      assertThat(scene.ask(scene.b, "SET " + later + " 1")).isEqualTo("OK");

      assertThat(scene.survivors()).isEmpty();
      assertThat(scene.cluster.copies(new Key(0, SimCommand.bytes(later)))).doesNotContainNull();
    });
  }

  @Test
  void membersFinishAFlushWhoseCoordinatorHasDied() {
    play(scene -> {
      scene.interruptFlush(scene.b);
      scene.a.vanish();
      scene.pass(1500);

      assertThat(scene.read(scene.c)).isEmpty();
      assertThat(scene.survivors()).isEmpty();
    });
  }

  /** Only B has flushed. The others go on, and write until it returns. */
  @Test
  void writesAfterAnInterruptedFlushSurviveItsEnd() {
    play(scene -> {
      scene.interruptFlush(scene.b);
      scene.b.vanish();
      scene.pass(1500);
      assertThat(scene.read(scene.a)).isEqualTo(KEYS);
      List<String> renewed = KEYS.subList(0, 6);
      renewed.forEach(
          key -> assertThat(scene.ask(scene.c, "EXPIRE " + key + " 99")).isEqualTo("1"));
      if (scene.simulation.schedule().variant("crash")) {
        scene.a.crash();
      }

      assertThat(scene.survivors()).isEqualTo(renewed);
    });
  }

  @Test
  void flushThatMeetsAHangingNodeDoesNothing() {
    play(scene -> {
      scene.cluster.network.drop((_, to, message) ->
          message instanceof FlushMessages.HoldForFlush && to == scene.c.machine);

      assertThat(scene.ask(scene.a, "FLUSHALL")).startsWith("CLUSTERDOWN");

      assertThat(scene.survivors()).isEqualTo(KEYS);
    });
  }

  /** A node that an acknowledged flush has left out could copy rows from before it. */
  @Test
  void flushThatOverlapsTheBeginningOfAJoinIncludesTheNewNodeOrFails() {
    play(scene -> {
      SimMember joining = scene.cluster.add();
      Set<Long> applied = new HashSet<>();
      Set<Long> reachedIt = new HashSet<>();
      Set<Long> leftItOut = new HashSet<>();
      scene.cluster.network.setQuality(
          new LinkQuality(Duration.ofMillis(20), Duration.ofMillis(40), 0, 0));
      scene.cluster.network.addTap((_, to, _, message) -> {
        if (message instanceof FlushMessages.ApplyFlush apply) {
          (to.equals(joining.machine.address()) ? reachedIt : applied).add(apply.flush());
        } else if (message instanceof FlushMessages.EndFlush end
            && applied.contains(end.flush())
            && !reachedIt.contains(end.flush())
            && scene.a.node().topology().contains(joining.id())) {
          leftItOut.add(end.flush());
        }
      });
      joining.start();

      for (int i = 0; i < 100 && reachedIt.isEmpty(); i++) {
        scene.ask(scene.a, "FLUSHALL");
      }

      assertThat(reachedIt).isNotEmpty();
      assertThat(leftItOut).isEmpty();
      assertThat(scene.survivors()).isEmpty();
    });
  }
}
