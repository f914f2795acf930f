package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way in which a large collection reaches a replica sends only ranges, in small messages. */
final class RangeSimulationTest {
  private static final Key KEY = new Key(0, SimCommand.bytes("queue"));
  private static final int ITEMS = 400;
  private static final int ITEM_BYTES = 500;
  private static final int WHOLE_BYTES = ITEMS * ITEM_BYTES;

  /** Three replicas of a list; the last one misses a pop and some pushes that no node remembers. */
  private static final class Scene {
    final SimCluster cluster;
    final SimMember coordinator;
    final SimMember stale;
    final Entry old;
    long repairBytesPerSecond = 100L << 20;
    long commands;
    long sentBytes;

    Scene(Simulation simulation) {
      RepairSettings onlyWhenAsked =
          new RepairSettings(() -> repairBytesPerSecond, 3_600_000, 3_600_000, 200, 4000, 2000);
      cluster =
          SimCluster.of(simulation, 3).slowPercent(20).repair(onlyWhenAsked).fixedShares().formed();
      List<NodeId> replicas = cluster.member(0).node().state().replicas(KEY.slot());
      coordinator = cluster.member((int) replicas.get(0).actor() - 1);
      stale = cluster.member((int) replicas.get(2).actor() - 1);
      old = written(StoredRow.ABSENT.entry(), 98, ITEMS);
      Entry present = written(old, 98, simulation.schedule().variant("needs a draft") ? 8 : 1);
      cluster.members.forEach(member -> member.alter(KEY, member == stale ? old : present));
      cluster.network.addTap((_, _, _, message) -> {
        if (message instanceof WriteMessages.Write
            || message instanceof WriteMessages.Batch
            || message instanceof ReadMessages.ReadReply
            || message instanceof RepairMessages.RepairRow
            || message instanceof RingMessages.FetchRowsReply
            || message instanceof ReadMessages.ReadRanges
            || message instanceof ReadMessages.RangesReply) {
          int bytes = (int) MessageCodec.frame(message).tailBytes();
          assertThat(bytes).as("%s", message).isLessThan(WHOLE_BYTES / 20);
          sentBytes += bytes;
        }
      });
    }

    Entry written(Entry before, long actor, int pushes) {
      long time =
          Math.max(before.latestHybridTime() + 1, coordinator.machine.wallClock().millis() << 16);
      Dot dot = new Dot(actor, time, time);
      MapElements list = before.elements() instanceof MapElements map ? map : null;
      ElementEdits edits = new ElementEdits();
      byte[] position = list == null ? ListPositions.first() : list.key(list.size() - 1);
      for (int i = 0; i < pushes; i++) {
        position = ListPositions.after(position);
        edits.put(position, new byte[ITEM_BYTES]);
      }
      return new Entry(
          DataType.LIST,
          before.version().advance(actor, time),
          Entry.NO_EXPIRY,
          0,
          list == null ? MapElements.of(edits, dot) : list.edit(edits.remove(list.key(0)), dot));
    }

    void run(SimMember at, Kind kind, Level level) {
      SimCommand command = new SimCommand(++commands, kind, KEY, "v", level);
      Operation operation = SimClient.send(cluster, at, command, _ -> {});
      cluster.simulation.runUntil(
          "the answer",
          Duration.ofSeconds(3),
          () -> operation.outcome() != Answer.Outcome.UNDER_WAY);
      assertThat(operation.isDone()).as("%s", operation).isTrue();
    }

    <T> T transact(List<Key> keys, Transaction<T> work) {
      CompletableFuture<T> reply = new CompletableFuture<>();
      coordinator
          .node()
          .keyspace()
          .transact(
              keys,
              new Consistency(Level.Named.ALL, Level.Named.ALL),
              work,
              Completions.of(reply::complete, reply::completeExceptionally));
      cluster.simulation.runUntil("the answer", Duration.ofSeconds(3), reply::isDone);
      cluster.simulation.runFor(Duration.ofMillis(100));
      return reply.join();
    }

    Entry present() {
      return Objects.requireNonNull(coordinator.applied(KEY));
    }

    void awaitEverywhere(Entry expected) {
      cluster.awaitRows(
          "all replicas have it",
          Duration.ofSeconds(60),
          () ->
              cluster.copies(KEY).stream()
                  .allMatch(copy -> copy != null && copy.version().equals(expected.version())));
      assertThat(cluster.copies(KEY)).allMatch(copy -> SimCluster.same(copy, expected));
    }

    void assertOnlyDifferencesWereSent() {
      assertThat(sentBytes).isLessThan(WHOLE_BYTES / 8);
    }
  }

  private static void scenes(Consumer<Scene> test) {
    Seeds.run(Seeds.count(2, 2), simulation -> test.accept(new Scene(simulation)));
  }

  @Test
  void writeToAReplicaWithoutThePreviousVersion() {
    scenes(scene -> {
      scene.run(scene.coordinator, Kind.RPUSH, Level.Named.ALL);
      assertThat(SimCluster.same(scene.stale.committed(KEY), scene.present())).isTrue();
      scene.assertOnlyDifferencesWereSent();
    });
  }

  @Test
  void hint() {
    scenes(scene -> {
      scene.stale.crash();
      scene.cluster.simulation.runFor(Duration.ofSeconds(3));
      scene.run(scene.coordinator, Kind.RPUSH, Level.Named.QUORUM);
      scene.stale.start();
      scene.awaitEverywhere(scene.present());
      scene.assertOnlyDifferencesWereSent();
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readRepair(boolean readerIsStale) {
    scenes(scene -> {
      Entry expected = scene.present();
      scene.run(readerIsStale ? scene.stale : scene.coordinator, Kind.LRANGE, Level.Named.ALL);
      assertThat(scene.cluster.copies(KEY)).allMatch(copy -> SimCluster.same(copy, expected));
      scene.assertOnlyDifferencesWereSent();
    });
  }

  @Test
  void antiEntropyOfConcurrentCopies() {
    scenes(scene -> {
      Entry concurrent = scene.written(scene.old, 99, 1);
      scene.stale.alter(KEY, concurrent);
      Entry expected = scene.present().merge(concurrent);
      scene.cluster.members.forEach(member -> member.node().repair().begin());
      scene.awaitEverywhere(expected);
      scene.assertOnlyDifferencesWereSent();
    });
  }

  @Test
  void pausedAntiEntropyDoesNotDelayAWrite() {
    scenes(scene -> {
      scene.cluster.members.forEach(member -> member.node().repair().begin());
      scene.cluster.simulation.runUntil(
          "ranges are compared", Duration.ofSeconds(60), () -> scene.sentBytes > 200);
      scene.repairBytesPerSecond = 0;
      scene.run(scene.coordinator, Kind.RPUSH, Level.Named.ALL);
    });
  }

  @Test
  void transactionToAReplicaWithoutThePreviousVersion() {
    scenes(scene -> {
      Key other = new Key(0, SimCommand.bytes("{queue}other"));
      List<String> pushes = List.of("MULTI", "RPUSH queue v", "RPUSH {queue}other v", "EXEC");
      assertThat(scene.cluster.ask(scene.coordinator, Level.Named.ALL, pushes).text())
          .endsWith(", 1");
      scene.cluster.simulation.runFor(Duration.ofMillis(100));
      assertThat(SimCluster.same(scene.stale.committed(KEY), scene.present())).isTrue();
      assertThat(scene.cluster.copies(other)).doesNotContainNull();
      scene.assertOnlyDifferencesWereSent();
    });
  }

  @Test
  void commandOverTwoSlotsDoesNotCopyTheCollection() {
    scenes(scene -> {
      List<Key> keys = List.of(KEY, new Key(0, SimCommand.bytes("other")));
      Update<Boolean> delete = Update.ofVersion((_, _) -> Change.delete(true));
      scene.sentBytes = 0;

      boolean isLoaded =
          scene.transact(keys, view -> Objects.requireNonNull(view.read(KEY)).isLoaded());
      boolean isDeleted =
          scene.transact(keys, view -> view.peek(keys.get(1)) == null && view.update(KEY, delete));

      assertThat(isLoaded && isDeleted).isTrue();
      assertThat(scene.sentBytes).isLessThan(WHOLE_BYTES);
      assertThat(scene.cluster.copies(KEY)).allMatch(Entry::isTombstone);
    });
  }

  @Test
  void damagedRowIsFetchedOnceFromTwoReplicas() {
    scenes(scene -> {
      Entry expected = scene.present();
      scene.coordinator.damage(KEY);
      scene.cluster.simulation.runFor(Duration.ofSeconds(5));
      assertThat(SimCluster.same(scene.present(), expected)).isTrue();
      assertThat(scene.sentBytes).isLessThan(WHOLE_BYTES * 3 / 2);
    });
  }

  @Test
  void slotTransferSurvivesACrashInTheMiddle() {
    scenes(scene -> {
      scene.cluster.lose(scene.stale);
      SimMember fresh = scene.cluster.add();
      fresh.start();
      scene.cluster.replace(scene.coordinator, scene.stale, fresh);
      scene.cluster.simulation.runUntil(
          "half is sent", Duration.ofSeconds(60), () -> scene.sentBytes > WHOLE_BYTES / 2);
      assertThat(fresh.applied(KEY)).isNull();
      fresh.crash();
      fresh.start();
      scene.awaitEverywhere(scene.present());
    });
  }

  @Test
  void busyCoordinatorMergesALargeConcurrentCopy() {
    scenes(scene -> {
      Entry concurrent = scene.written(scene.old, 99, 30);
      scene.stale.alter(KEY, concurrent);
      Workload.start(
          scene.cluster,
          List.of(
              new Workload(List.of(Kind.RPUSH, Kind.LPOP), List.of("queue"), Duration.ofMillis(2))),
          Duration.ofSeconds(60));
      scene.cluster.simulation.runFor(Duration.ofMillis(50));
      scene
          .stale
          .node()
          .keyspace()
          .read(
              KEY,
              false,
              new Consistency(Level.Named.ALL, Level.Named.ALL),
              Completions.of(_ -> {}, _ -> {}));
      scene.cluster.simulation.runUntil(
          "the coordinator has it",
          Duration.ofSeconds(10),
          () -> scene.present().version().covers(concurrent.version()));
      scene.cluster.history.checkNoWriterWorksOnLess();
    });
  }

  @Test
  @Tag("slow")
  void collectionsSurviveFaultsWhileANodeJoins() {
    Seeds.run(
        Seeds.count(2, 2),
        simulation -> {
          Duration storm = Duration.ofSeconds(10);
          SimCluster cluster =
              SimCluster.of(simulation, 3)
                  .sloppy(simulation.schedule().variant("fallback nodes"))
                  .slowPercent(20)
                  .fixedShares()
                  .formed();
          Workload growing =
              new Workload(
                  List.of(Kind.XADD, Kind.XADD, Kind.XTRIM, Kind.XRANGE),
                  SimClient.keys("stream", 4),
                  Duration.ofMillis(40));
          Workload.start(cluster, Collections.nCopies(4, growing), storm.plusSeconds(3));
          simulation.runFor(Duration.ofSeconds(3));
          cluster.add().start();
          Faults.start(cluster, Faults.THAT_KEEP_DISKS, storm);
          simulation.runFor(storm);
          cluster.healAndFinishPlans();
          cluster.history.checkAllAnswered();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
          cluster.history.checkCollectionsAreWhatWasWritten(cluster);
        });
  }
}
