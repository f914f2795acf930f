package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.ElementRange;
import dev.rondo.storage.entry.Scores;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.tree.ElementRun;
import dev.rondo.storage.version.HybridClock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The life of snapshots. */
class RangeServiceTest {
  private static final Key KEY = new Key(0, new byte[] {'k'});
  private static final byte[] NOTHING = {};
  private static final byte[] ALL =
      ElementRange.encode(List.of(new ElementRange(NOTHING, NOTHING, 0, null)));

  private final AtomicLong nanos = new AtomicLong();
  private DiskStore store;
  private Replica replica;
  private RangeService service;

  @BeforeEach
  void open() {
    InstantSource clock = InstantSource.fixed(Instant.ofEpochSecond(1_700_000_000));
    store = HeapStores.open(4 << 20, clock, 1);
    replica =
        new Replica(
            store, clock, new HybridClock(clock), Deletions.KEEP_TOMBSTONE, ClockPruning.DEFAULT);
    service = new RangeService(replica, nanos::get);
    ElementEdits members = new ElementEdits();
    IntStream.range(0, 600).forEach(i -> members.add(Scores.encode(i)));
    write(Change.edit(true, DataType.SET, members));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void write(Change<Boolean> change) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    replica
        .keyspace()
        .update(
            KEY,
            Consistency.ONE,
            Update.ofVersion((_, _) -> change),
            Completions.of(done::complete, done::completeExceptionally));
    done.join();
  }

  private ReadMessages.RangesReply ask(int node, long snapshot, byte[] ranges) {
    CompletableFuture<Message> reply = new CompletableFuture<>();
    service.answer(
        new NodeId(node), new ReadMessages.ReadRanges(1, snapshot, KEY, ranges), reply::complete);
    return (ReadMessages.RangesReply) reply.join();
  }

  @Test
  void snapshotOutlivesItsKeyAndAMalformedRequest() {
    long snapshot = ask(1, 0, NOTHING).snapshot();
    write(Change.delete(true));
    assertThat(ask(1, snapshot, new byte[] {9}).status()).isEqualTo(Status.FAILED);
    assertThat(ElementRange.decode(ask(1, snapshot, ALL).contents()).getFirst().elements())
        .returns(600, ElementRun::size);
  }

  @Test
  void snapshotsAreLimitedUntilTheyAreReleasedOrIdle() {
    long[] snapshots =
        IntStream.rangeClosed(1, RangeService.MAX_SNAPSHOTS)
            .mapToLong(node -> ask(node, 0, NOTHING).snapshot())
            .toArray();
    assertThat(ask(99, 0, NOTHING).status()).isEqualTo(Status.OVERLOADED);
    ask(1, snapshots[0], NOTHING);
    assertThat(ask(99, 0, NOTHING).status()).isEqualTo(Status.OK);
    nanos.addAndGet(RangeService.IDLE_NANOS);
    service.tick();
    assertThat(ask(2, snapshots[1], ALL).status()).isEqualTo(Status.NOT_READY);
  }
}
