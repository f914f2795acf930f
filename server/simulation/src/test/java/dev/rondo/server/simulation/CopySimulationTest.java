package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Commands that move a large collection, or a part of it, to a key of another slot. */
final class CopySimulationTest {

  private static final Key SOURCE = new Key(0, SimCommand.bytes("queue"));
  private static final Key TARGET = new Key(0, SimCommand.bytes("taken"));

  /** Enough for a tree in every store: only trees are copied in steps. */
  private static final int ITEMS = 140;

  private static final int ITEM_BYTES = 500;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A cluster with a list under the source key. */
  private static final class Scene {
    final SimCluster cluster;
    final List<String> items =
        IntStream.range(0, ITEMS).mapToObj(i -> i + "x".repeat(ITEM_BYTES)).toList();
    long sentBytes;

    Scene(Simulation simulation, int nodes) {
      cluster = SimCluster.of(simulation, nodes).slowPercent(20).fixedShares().formed();
      await(push(SOURCE, items));
      simulation.runFor(Duration.ofMillis(500));
      cluster.network.addTap((_, _, _, message) -> {
        if (message instanceof WriteMessages.Write
            || message instanceof WriteMessages.Batch
            || message instanceof ReadMessages.ReadReply
            || message instanceof ReadMessages.RangesReply) {
          int bytes = (int) MessageCodec.frame(message).tailBytes();
          assertThat(bytes).as("%s", message).isLessThan(ITEMS * ITEM_BYTES / 4);
          sentBytes += bytes;
        }
      });
    }

    SimMember replica(Key key, int place) {
      return cluster.member(
          (int) cluster.member(0).node().state().replicas(key.slot()).get(place).actor() - 1);
    }

    CompletableFuture<Boolean> push(Key key, List<String> values) {
      return begin(done ->
          replica(key, 0).node().keyspace().update(key, Consistency.QUORUM, pushing(values), done));
    }

    void await(CompletableFuture<Boolean> reply) {
      cluster.simulation.runUntil("the answer", LIMIT, reply::isDone);
      assertThat(reply).isCompletedWithValue(true);
    }

    void awaitPartOfCopy() {
      cluster.simulation.runUntil(
          "a part is sent", LIMIT, () -> sentBytes > ITEMS * ITEM_BYTES / 4);
    }

    void awaitEverywhere(Key key, List<String> expected) {
      cluster.simulation.runUntil(
          "all replicas have it",
          LIMIT,
          () ->
              IntStream.range(0, 3)
                  .allMatch(place -> itemsOf(replica(key, place).applied(key)).equals(expected)));
    }
  }

  private static CompletableFuture<Boolean> begin(Consumer<Completion<Boolean>> request) {
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    request.accept(Completions.of(reply::complete, reply::completeExceptionally));
    return reply;
  }

  private static Update<Boolean> pushing(List<String> values) {
    return (current, _) -> {
      byte[] position =
          current != null && current.elements() instanceof MapElements list
              ? list.key(list.size() - 1)
              : ListPositions.first();
      ElementEdits edits = new ElementEdits();
      for (String value : values) {
        position = ListPositions.after(position);
        edits.put(position, SimCommand.bytes(value));
      }
      return Change.edit(true, DataType.LIST, edits);
    };
  }

  private static CompletableFuture<Boolean> rename(SimMember at, Key from, Key to) {
    Transaction<Boolean> work =
        view -> {
          Entry source = Objects.requireNonNull(view.read(from));
          view.update(to, Update.ofVersion((_, _) -> Change.adopt(true, source, Entry.NO_EXPIRY)));
          return view.update(from, Update.ofVersion((_, _) -> Change.delete(true)));
        };
    return begin(done ->
        at.node()
            .keyspace()
            .transactInSteps(
                List.of(from, to),
                Consistency.QUORUM,
                Transaction.of(Transaction.Kind.MOVES, work),
                done));
  }

  private static CompletableFuture<Boolean> moveFirstItem(SimMember at) {
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    at.connect(Witness.NONE, Level.Named.QUORUM)
        .send(List.of("LMOVE queue taken LEFT RIGHT"), answer -> reply.complete(answer.isDone()));
    return reply;
  }

  private static List<String> itemsOf(@Nullable Entry entry) {
    return entry != null && entry.elements() instanceof MapElements list
        ? IntStream.range(0, list.size()).mapToObj(i -> SimCommand.text(list.value(i))).toList()
        : List.of();
  }

  private static void scenes(int nodes, Consumer<Scene> test) {
    Seeds.run(Seeds.count(2), simulation -> test.accept(new Scene(simulation, nodes)));
  }

  @Test
  void renameReplacesAKeyWithOtherReplicas() {
    scenes(
        5,
        scene -> {
          scene.await(scene.push(TARGET, List.of("replaced")));
          scene.await(rename(scene.replica(SOURCE, 0), SOURCE, TARGET));
          scene.awaitEverywhere(TARGET, scene.items);
          scene.awaitEverywhere(SOURCE, List.of());
          scene.await(rename(scene.replica(TARGET, 0), TARGET, SOURCE));
          scene.awaitEverywhere(SOURCE, scene.items);
        });
  }

  @Test
  void pushDuringRenameStaysUnderTheOldName() {
    scenes(
        3,
        scene -> {
          CompletableFuture<Boolean> renamed = rename(scene.replica(SOURCE, 0), SOURCE, TARGET);
          scene.awaitPartOfCopy();
          scene.await(scene.push(SOURCE, List.of("later")));
          scene.await(renamed);
          scene.awaitEverywhere(TARGET, scene.items);
          scene.awaitEverywhere(SOURCE, List.of("later"));
        });
  }

  @Test
  void replicaThatCrashesDuringRenameReceivesTheCopyLater() {
    scenes(
        3,
        scene -> {
          CompletableFuture<Boolean> renamed = rename(scene.replica(SOURCE, 0), SOURCE, TARGET);
          scene.awaitPartOfCopy();
          SimMember crashed = scene.replica(SOURCE, 2);
          crashed.crash();
          scene.await(renamed);
          crashed.start();
          scene.awaitEverywhere(TARGET, scene.items);
          scene.awaitEverywhere(SOURCE, List.of());
        });
  }

  @Test
  void renameOutlastsAShortSuspicion() {
    scenes(
        3,
        scene -> {
          CompletableFuture<Boolean> renamed = rename(scene.replica(SOURCE, 0), SOURCE, TARGET);
          scene.awaitPartOfCopy();
          List<SimMember> others = List.of(scene.replica(SOURCE, 1), scene.replica(SOURCE, 2));
          SimMember renaming = scene.replica(SOURCE, 0);
          others.forEach(SimMember::pause);
          scene.cluster.simulation.runUntil(
              "both are suspected", LIMIT, () -> renaming.node().members().live().size() == 1);
          others.forEach(SimMember::resume);
          scene.await(renamed);
          scene.awaitEverywhere(TARGET, scene.items);
        });
  }

  @Test
  void pushToTheNewNameWaitsForTheCopy() {
    scenes(
        3,
        scene -> {
          CompletableFuture<Boolean> renamed = rename(scene.replica(SOURCE, 0), SOURCE, TARGET);
          scene.awaitPartOfCopy();
          scene.await(scene.push(TARGET, List.of("later")));
          scene.await(renamed);
          scene.awaitEverywhere(
              TARGET, Stream.concat(scene.items.stream(), Stream.of("later")).toList());
        });
  }

  @Test
  void oldNameStaysWhenNoMajorityHasTheCopy() {
    scenes(
        3,
        scene -> {
          CompletableFuture<Boolean> renamed = rename(scene.replica(SOURCE, 0), SOURCE, TARGET);
          scene.awaitPartOfCopy();
          List<SimMember> others = List.of(scene.replica(SOURCE, 1), scene.replica(SOURCE, 2));
          others.forEach(SimMember::crash);
          scene.cluster.simulation.runUntil("the answer", LIMIT, renamed::isDone);
          assertThat(renamed).isCompletedExceptionally();
          others.forEach(SimMember::start);
          scene.awaitEverywhere(SOURCE, scene.items);
        });
  }

  @Test
  void movesOfItemsSendOnlyTheseAndLoseNoConcurrentPush() {
    scenes(
        5,
        scene -> {
          int moves = 10;
          List<String> left = new ArrayList<>(scene.items.subList(moves, ITEMS));
          List<CompletableFuture<Boolean>> replies = new ArrayList<>();
          for (int i = 0; i < moves; i++) {
            replies.add(moveFirstItem(scene.replica(SOURCE, 0)));
            scene.await(scene.push(SOURCE, List.of("job " + i)));
            left.add("job " + i);
          }
          replies.forEach(scene::await);
          scene.awaitEverywhere(TARGET, scene.items.subList(0, moves));
          scene.awaitEverywhere(SOURCE, left);
        });
  }
}
