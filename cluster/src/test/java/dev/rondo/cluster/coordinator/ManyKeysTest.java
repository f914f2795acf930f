package dev.rondo.cluster.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.TestPeers.Sent;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.InFlightLimits;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.replication.Destination;
import dev.rondo.cluster.replication.EncodedEntry;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.replication.TransactionRows;
import dev.rondo.cluster.replication.TransactionWriter;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.Written;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How transactions with many keys reach the other replicas. */
class ManyKeysTest {
  private static final NodeId OTHER = new NodeId(1);
  private static final List<Key> KEYS =
      IntStream.range(0, 5_000).mapToObj(i -> TestPeers.key("{job}:" + i)).toList();

  @TempDir Path directory;
  private TestPeers peers;

  @BeforeEach
  void open() {
    peers = new TestPeers(directory, InFlightLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private ReplicaClient client() {
    return new ReplicaClient(peers, peers.replica, peers.requests);
  }

  /** Answers the only message that was sent, and returns its rows. */
  private List<KeyedRow> answer(Message.Status status) {
    List<Sent> sent = Awaitility.await().until(peers::takeSent, taken -> !taken.isEmpty());
    assertThat(sent).hasSize(1);
    Message.WriteAll write = (Message.WriteAll) sent.get(0).message();
    peers.requests.replied(OTHER, new Message.WriteReply(write.id(), status));
    return TransactionRows.decode(write.changes()).rows();
  }

  @Test
  void everyMessageHasAllRows() {
    Entry stored = TestPeers.written(1, 10, "value");
    EncodedEntry entry = EncodedEntry.whole(stored, peers.replica);
    for (Key key : KEYS) {
      CompletableFuture<Boolean> merged = new CompletableFuture<>();
      peers
          .replica
          .merges()
          .merge(key, stored, Completions.of(merged::complete, merged::completeExceptionally));
      merged.join();
    }
    TransactionWriter writer =
        new TransactionWriter(
            client(), Map.of(), KEYS.stream().collect(Collectors.toMap(key -> key, key -> entry)));
    List<Boolean> outcomes = new ArrayList<>();
    Completion<Boolean> noted = Completions.of(outcomes::add, cause -> outcomes.add(false));
    long deadline = peers.requests.deadlineIn(1_000);
    Consumer<Key> write =
        key ->
            writer.write(new Destination(OTHER, null, 5, deadline), key, entry, Written.to(noted));

    write.accept(KEYS.get(0)); // the replica is suspected before the other rows are written
    writer.send(List.of(), 5, deadline, noted);
    assertThat(answer(Message.Status.FAILED)).hasSameSizeAs(KEYS);

    KEYS.subList(0, 2).forEach(write); // it has returned
    assertThat(answer(Message.Status.NEEDS_ENTRY)).hasSameSizeAs(KEYS);
    assertThat(answer(Message.Status.OK)).hasSameSizeAs(KEYS);
    assertThat(outcomes).containsExactly(false, true, true);
  }

  private CompletableFuture<Boolean> takeOver(CoordinatorTakeover.Reader reader) {
    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    new CoordinatorTakeover(
            peers,
            peers.replica,
            SlotLeases.NONE,
            new UnconfirmedKeys(peers.replica, SlotLeases.NONE),
            client(),
            reader)
        .run(
            Writes.Request.of(KEYS, Level.Named.QUORUM, 0),
            null,
            guard -> ran.complete(true),
            Completions.<Boolean>of(ran::complete, ran::completeExceptionally));
    return ran;
  }

  @Test
  void aNewCoordinatorReadsManyKeysAtOnceAndStopsAtAFailure() {
    List<Completion<@Nullable Entry>> reads = new ArrayList<>();
    CompletableFuture<Boolean> ran = takeOver((request, done) -> reads.add(done));
    int atOnce = reads.size();
    assertThat(atOnce).isBetween(100, 1_000);

    reads.get(0).failure(new IllegalStateException("no answer"));
    reads.get(1).success(TestPeers.written(1, 10, "value"));
    assertThat(ran).isCompletedExceptionally();
    assertThat(reads).hasSize(atOnce);
  }

  @Test
  void readsThatCompleteAtOnceDoNotOverflowTheStack() {
    assertThat(takeOver((request, done) -> done.success(TestPeers.written(1, 10, "value"))))
        .succeedsWithin(Duration.ofSeconds(30));
  }
}
