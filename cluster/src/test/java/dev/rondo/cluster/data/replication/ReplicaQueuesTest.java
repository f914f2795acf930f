package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replication.ReplicaQueues.Shipment;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardBatchReply;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardReply;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.SteppedIterations;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.request.coordinator.TestPeers.Sent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the records of a busy coordinator leave for each replica. */
final class ReplicaQueuesTest {
  private static final NodeId B = new NodeId(1);
  private static final NodeId C = new NodeId(2);
  private static final NodeId D = new NodeId(3);
  private static final NodeId FAR = new NodeId(4);
  private static final long DEFERRAL_MILLIS = ReplicaQueue.DEFERRAL_NANOS / 1_000_000;
  private static final long PERIOD_MILLIS = 100;

  private final SteppedIterations loop = new SteppedIterations();
  private final List<String> failed = new ArrayList<>();
  private TestPeers peers;
  private ReplicaQueues queues;

  private record Write(RecordRun records, Consumer<ReplicaAck> result) implements Outgoing {
    @Override
    public void answered(NodeId node, ReplicaAck written) {
      result.accept(written);
    }

    @Override
    public List<Write> split() {
      return List.of(this);
    }
  }

  @BeforeEach
  void becomeBusy() {
    peers = new TestPeers(InFlightLimits.DEFAULT);
    peers.far = Set.of(FAR);
    ReplicaClient client = new ReplicaClient(peers, peers.replica, peers.requests, peers.timers);
    queues = new ReplicaQueues(peers, peers.requests, peers.timers, loop, client, 1);
    assertThat(send(write("x", B, C), write("y", D, FAR))).hasSize(4);
    pass(PERIOD_MILLIS);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  /** A write that needs one of its replicas. */
  private Shipment write(String key, NodeId... replicas) {
    WriteRecord record = WriteRecord.of(new KeyedRow(TestPeers.key(key), new byte[1]));
    RecordRun run = new RecordRun(1, peers.timers.deadlineIn(2000), new BatchCodec.Item(1, record));
    Consumer<ReplicaAck> result =
        written -> {
          if (written != ReplicaAck.OK) {
            failed.add(key);
          }
        };
    return new Shipment(new Write(run, result), List.of(replicas), 1, false);
  }

  private static Shipment hidden(Shipment write) {
    return new Shipment(write.group(), write.replicas(), write.awaited(), true);
  }

  private List<String> send(Shipment... iteration) {
    queues.send(List.of(iteration));
    return answer(Status.OK);
  }

  private List<String> pass(long millis) {
    peers.pass(millis);
    queues.tick(peers.timers.nowNanos());
    return answer(Status.OK);
  }

  /** Answers what was sent, and returns the receiver and the keys of each batch. */
  private List<String> answer(Status status) {
    List<Sent> sent = peers.takeSent();
    sent.forEach(each -> peers.answerWrite(each, status));
    return sent.stream()
        .map(each -> " BCDF".charAt((int) each.to().actor()) + " " + TestPeers.keysOf(each))
        .toList();
  }

  @Test
  void replicaThatNoQuorumNeedsGetsOneBatchLater() {
    assertThat(send(write("a", B, C))).containsExactly("B [a]");
    assertThat(pass(DEFERRAL_MILLIS - 1)).isEmpty();
    assertThat(send(write("b", B, C))).containsExactly("B [b]");

    assertThat(pass(1)).containsExactly("C [a, b]");
    assertThat(queues.defersAny()).isFalse();
  }

  @Test
  void hiddenRecordsWaitForTheNextVisibleOneAtAnyLoad() {
    pass(1000);
    pass(PERIOD_MILLIS);
    var _ = queues.whileAnswering(C, 1, _ -> {});

    assertThat(send(hidden(write("intent", B, C)))).containsExactly("B [intent]");
    assertThat(send(write("effect", B, C))).containsExactly("C [intent, effect]", "B [effect]");
    assertThat(send(hidden(write("removal", B, C)))).containsExactly("B [removal]");
    assertThat(pass(DEFERRAL_MILLIS)).containsExactly("C [removal]");
  }

  @Test
  void writesThatOverlapInTimeMakeANodeBusy() {
    pass(1000);
    queues.send(List.of(write("a", B, C)));
    assertThat(send(write("b", B, C))).hasSize(4);
    pass(PERIOD_MILLIS);
    assertThat(send(write("c", B, C))).containsExactly("B [c]");
    assertThat(pass(DEFERRAL_MILLIS)).containsExactly("C [c]");
  }

  @Test
  void awaitedRecordTakesTheDeferredOnesAlongInOrder() {
    send(write("a", B, C));

    assertThat(send(write("b", C))).containsExactly("C [a, b]");
  }

  @Test
  void oneReplicaCompletesTheQuorumsOfSeveralPlacements() {
    assertThat(send(write("a", B, C), write("b", D, C))).containsExactly("C [a, b]");
  }

  @Test
  void writesThatFollowEachOtherMakeNoNodeBusy() {
    pass(1000);
    send(write("a", B));
    send(write("b", B));
    pass(PERIOD_MILLIS);

    assertThat(send(write("c", B, C))).containsExactly("B [c]", "C [c]");
  }

  @Test
  void nodeWithTheClientsGetsItsRecordsAtOnce() {
    ReplyTo replyTo = queues.whileAnswering(C, 2, _ -> {});
    ForwardBatchReply one =
        new ForwardBatchReply(1, List.of(new ForwardReply(0, Status.OK, new byte[0])));
    replyTo.send(one);
    pass(PERIOD_MILLIS - 1);
    assertThat(send(write("a", B, C))).containsExactly("C [a]");

    replyTo.send(one);
    assertThat(send(write("b", B, C))).containsExactly("B [a, b]");
  }

  @Test
  void silentReplicaIsNotReliedOn() {
    queues.send(List.of(write("a", B, C)));
    peers.takeSent();

    assertThat(pass(DEFERRAL_MILLIS)).containsExactly("C [a]");
    assertThat(send(write("b", B, C))).containsExactly("B [b]", "C [b]");
  }

  @Test
  void refusingReplicaIsNotReliedOn() {
    queues.send(List.of(write("a", B, C)));
    answer(Status.NOT_READY);

    assertThat(send(write("b", B, C))).containsExactlyInAnyOrder("B [b]", "C [a, b]");
  }

  @Test
  void otherDataCentreIsNotReliedOn() {
    assertThat(send(write("a", FAR, B))).containsExactly("F [a]", "B [a]");
  }

  /** The coordinator then keeps hints. */
  @Test
  void deferredRecordsFailWhenTheirReplicaIsSuspected() {
    send(write("a", B, C));
    peers.suspected = Set.of(C);

    assertThat(pass(DEFERRAL_MILLIS)).isEmpty();
    assertThat(failed).containsExactly("a");
  }
}
