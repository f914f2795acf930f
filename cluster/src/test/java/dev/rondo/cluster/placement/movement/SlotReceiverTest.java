package dev.rondo.cluster.placement.movement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.replication.WriteService;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.repair.antientropy.SlotSync;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Patience;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What happens to the rows of a node whose join is cancelled. */
class SlotReceiverTest {
  private static final Key KEY = TestPeers.key("k");
  private static final NodeId OTHER = TestPeers.REPLICAS.getFirst();
  private static final TokenAllocator ALLOCATOR = new TokenAllocator(OTHER);
  private static final Topology WITHOUT =
      Topology.of(
          ALLOCATOR.create(TestPeers.REPLICAS.stream().map(SlotReceiverTest::node).toList(), 3));

  private TestPeers peers;
  private SlotReceiver receiver;
  private WriteService service;

  private static RingNode node(NodeId id) {
    return new RingNode(id, 1, "", "");
  }

  @BeforeEach
  void open() {
    peers = new TestPeers(InFlightLimits.DEFAULT);
    Scheduler scheduler =
        (_, _) -> {
          throw new AssertionError("nothing is tried again", null);
        };
    receiver =
        new SlotReceiver(
            new SlotReceiver.Dependencies(
                peers,
                peers.store,
                peers.replica,
                new SlotSync(
                    peers,
                    peers.replica,
                    peers.requests,
                    peers.timers,
                    scheduler,
                    RepairSettings.DEFAULT),
                peers.requests,
                peers.timers,
                scheduler,
                new KeptInMemory(),
                new KeptInMemory(),
                Runnable::run,
                1 << 20));
    service =
        new WriteService(
            peers,
            peers.replica,
            peers.requests,
            peers.timers,
            (_, _, _) -> false,
            receiver::writtenEarly,
            SlotLeases.NONE);
    receiver.follow(null, WITHOUT);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private void writeBy(Topology topology) {
    byte[] row = EntryCodec.encode(StoredRow.of(TestPeers.written(1, 5, "v")));
    WriteMessages.Write write = new WriteMessages.Write(7, topology.epoch(), KEY, row, null);
    CompletableFuture<Message.Reply> reply = new CompletableFuture<>();
    service.write(OTHER, write, reply::complete);
    assertThat(reply.join()).isEqualTo(new WriteMessages.WriteReply(7, Status.OK));
  }

  /** A node may learn that a plan was cancelled before it learns of the plan. */
  @Test
  void rowsOfUnknownCancelledPlanAreDropped() {
    Ring wider = ALLOCATOR.join(WITHOUT.ring(), node(TestPeers.SELF));
    Topology planned = WITHOUT.begin(Plan.Kind.JOIN, wider, List.of(), OTHER);
    writeBy(planned);
    assertThat(rows()).hasSize(1);
    Topology cancelled = planned.cancel(OTHER);
    receiver.follow(WITHOUT, cancelled);
    receiver.hintsAreDelivered(cancelled);
    Patience.await().atMost(Duration.ofSeconds(30)).until(() -> rows().isEmpty());
  }

  /** The previous release kept them after it had forgotten a node. */
  @Test
  void rowsOfSlotsThatWereLostWithoutAPlanAreDroppedAtTheStart() {
    Ring wider = ALLOCATOR.join(WITHOUT.ring(), node(TestPeers.SELF));
    writeBy(WITHOUT.begin(Plan.Kind.JOIN, wider, List.of(), OTHER));
    BitSet slots = new BitSet();
    slots.set(KEY.slot());
    peers.store.settle(slots, 1);

    receiver.follow(null, WITHOUT);
    receiver.hintsAreDelivered(WITHOUT);

    Patience.await().atMost(Duration.ofSeconds(30)).until(() -> rows().isEmpty());
  }

  /** Another thread may ask between the adoption of a topology and its listeners. */
  @Test
  void noPhaseIsDoneBeforeItsTopologyIsApplied() {
    Ring wider = ALLOCATOR.join(WITHOUT.ring(), node(TestPeers.SELF));
    Topology prepare = WITHOUT.begin(Plan.Kind.JOIN, wider, List.of(), OTHER);

    assertThat(receiver.isCleared(WITHOUT)).isTrue();
    assertThat(receiver.isCleared(prepare)).isFalse();
    assertThat(receiver.isComplete(WITHOUT)).isTrue();
    assertThat(receiver.isComplete(prepare.advance(OTHER))).isFalse();
  }

  private List<ScanChunk.Row> rows() {
    CompletableFuture<ScanChunk> chunk = new CompletableFuture<>();
    peers.store.scan(
        0,
        ScanChunk.END,
        10,
        new Completion<>() {
          @Override
          public void success(ScanChunk result) {
            chunk.complete(result);
          }

          @Override
          public void failure(Throwable cause) {
            chunk.completeExceptionally(cause);
          }
        });
    return chunk.join().rows();
  }
}
