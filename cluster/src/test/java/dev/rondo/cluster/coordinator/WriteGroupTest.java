package dev.rondo.cluster.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.InFlightLimits;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.quorum.ReplicaAvailability;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.cluster.transport.SteppedIterations;
import dev.rondo.storage.key.Key;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of writes under leases, of which the coordinator has granted one to another node. */
final class WriteGroupTest {
  private static final NodeId B = new NodeId(1);
  private static final NodeId C = new NodeId(2);

  private final SteppedIterations loop = new SteppedIterations();
  private final List<String> answers = new ArrayList<>();
  private TestPeers peers;
  private Replication replication;

  @BeforeEach
  void sendGroup(@TempDir Path directory) {
    peers = new TestPeers(directory, InFlightLimits.DEFAULT);
    peers.replicas = List.of(TestPeers.SELF, B, C);
    replication =
        new Replication(
            peers,
            peers.requests,
            loop,
            new ReplicaClient(peers, peers.replica, peers.requests),
            (target, key, row) -> peers.hints.add(target + " " + key),
            false,
            new ReplicaAvailability(peers, peers.requests, false),
            supersededFor(TestPeers.key("lost")));
    replicate("held");
    replicate("lost");
    loop.commit();
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private static SlotLeases supersededFor(Key key) {
    InvocationHandler leases =
        (proxy, method, arguments) ->
            method.getName().equals("isSuperseded")
                ? arguments[0].equals(key.slot())
                : method.invoke(SlotLeases.NONE, arguments);
    return (SlotLeases)
        Proxy.newProxyInstance(
            SlotLeases.class.getClassLoader(), new Class<?>[] {SlotLeases.class}, leases);
  }

  private void replicate(String name) {
    Key key = TestPeers.key(name);
    WriteRecord record =
        WriteRecord.of(
            replication.rowOf(key, TestPeers.written(TestPeers.SELF.actor(), 1, "v"), null));
    replication.replicate(
        new AppliedWrite<String>(
            AppliedWrite.Part.all(record),
            Writes.Request.of(List.of(key), Level.Named.QUORUM, peers.requests.deadlineIn(2000)),
            new SlotLeases.Lease(1, 2, 0),
            UnconfirmedKeys.UNTRACKED,
            name,
            Completions.of(answers::add, cause -> answers.add(name + " failed"))));
  }

  @Test
  void ownCopyCountsOnlyForTheSlotThatIsStillHeld() {
    peers.answerWrite(peers.sent.get(0), Status.OK);

    assertThat(answers).containsExactly("held", "lost failed");
  }

  @Test
  void onlyTheAcknowledgedWriteLeavesAHintAfterARefusedLease() {
    peers.answerWrite(peers.sent.get(0), Status.OK);
    peers.answerWrite(peers.sent.get(1), Status.SUPERSEDED);
    peers.pass(100);

    assertThat(peers.hints).containsExactly(C + " " + TestPeers.key("held"));
  }
}
