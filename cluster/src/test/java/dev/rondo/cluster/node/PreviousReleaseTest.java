package dev.rondo.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.TestPeers;
import dev.rondo.cluster.forward.ForwardReceiver;
import dev.rondo.cluster.forward.MovedException;
import dev.rondo.cluster.forward.PeerForwarder;
import dev.rondo.cluster.forward.TooLongException;
import dev.rondo.cluster.peer.InFlightLimits;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.replication.BatchCodec;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.ForwardBatch;
import dev.rondo.cluster.transport.Message.ForwardReply;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node of protocol version 7 gets, and what becomes of its requests. */
final class PreviousReleaseTest {
  private static final int TIMEOUT_MILLIS = 2000;
  private static final long ID = 77;
  private static final NodeId OLD = new NodeId(1);
  private static final NodeId NEW = new NodeId(2);
  private static final byte[] BYTES = {1};

  private final List<Message> replies = new ArrayList<>();
  private TestPeers peers;
  private PreviousRelease previous;

  @BeforeEach
  void open(@TempDir Path directory) {
    peers = new TestPeers(directory, InFlightLimits.DEFAULT);
    peers.previous = Set.of(OLD);
    peers.replicas = List.of(OLD, NEW, TestPeers.SELF);
    previous = new PreviousRelease(peers, TIMEOUT_MILLIS);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private ForwardReceiver failWith(ClusterException cause, int timeoutMillis) {
    ForwardReceiver receiver =
        new ForwardReceiver(
            peers.requests,
            peers.iterations,
            (command, millis, lateMillis, done) -> done.failure(cause));
    PeerForwarder forwarder =
        new PeerForwarder(peers, peers.requests, peers.iterations, TIMEOUT_MILLIS);
    previous.run(
        receiver,
        forwarder,
        OLD,
        new Message.Forward(ID, 1, 3, timeoutMillis, BYTES),
        replies::add);
    return receiver;
  }

  private ForwardReply onlyReply() {
    assertThat(replies).hasSize(1);
    return (ForwardReply) replies.get(0);
  }

  private static byte[] transaction() {
    byte[] row = EntryCodec.encode(StoredRow.of(TestPeers.written(1, 5, "v")));
    return new WriteRecord(
            Map.of(),
            List.of(new KeyedRow(TestPeers.key("a"), row), new KeyedRow(TestPeers.key("b"), row)))
        .encode();
  }

  @Test
  void commandTravelsWithoutItsBatch() {
    ForwardBatch batch = new ForwardBatch(ID, 3, TIMEOUT_MILLIS, List.of(BYTES));

    assertThat(previous.asSent(NEW, batch)).isSameAs(batch);
    assertThat(previous.asSent(OLD, batch))
        .usingRecursiveComparison()
        .isEqualTo(new Message.Forward(ID, 1, 3, TIMEOUT_MILLIS, BYTES));
  }

  @Test
  void transactionTravelsWithoutItsBatch() {
    Message.Batch batch = new Message.Batch(ID, 4, 1, BatchCodec.of(9, transaction()));

    assertThat(previous.asSent(NEW, batch)).isSameAs(batch);
    assertThat(previous.asSent(OLD, batch))
        .usingRecursiveComparison()
        .isEqualTo(new Message.WriteAll(ID, 4, 9, transaction()));
  }

  @Test
  void receivedTransactionIsMerged() {
    PreviousRelease.write(
        peers.writeService(SlotLeases.NONE),
        OLD,
        new Message.WriteAll(ID, 1, 9, transaction()),
        replies::add);

    assertThat(replies).containsExactly(new Message.WriteReply(ID, Status.OK));
    assertThat(peers.replica.keyspace().size(0)).isEqualTo(2);
  }

  @Test
  void commandForAMovedSlotIsPassedOnWithItsTime() {
    peers.pass(10);

    ForwardReceiver receiver = failWith(new MovedException(NEW), TIMEOUT_MILLIS);

    assertThat(peers.sent).map(TestPeers.Sent::to).containsExactly(NEW);
    assertThat(receiver.isIdle()).isFalse();
    ForwardBatch passed = (ForwardBatch) peers.sent.get(0).message();
    assertThat(passed.sentMillis()).isEqualTo(3);
    peers.requests.replied(
        NEW,
        new Message.ForwardBatchReply(passed.id(), List.of(new ForwardReply(0, Status.OK, BYTES))));
    assertThat(onlyReply().status()).isEqualTo(Status.OK);
    assertThat(receiver.isIdle()).isTrue();
  }

  @Test
  void commandWithLittleTimeIsRefusedWithoutRedirection() {
    failWith(new MovedException(NEW), TIMEOUT_MILLIS / 2);

    assertThat(peers.sent).isEmpty();
    assertThat(onlyReply().status()).isEqualTo(Status.NOT_READY);
  }

  @Test
  void longReplyIsKnownByItsText() {
    failWith(new TooLongException(), TIMEOUT_MILLIS);

    assertThat(onlyReply().status()).isEqualTo(Status.NOT_READY);
    assertThat(onlyReply().reason()).isEqualTo("the reply is too long for one message");
    assertThat(((ForwardReply) previous.asReceived(onlyReply())).status())
        .isEqualTo(Status.TOO_LONG);
  }
}
