package dev.rondo.cluster.request.coordinator;

import static dev.rondo.storage.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.data.replication.Destination;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.coordinator.TestPeers.Sent;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How transactions with many keys reach the other replicas. */
class ManyKeysTest {
  private static final NodeId OTHER = new NodeId(1);
  private static final List<Key> KEYS =
      IntStream.range(0, 5_000).mapToObj(i -> TestPeers.key("{job}:" + i)).toList();

  private TestPeers peers;

  @BeforeEach
  void open() {
    peers = new TestPeers(InFlightLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private ReplicaClient client() {
    return new ReplicaClient(peers, peers.replica, peers.requests, peers.timers);
  }

  /** Answers the only message that was sent, and returns its rows. */
  private List<KeyedRow> answer(Message.Status status) {
    List<Sent> sent = await().until(peers::takeSent, taken -> !taken.isEmpty());
    assertThat(sent).hasSize(1);
    WriteMessages.Batch write = (WriteMessages.Batch) sent.getFirst().message();
    peers.requests.replied(OTHER, new WriteMessages.WriteReply(write.id(), status));
    return BatchCodec.decode(write).getFirst().record().rows();
  }

  @Test
  void everyMessageHasAllRows() {
    Entry stored = TestPeers.written(1, 10, "value");
    byte[] row = client().encode(stored).bytes();
    for (Key key : KEYS) {
      CompletableFuture<Boolean> merged = new CompletableFuture<>();
      peers
          .replica
          .merges()
          .merge(
              key,
              stored,
              UnaryOperator.identity(),
              Completions.of(merged::complete, merged::completeExceptionally));
      merged.join();
    }
    WriteRecord record =
        new WriteRecord(Map.of(), KEYS.stream().map(key -> new KeyedRow(key, row)).toList());
    List<ReplicaAck> outcomes = new ArrayList<>();
    client()
        .write(
            new Destination(OTHER, null, 5, peers.timers.deadlineIn(1_000)), record, outcomes::add);
    assertThat(answer(Message.Status.NEEDS_ENTRY)).hasSameSizeAs(KEYS);
    assertThat(answer(Message.Status.OK)).hasSameSizeAs(KEYS);
    assertThat(outcomes).containsExactly(ReplicaAck.OK);
  }

  private CompletableFuture<Boolean> takeOver(CoordinatorTakeover.Reader reader) {
    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    new CoordinatorTakeover(peers, peers.replica, peers.requests, SlotLeases.NONE, client(), reader)
        .run(
            WriteAdmission.Request.of(KEYS, Level.Named.QUORUM, 0),
            null,
            () -> ran.complete(true),
            Completions.<Boolean>of(ran::complete, ran::completeExceptionally));
    return ran;
  }

  @Test
  void aNewCoordinatorReadsManyKeysAtOnceAndStopsAtAFailure() {
    List<Completion<@Nullable Entry>> reads = new ArrayList<>();
    CompletableFuture<Boolean> ran = takeOver((_, done) -> reads.add(done));
    int atOnce = reads.size();
    assertThat(atOnce).isBetween(100, 1_000);

    reads.get(0).failure(new IllegalStateException("no answer"));
    reads.get(1).success(TestPeers.written(1, 10, "value"));
    assertThat(ran).isCompletedExceptionally();
    assertThat(reads).hasSize(atOnce);
  }

  @Test
  void readsThatCompleteAtOnceDoNotOverflowTheStack() {
    assertThat(takeOver((_, done) -> done.success(TestPeers.written(1, 10, "value"))))
        .succeedsWithin(Duration.ofSeconds(30));
  }
}
