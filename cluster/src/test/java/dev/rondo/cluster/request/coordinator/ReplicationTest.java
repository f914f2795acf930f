package dev.rondo.cluster.request.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.SteppedIterations;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.coordinator.TestPeers.Sent;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a coordinator sends its writes in batches, and what it makes of the replies. */
final class ReplicationTest {
  private static final InFlightLimits LIMITS = new InFlightLimits(2000, 1 << 24, 4000, 1 << 25);
  private static final NodeId B = new NodeId(1);
  private static final NodeId C = new NodeId(2);

  private final SteppedIterations loop = new SteppedIterations();
  private final List<String> answers = new ArrayList<>();
  private TestPeers peers;
  private ReplicatedKeyspace coordinator;

  @BeforeEach
  void open() {
    peers = new TestPeers(LIMITS);
    peers.replicas = List.of(TestPeers.SELF, B, C);
    peers.iterations = loop;
    coordinator = peers.coordinator(3, 0, LIMITS);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private void set(String... keys) {
    for (String key : keys) {
      set(key, 10, Level.Named.QUORUM);
    }
  }

  private void set(String key, int bytes, Level level) {
    int before = peers.sent.size();
    coordinator.update(
        TestPeers.key(key),
        new Consistency(level, level),
        (_, _) -> Change.putString(key, new byte[bytes]),
        Completions.of(answers::add, _ -> answers.add(key + " failed")));
    // without a lease the coordinator first asks what it has missed
    while (peers.sent.size() > before) {
      peers.answerRead(peers.sent.remove(before), null);
    }
  }

  private List<Sent> commit() {
    loop.commit();
    return peers.takeSent();
  }

  private boolean isDelivered() {
    return coordinator.isDeliveredBefore(peers.epoch() + 1);
  }

  private static List<Sent> to(NodeId node, List<Sent> sent) {
    return sent.stream().filter(each -> each.to().equals(node)).toList();
  }

  private void confirm(Sent batch) {
    reply(batch, new byte[0]);
  }

  private void confirmExcept(Sent batch, int record, Status status) {
    byte code = (byte) List.of(Status.values()).indexOf(status);
    reply(batch, ByteBuffer.allocate(5).putInt(record).put(code).array());
  }

  private void reply(Sent batch, byte[] exceptions) {
    long id = ((WriteMessages.Batch) batch.message()).id();
    peers.requests.replied(batch.to(), new WriteMessages.BatchReply(id, exceptions));
  }

  @Test
  void writesOfAnIterationLeaveTogetherAfterItsCommit() {
    set("a", "b", "c");
    assertThat(peers.sent).isEmpty();

    List<Sent> sent = commit();

    assertThat(sent).map(Sent::to).containsExactly(B, C);
    assertThat(sent).map(TestPeers::keysOf).containsOnly("[a, b, c]");
    assertThat(answers).isEmpty();
    confirm(sent.get(1));
    assertThat(answers).containsExactly("a", "b", "c");
  }

  @Test
  void noReplicaGetsAWriteThatTheCoordinatorCouldNotCommit() {
    set("a", "b");

    loop.failCommit();
    peers.pass(3000);

    assertThat(peers.sent).isEmpty();
    assertThat(peers.hints).isEmpty();
    assertThat(answers).containsExactly("a failed", "b failed");
  }

  @Test
  void eachWriteOfABatchWaitsForItsOwnLevel() {
    set("all", 10, Level.Named.ALL);
    set("quorum", 10, Level.Named.QUORUM);
    set("one", 10, Level.Named.ONE);

    List<Sent> sent = commit();

    assertThat(answers).containsExactly("one");
    confirm(sent.get(0));
    assertThat(answers).containsExactly("one", "quorum");
    confirm(sent.get(1));
    assertThat(answers).containsExactly("one", "quorum", "all");
  }

  @Test
  void writesOfMixedLevelsKeepTheirOrder() {
    set("a", "b");
    set("all", 10, Level.Named.ALL);
    set("c");

    List<Sent> sent = commit();

    assertThat(sent).map(TestPeers::keysOf).containsOnly("[a, b, all, c]");
    confirmExcept(sent.get(0), 3, Status.NOT_READY);
    assertThat(answers).containsExactly("a", "b");
    confirm(sent.get(1));
    assertThat(answers).containsExactly("a", "b", "all", "c");
  }

  @Test
  void confirmationAfterARefusalCountsForEachWriteOfTheGroup() {
    set("a", "b", "c");
    List<Sent> sent = commit();
    confirmExcept(sent.get(0), 1, Status.NOT_READY);
    assertThat(isDelivered()).isFalse();

    confirm(sent.get(1));

    assertThat(answers).containsExactly("a", "c", "b");
    assertThat(isDelivered()).isTrue();
  }

  @Test
  void groupThatSplitsKeepsItsEarlierConfirmation() {
    set("a", 10, Level.Named.ALL);
    set("b", 10, Level.Named.ALL);
    List<Sent> sent = commit();
    confirm(sent.get(0));

    confirmExcept(sent.get(1), 0, Status.NOT_READY);

    assertThat(answers).containsExactly("a failed", "b");
    assertThat(peers.hints).containsExactly(C + " " + TestPeers.key("a"));
    assertThat(isDelivered()).isTrue();
  }

  @Test
  void groupThatSplitsAfterItsQuorumAnswersNoWriteTwice() {
    set("a", "b");
    List<Sent> sent = commit();
    confirm(sent.get(0));

    confirmExcept(sent.get(1), 1, Status.SLOW);
    assertThat(isDelivered()).isFalse();
    peers.answerWrite(peers.takeSent().get(0), Status.OK);

    assertThat(answers).containsExactly("a", "b");
    assertThat(isDelivered()).isTrue();
  }

  @Test
  void writeCountsAsUndeliveredWhileItChangesThreads() {
    loop.onOtherThread(() -> set("a"));

    assertThat(isDelivered()).isFalse();
    commit().forEach(this::confirm);
    assertThat(answers).containsExactly("a");
    assertThat(isDelivered()).isTrue();
  }

  @Test
  void unconfirmedBatchDelaysPurgesAndChangesOfTheRing() {
    set("a", "b");
    List<Sent> sent = commit();
    confirm(sent.get(0));
    peers.pass(100);

    assertThat(peers.requests.hasWriteOlderThan(50)).isTrue();
    assertThat(isDelivered()).isFalse();
    confirm(sent.get(1));
    assertThat(peers.requests.hasWriteOlderThan(50)).isFalse();
    assertThat(isDelivered()).isTrue();
  }

  @Test
  void replyConfirmsNoEarlierBatch() {
    set("lost");
    commit();
    set("arrived");

    commit().forEach(this::confirm);

    assertThat(answers).containsExactly("arrived");
  }

  @Test
  void refusedRecordBecomesAHintAndTheOthersAreConfirmed() {
    set("a", "b", "c");

    confirmExcept(commit().getFirst(), 1, Status.NOT_READY);

    assertThat(answers).containsExactly("a", "c");
    assertThat(peers.hints).containsExactly(B + " " + TestPeers.key("b"));
  }

  @Test
  void supersededRecordLeavesNoHint() {
    set("a", "b");

    commit().forEach(batch -> confirmExcept(batch, 0, Status.SUPERSEDED));
    peers.pass(100);

    assertThat(answers).containsExactly("b", "a failed");
    assertThat(peers.hints).isEmpty();
  }

  @Test
  void brokenConnectionLeavesAHintForEachRecord() {
    set("a", "b");
    confirm(commit().getFirst());

    peers.requests.disconnected(C);

    assertThat(peers.hints)
        .containsExactly(C + " " + TestPeers.key("a"), C + " " + TestPeers.key("b"));
  }

  @Test
  void malformedReplyConfirmsNothing() {
    set("a");

    commit().forEach(batch -> confirmExcept(batch, 1, Status.OK_LEASEHOLDER));

    assertThat(answers).containsExactly("a failed");
  }

  @Test
  void slowRecordIsSentAgainAlone() {
    set("a", "slow", "c");

    confirmExcept(commit().getFirst(), 1, Status.SLOW);

    assertThat(answers).containsExactly("a", "c");
    List<Sent> again = peers.takeSent();
    assertThat(again).map(TestPeers::keysOf).containsExactly("slow");
    peers.answerWrite(again.getFirst(), Status.OK);
    assertThat(answers).endsWith("slow");
  }

  @Test
  void largeRecordTravelsAloneAndOvertakesNone() {
    set("a");
    set("large", 100_000, Level.Named.QUORUM);
    set("c");

    assertThat(to(B, commit())).map(TestPeers::keysOf).containsExactly("[a]", "large", "[c]");
  }

  @Test
  void batchesAreBounded() {
    IntStream.range(0, 600).forEach(i -> set("k" + i));

    assertThat(to(B, commit()))
        .map(batch -> ((WriteMessages.Batch) batch.message()).count())
        .containsExactly(512, 88);
  }

  @Test
  void stoppedReplicaDelaysNoReplyAndFillsNoMemory() {
    int writes = 0;
    while (writes < 3 * LIMITS.requestsPerNode()) {
      for (int i = 0; i < 100; i++) {
        set("k" + writes++, 10, Level.Named.ONE);
      }
      to(B, commit()).forEach(this::confirm);
    }

    assertThat(answers).hasSize(writes).noneMatch(answer -> answer.endsWith("failed"));
    assertThat(peers.requests.inFlight()).isEqualTo(LIMITS.requestsPerNode());
    peers.pass(3000);
    assertThat(peers.hints).hasSize(writes);
  }
}
