package dev.rondo.cluster.request.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.SteppedIterations;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group of writes under leases, of which the coordinator has granted one to another node. */
final class WriteGroupTest {
  private static final NodeId B = new NodeId(1);
  private static final NodeId C = new NodeId(2);

  private final SteppedIterations loop = new SteppedIterations();
  private final List<String> answers = new ArrayList<>();
  private final List<WeakReference<Completion<String>>> clients = new ArrayList<>();
  private boolean isUpToDate = true;
  private TestPeers peers;
  private Replication replication;

  @BeforeEach
  void sendGroup() {
    peers = new TestPeers(InFlightLimits.DEFAULT);
    peers.replicas = List.of(TestPeers.SELF, B, C);
    replication =
        new Replication(
            peers,
            peers.requests,
            peers.timers,
            loop,
            new ReplicaClient(peers, peers.replica, peers.requests, peers.timers),
            (target, key, _) -> peers.hints.add(target + " " + key),
            TestSettings.of(false, 0),
            new ReplicaAvailability(peers, peers.requests, false),
            supersededFor(TestPeers.key("lost")),
            _ -> answers.add("rewritten"));
    replicate("held");
    replicate("lost");
    loop.commit();
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private SlotLeases supersededFor(Key key) {
    InvocationHandler leases =
        (_, method, arguments) ->
            switch (method.getName()) {
              case "isSuperseded" -> arguments[0].equals(key.slot());
              case "isUpToDate" -> isUpToDate;
              default -> method.invoke(SlotLeases.NONE, arguments);
            };
    return TestPeers.proxy(SlotLeases.class, leases);
  }

  private void replicate(String name) {
    replicate(name, Level.Named.QUORUM, 2000);
  }

  private void replicate(String name, Level level, long leftMillis) {
    Key key = TestPeers.key(name);
    WriteRecord record =
        WriteRecord.of(
            replication.rowOf(key, TestPeers.written(TestPeers.SELF.actor(), 1, "v"), null));
    Completion<String> client = Completions.of(answers::add, _ -> answers.add(name + " failed"));
    clients.add(new WeakReference<>(client));
    replication.replicate(
        new AppliedWrite<String>(
            AppliedWrite.Part.all(record),
            WriteAdmission.Request.of(List.of(key), level, peers.timers.deadlineIn(leftMillis)),
            new SlotLeases.Lease(1, 2),
            level.isMajorityOf(3),
            UnconfirmedKeys.UNTRACKED,
            name,
            null,
            client),
        peers.store.failedCommits());
  }

  @ParameterizedTest
  @CsvSource({
    "QUORUM, true, 2000, 1",
    "SERIAL, true, 2000, 1",
    "ONE, true, 2000, 2",
    "ALL, true, 2000, 2",
    "QUORUM, false, 2000, 2",
    "QUORUM, true, 50, 2"
  })
  void onlyAWriteThatNeedsAnyMajorityIsDeferredAndCountsAsUndelivered(
      Level.Named level, boolean upToDate, long leftMillis, int atOnce) {
    confirmAllAfter(0);
    confirmAllAfter(100);
    isUpToDate = upToDate;

    replicate("held", level, leftMillis);
    loop.commit();

    assertThat(peers.sent).hasSize(atOnce);
    confirmAllAfter(0);
    assertThat(answers).containsExactly("held", "lost failed", "held");
    assertThat(replication.isDeliveredBefore(Long.MAX_VALUE)).isEqualTo(atOnce == 2);
    confirmAllAfter(10);
    assertThat(replication.isDeliveredBefore(Long.MAX_VALUE)).isTrue();
  }

  private void confirmAllAfter(long millis) {
    peers.pass(millis);
    replication.queues().tick(peers.timers.nowNanos());
    peers.takeSent().forEach(batch -> peers.answerWrite(batch, Status.OK));
  }

  @Test
  void ownCopyCountsOnlyForTheSlotThatIsStillHeld() {
    peers.answerWrite(peers.sent.getFirst(), Status.OK);

    assertThat(answers).containsExactly("held", "lost failed");
  }

  @Test
  void answeredWritesThatWaitForTheLastReplicaKeepNothingOfTheirClients() {
    peers.answerWrite(peers.sent.getFirst(), Status.OK);

    System.gc();

    assertThat(replication.isDeliveredBefore(Long.MAX_VALUE)).isFalse();
    assertThat(clients).hasSize(2).allMatch(client -> client.refersTo(null));
  }

  @Test
  void recordIsSentAgainIfItsConnectionBreaksWhileTheReplicaIsLive() {
    peers.takeSent();
    peers.suspected = Set.of(C);
    peers.requests.disconnected(C);
    peers.requests.disconnected(B);

    peers.pass(20);
    peers.takeSent().forEach(write -> peers.answerWrite(write, Status.OK));

    assertThat(answers).containsExactly("held", "lost failed");
  }

  @Test
  void ownCopyDoesNotCountAfterItsSlotHasMovedAway() {
    confirmAllAfter(0);
    answers.clear();
    peers.replicas = TestPeers.REPLICAS;
    replicate("moved");
    loop.commit();

    peers.answerWrite(peers.sent.get(0), Status.OK);
    assertThat(answers).isEmpty();
    peers.answerWrite(peers.sent.get(1), Status.OK);
    assertThat(answers).containsExactly("moved");
  }

  @Test
  void onlyTheAcknowledgedWriteLeavesAHintAfterARefusedLease() {
    peers.answerWrite(peers.sent.get(0), Status.OK);
    peers.answerWrite(peers.sent.get(1), Status.SUPERSEDED);
    peers.pass(100);

    assertThat(peers.hints).containsExactly(C + " " + TestPeers.key("held"));
  }
}
