package dev.rondo.cluster.placement.movement;

import static dev.rondo.storage.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.repair.antientropy.SlotSync;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.ring.Movement;
import dev.rondo.storage.store.ScanChunk;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which of the replicas 1, 2 and 3 are asked for slots that node 2 gives away. */
class SlotFetchTest {
  private static final Movement RUN =
      new Movement(
          0, 9, Optional.of(new NodeId(2)), Optional.of(TestPeers.SELF), TestPeers.REPLICAS);

  private TestPeers peers;
  private SlotFetch fetch;

  private void start(NodeId... gone) {
    peers = new TestPeers(InFlightLimits.DEFAULT);
    Scheduler scheduler =
        (delayMillis, task) -> {
          peers.pass(delayMillis);
          task.run();
          return () -> {};
        };
    SlotReceiver.Dependencies dependencies =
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
            1 << 20);
    fetch = new SlotFetch(dependencies, () -> true, 1, List.of(RUN), List.of(gone));
    fetch.start();
  }

  @AfterEach
  void close() {
    peers.close();
  }

  /** Answers the only open request, and returns its node and kind. */
  private String answer(Status status) {
    List<TestPeers.Sent> sent = await().until(peers::takeSent, some -> !some.isEmpty());
    assertThat(sent).hasSize(1);
    NodeId asked = sent.getFirst().to();
    if (sent.getFirst().message() instanceof RingMessages.FetchBodies bodies) {
      peers.requests.replied(
          asked,
          new RingMessages.FetchBodiesReply(bodies.id(), status, ScanChunk.END, 1, 0, new byte[0]));
      return asked.actor() + " BODIES";
    }
    if (sent.getFirst().message() instanceof RepairMessages.Hashes roots) {
      byte[] empty = new byte[RUN.slots() * Long.BYTES];
      peers.requests.replied(asked, new RepairMessages.HashesReply(roots.id(), status, empty));
      return asked.actor() + " ROOTS";
    }
    Message.Request request = (Message.Request) sent.getFirst().message();
    peers.requests.replied(
        asked, new RingMessages.FetchRowsReply(request.id(), status, ScanChunk.END, new byte[0]));
    return asked.actor()
        + " "
        + (request instanceof RingMessages.FetchRows rows ? rows.kind() : "UNLOGGED");
  }

  private void assertCompletes() {
    assertThat(peers.takeSent()).isEmpty();
    await().until(fetch::isComplete);
  }

  private void assertSyncsWithAll() {
    assertThat(Stream.generate(() -> answer(Status.OK)).limit(3).toList())
        .containsExactly("2 ROOTS", "1 ROOTS", "3 ROOTS");
    assertCompletes();
  }

  @Test
  void rowsComeFromTheGivingNodeAndThenAllReplicasAreSynced() {
    start();
    assertThat(answer(Status.FAILED)).isEqualTo("1 BODIES");
    assertThat(answer(Status.OK)).isEqualTo("2 FULL_OR_OFFER");
    assertSyncsWithAll();
  }

  @Test
  void oneReplicaMustSendAllRows() {
    start();
    assertThat(answer(Status.FAILED)).isEqualTo("1 BODIES");
    assertThat(answer(Status.FAILED)).isEqualTo("2 FULL_OR_OFFER");
    assertThat(answer(Status.FAILED)).isEqualTo("1 FULL_OR_OFFER");
    assertThat(answer(Status.FAILED)).isEqualTo("3 FULL_OR_OFFER");
    assertThat(answer(Status.FAILED)).isEqualTo("2 FULL_OR_OFFER");
    assertThat(answer(Status.OK)).isEqualTo("1 FULL_OR_OFFER");
    assertSyncsWithAll();
  }

  @Test
  void afterTheBodiesOnlyTheOtherRowsAreCopied() {
    start();
    assertThat(answer(Status.OK)).isEqualTo("1 BODIES");
    assertThat(answer(Status.OK)).isEqualTo("2 UNLOGGED");
    assertSyncsWithAll();
  }

  @Test
  void failedSyncIsRetried() {
    start();
    assertThat(answer(Status.OK)).isEqualTo("1 BODIES");
    assertThat(answer(Status.OK)).isEqualTo("2 UNLOGGED");
    assertThat(answer(Status.NOT_READY)).isEqualTo("2 ROOTS");
    assertSyncsWithAll();
  }

  @Test
  void unreadableRowsOfTheLastSurvivorDoNotStopThePlan() {
    start(new NodeId(1), new NodeId(2));
    assertThat(answer(Status.FAILED)).isEqualTo("3 BODIES");
    assertThat(answer(Status.FAILED)).isEqualTo("3 FULL_OR_OFFER");
    assertThat(answer(Status.OK)).isEqualTo("3 ROOTS");
    assertCompletes();
  }
}
