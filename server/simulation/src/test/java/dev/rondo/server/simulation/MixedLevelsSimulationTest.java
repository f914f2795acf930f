package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.RegionMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.entry.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Requests of the whole cluster, on keys that regions write at LOCAL_QUORUM. EACH_QUORUM sees LOCAL
 * writes behind a backlog, and LOCAL writes and transactions of the cluster neither delay nor undo
 * each other.
 */
final class MixedLevelsSimulationTest {
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;
  private static final Level EACH = Level.Named.EACH_QUORUM;
  private static final Duration ONE_WAY = Duration.ofMillis(35);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Two regions. The cluster's leases of all keys that tests use are in the east. */
  private static final class Scene {
    final Simulation simulation;
    final SimCluster cluster;
    final SimMember east;
    final SimMember otherEast;
    final SimMember west;
    private int names;

    Scene(Simulation simulation, int nodes) {
      this.simulation = simulation;
      this.cluster =
          FormedRings.formed(
              SimCluster.of(simulation, nodes)
                  .seeds(nodes)
                  .centres(List.of("east", "west"))
                  .wanDelay(ONE_WAY)
                  .sloppy(nodes > 6)
                  .fixedShares()
                  .build());
      this.east = cluster.in("east").getFirst();
      this.otherEast = cluster.in("east").get(nodes / 2 - 1);
      this.west = cluster.in("west").getFirst();
      simulation.runFor(Duration.ofSeconds(3));
    }

    /** A new key whose leaseholder in both scopes is one node. */
    String keyOf(SimMember leaseholder) {
      return cluster.keyOf(leaseholder, ++names + ":");
    }

    Exchange begin(SimMember at, Level level, String line) {
      return SimClient.send(cluster, at, level, line.replace(";", Model.THEN), _ -> {});
    }

    String reply(Exchange exchange) {
      until("the reply to " + exchange, exchange::hasEnded);
      return exchange.reply();
    }

    String reply(SimMember at, Level level, String line) {
      return reply(begin(at, level, line));
    }

    void until(String what, BooleanSupplier condition) {
      simulation.runUntil(what, LIMIT, Duration.ofMillis(1), condition);
    }

    /** As with a long backlog, a region's writes do not arrive in the other one. */
    void stopStreamFrom(String region) {
      cluster.network.drop((from, _, message) ->
          message instanceof RegionMessages.Import
              && cluster.in(region).stream().anyMatch(node -> node.machine.equals(from)));
    }

    /** From here on, it gets no write and no hint, unless its region imports them. */
    SimMember westernLeaseholderWithoutWrites(String key) {
      SimMember holder =
          cluster.in("west").stream()
              .filter(node -> node.node().state().scopeOf(LOCAL).leads(CommitScene.key(key).slot()))
              .findAny()
              .orElseThrow();
      cluster.network.drop((_, to, message) ->
          to.equals(holder.machine)
              && (message instanceof WriteMessages.Batch
                  || message instanceof WriteMessages.Write));
      return holder;
    }

    boolean hasIntent(SimMember node, String key) {
      Entry row = node.applied(CommitScene.key(key));
      return row != null && row.hasIntent();
    }

    void healAndCatchUp() {
      cluster.heal();
      until("no lag", () -> cluster.present().stream().allMatch(SharedKeys::hasCaughtUp));
    }
  }

  private static void scenes(Consumer<Scene> test) {
    Seeds.run(Seeds.count(1, 4), simulation -> test.accept(new Scene(simulation, 6)));
  }

  @Test
  void eachQuorumSeesLocalWritesBehindABacklog() {
    scenes(scene -> {
      scene.stopStreamFrom("west");
      for (MixedLevels.Case template : MixedLevels.CASES) {
        for (SimMember at : List.of(scene.east, scene.west)) {
          MixedLevels.Case played =
              template.on(scene.keyOf(scene.east), scene.keyOf(scene.otherEast));
          scene.reply(scene.west, LOCAL, played.write());

          assertThat(scene.reply(at, EACH, played.request()))
              .as("%s", played)
              .isEqualTo(played.reply());
          for (SimMember reader : List.of(scene.east, scene.west)) {
            if (!played.read().isEmpty()) {
              assertThat(scene.reply(reader, LOCAL, played.read()))
                  .as("%s at %s", played, reader)
                  .isEqualTo(played.result());
            }
          }
        }
      }
    });
  }

  @Test
  void writeAtAllSeesLocalWrites() {
    scenes(scene -> {
      String key = scene.keyOf(scene.east);
      scene.stopStreamFrom("west");
      scene.reply(scene.west, LOCAL, "SET " + key + " v");

      assertThat(scene.reply(scene.east, Level.Named.ALL, "DEL " + key)).isEqualTo("1");
      assertThat(scene.reply(scene.west, LOCAL, "GET " + key)).isEqualTo(Answer.NIL);
    });
  }

  /** Both replicas are also a majority, for which a leaseholder would answer alone. */
  @Test
  void readAtAllSeesLocalWritesWithOneNodeInEachRegion() {
    Seeds.run(
        Seeds.count(1, 2),
        simulation -> {
          Scene scene = new Scene(simulation, 2);
          scene.stopStreamFrom("west");
          for (SimMember at : List.of(scene.east, scene.west)) {
            String key = scene.keyOf(scene.east);
            scene.reply(scene.west, LOCAL, "SET " + key + " v");
            assertThat(scene.reply(at, Level.Named.ALL, "GET " + key)).isEqualTo("v");
          }
        });
  }

  @Test
  void readOfOneSlotAtEachQuorumDoesNotFollowLocalWrites() {
    scenes(scene -> {
      String key = scene.keyOf(scene.east);
      scene.stopStreamFrom("west");
      scene.reply(scene.west, LOCAL, "SET " + key + " v");
      List<Answer> answers = new ArrayList<>();

      scene
          .east
          .connect(Witness.NONE, LOCAL)
          .readingAt(EACH)
          .send(List.of("MGET %s %<sx".formatted(key)), answers::add);

      scene.until("the reply", () -> !answers.isEmpty());
      assertThat(answers.getFirst().text()).isEqualTo("v, (nil)");
    });
  }

  @Test
  void readAtAWriteIntentSeesLocalWritesThatTheLeaseholderLacks() {
    scenes(scene -> {
      String key = scene.keyOf(scene.east);
      scene.stopStreamFrom("west");
      // other eastern replicas answer the read, so its repair misses the leaseholder
      scene.cluster.network.drop((_, to, message) ->
          message instanceof ReadMessages.Read && to.equals(scene.east.machine));
      scene.reply(scene.east, EACH, "SADD " + key + " a");
      scene.begin(scene.east, EACH, "MULTI;SADD %s b;SET %<sx v;EXEC".formatted(key));
      scene.until("the intent", () -> scene.hasIntent(scene.west, key));
      scene.reply(scene.west, LOCAL, "SADD " + key + " local");

      assertThat(scene.reply(scene.west, EACH, "SISMEMBER " + key + " local")).isEqualTo("1");
    });
  }

  @Test
  void deletionOfADeletedKeyReachesAllRegions() {
    scenes(scene -> {
      String key = scene.keyOf(scene.east);
      scene.reply(scene.east, EACH, "SET " + key + " v");
      SimMember holder = scene.westernLeaseholderWithoutWrites(key);
      assertThat(scene.reply(scene.east, Level.Named.QUORUM, "DEL " + key)).isEqualTo("1");
      assertThat(scene.reply(holder, LOCAL, "GET " + key)).isEqualTo("v");

      assertThat(scene.reply(scene.east, EACH, "DEL " + key)).isEqualTo("0");

      assertThat(scene.reply(holder, LOCAL, "GET " + key)).isEqualTo(Answer.NIL);
    });
  }

  @Test
  void fallbackNodesDoNotStandInForTheMajorityOfARegion() {
    Seeds.run(
        Seeds.count(1, 2),
        simulation -> {
          Scene scene = new Scene(simulation, 10);
          String key = scene.keyOf(scene.east);
          scene.stopStreamFrom("west");
          scene.reply(scene.west, LOCAL, "SET " + key + " v");
          scene.cluster.in("west").stream()
              .filter(node -> node.applied(CommitScene.key(key)) != null)
              .limit(2)
              .toList()
              .forEach(SimMember::vanish);
          simulation.runFor(Duration.ofSeconds(7));

          assertThat(scene.reply(scene.east, EACH, "DEL " + key)).startsWith("CLUSTERDOWN");
        });
  }

  @Test
  void deletionIsNotAcknowledgedWithoutTheLeaseholderOfARegionThatIsCutOff() {
    scenes(scene -> {
      String key = scene.keyOf(scene.east);
      scene.reply(scene.east, EACH, "SET " + key + " v");
      SimMember holder = scene.westernLeaseholderWithoutWrites(key);
      SimMember other = holder == scene.west ? scene.cluster.in("west").get(1) : scene.west;
      scene.stopStreamFrom("east");
      Exchange deletion = scene.begin(scene.east, EACH, "DEL " + key);
      scene.simulation.runFor(ONE_WAY.multipliedBy(5)); // the majorities have confirmed it
      scene.cluster.network.isolate(List.of(holder.machine, other.machine));
      scene.cluster.network.breakConnections(scene.east.machine, holder.machine);
      scene.cluster.network.breakConnections(scene.east.machine, other.machine);

      assertThat(scene.reply(deletion)).startsWith("TIMEOUT");
      assertThat(scene.reply(holder, LOCAL, "GET " + key)).isEqualTo("v");
    });
  }

  /** The seed chooses the step of the transaction at which the regions are separated. */
  @Test
  void localWritesDoNotWaitForATransactionDuringAPartition() {
    Seeds.run(
        Seeds.count(3, 16),
        simulation -> {
          Scene scene = new Scene(simulation, 6);
          String one = scene.keyOf(scene.east);
          String two = scene.keyOf(scene.otherEast);
          Exchange global =
              scene.begin(
                  scene.east, EACH, "MULTI;SADD %s global;SADD %s global;EXEC".formatted(one, two));
          simulation.runFor(Duration.ofMillis(5 + 70L * simulation.schedule().sweep(5) % 350));
          scene.cluster.network.isolate(
              scene.cluster.in("west").stream().map(node -> node.machine).toList());

          for (String line :
              List.of(
                  "SADD %s a".formatted(one),
                  "MULTI;SADD %s b;SADD %s b;EXEC".formatted(one, two),
                  "SMOVE %s %s a".formatted(one, two))) {
            Exchange local = scene.begin(scene.east, LOCAL, line);
            scene.reply(local);
            assertThat(local.isDone()).as("%s", local).isTrue();
            assertThat(local.millis()).as("%s", local).isLessThan(ONE_WAY.toMillis());
          }

          scene.reply(global);
          scene.healAndCatchUp();
          String rest = scene.reply(scene.east, EACH, "SCARD " + one).equals("2") ? ", global" : "";
          assertThat(global.isDone() && rest.isEmpty()).as("%s is lost", global).isFalse();
          assertThat(scene.reply(scene.west, EACH, "SMEMBERS " + one)).isEqualTo("b" + rest);
          assertThat(scene.reply(scene.west, EACH, "SMEMBERS " + two)).isEqualTo("a, b" + rest);
        });
  }

  @Test
  void transactionsCommitBesideAKeyThatRegionsKeepWriting() {
    scenes(scene -> {
      String busy = scene.keyOf(scene.east);
      String other = scene.keyOf(scene.otherEast);
      List<Exchange> local = new ArrayList<>();
      for (String line :
          List.of(
              "MULTI;SADD @ g1;SADD & g1;EXEC",
              "SMOVE & @ g1",
              "MULTI;SADD @ g2;SADD @x g2;EXEC",
              "MULTI;SCARD @;SADD & g3;EXEC",
              "SINTER @ &")) {
        Exchange global =
            scene.begin(scene.east, EACH, line.replace("@", busy).replace("&", other));
        while (!global.hasEnded()) {
          SimMember at = local.size() % 2 == 0 ? scene.east : scene.west;
          local.add(scene.begin(at, LOCAL, "SADD %s m%d".formatted(busy, local.size())));
          scene.simulation.runFor(Duration.ofMillis(10));
        }
        assertThat(global.isDone()).as("%s", global).isTrue();
      }

      scene.healAndCatchUp();
      assertThat(local).allMatch(each -> each.isDone() && each.millis() < ONE_WAY.toMillis());
      for (SimMember at : List.of(scene.east, scene.west)) {
        assertThat(scene.reply(at, LOCAL, "SCARD " + busy)).isEqualTo("" + (local.size() + 2));
        assertThat(scene.reply(at, LOCAL, "SMEMBERS " + other)).isEqualTo("g3");
      }
    });
  }

  /** The LOCAL write after the flush covers the version that the transaction has read before it. */
  @Test
  void transactionBringsNoFlushedValueBack() {
    scenes(scene -> {
      for (int millis = 0; millis < 200; millis += 40) {
        String source = scene.keyOf(scene.east);
        String target = scene.keyOf(scene.otherEast);
        scene.reply(scene.east, LOCAL, "SADD " + source + " flushed");
        Exchange copy = scene.begin(scene.east, EACH, "COPY %s %s".formatted(source, target));
        scene.simulation.runFor(Duration.ofMillis(millis));
        Exchange flush = scene.begin(scene.east, EACH, "FLUSHALL");
        while (!flush.hasEnded() || !copy.hasEnded()) {
          scene.begin(scene.east, LOCAL, "SADD " + source + " later");
          scene.simulation.runFor(Duration.ofMillis(10));
        }
        assertThat(flush.reply()).isEqualTo("OK");
        assertThat(scene.reply(scene.east, EACH, "SMEMBERS " + target)).doesNotContain("flushed");
      }
    });
  }
}
