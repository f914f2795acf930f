package dev.rondo.cluster.request.dispatch;

import static dev.rondo.cluster.request.coordinator.TestPeers.written;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.request.coordinator.TestPeers.Sent;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads that take long, of a node that is no replica itself. */
class ReplicatedReadTest {
  private static final Key KEY = TestPeers.key("k");
  private static final InFlightLimits FOUR = new InFlightLimits(4, 1 << 20, 100, 1 << 20);
  private static final Entry OLD = written(1, 10, "old");
  private static final Entry NEW = OLD.merge(written(2, 20, "new"));

  private TestPeers peers;
  private final List<String> answers = new ArrayList<>();

  @BeforeEach
  void open() {
    peers = new TestPeers(FOUR);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private ReplicatedKeyspace coordinator(int hedgePercent) {
    return peers.coordinator(3, hedgePercent, FOUR);
  }

  private void read(ReplicatedKeyspace coordinator, Consistency consistency) {
    coordinator.read(
        KEY,
        true,
        consistency,
        new Completion<>() {
          @Override
          public void success(@Nullable Entry entry) {
            answers.add(
                entry == null
                    ? "nothing"
                    : new String(entry.stringValue(), StandardCharsets.US_ASCII));
          }

          @Override
          public void failure(Throwable cause) {
            answers.add(
                cause instanceof ClusterException known ? known.kind().name() : cause.toString());
          }
        });
  }

  @Test
  void slowReadAsksAnotherReplica() {
    read(coordinator(5), Consistency.ONE);
    Sent first = peers.takeSent().getFirst();
    peers.pass(39);
    assertThat(peers.takeSent()).isEmpty();
    peers.pass(2);
    List<Sent> second = peers.takeSent();
    assertThat(second).hasSize(1);
    assertThat(second.getFirst().to()).isNotEqualTo(first.to());
    peers.answerRead(second.getFirst(), OLD);
    assertThat(answers).containsExactly("old");
  }

  @Test
  void replicaThatCatchesUpIsAskedAfterOverdueOnes() {
    peers.catchingUp = Set.of(new NodeId(3));
    read(coordinator(0), Consistency.QUORUM);
    peers.pass(41);
    peers.takeSent();
    read(coordinator(0), Consistency.QUORUM);
    assertThat(peers.takeSent()).extracting(Sent::to).containsExactly(new NodeId(1), new NodeId(2));
  }

  @Test
  void slowReadNeedsBudgetToAskAnotherReplica() {
    read(coordinator(0), Consistency.ONE);
    peers.takeSent();
    peers.pass(500);
    assertThat(peers.takeSent()).isEmpty();
    peers.pass(2000);
    assertThat(answers).containsExactly("UNAVAILABLE");
  }

  @Test
  void lateStaleReplicaIsRepaired() {
    read(coordinator(5), Consistency.ONE);
    Sent slow = peers.takeSent().getFirst();
    peers.pass(41);
    Sent quick = peers.takeSent().getFirst();
    peers.answerRead(quick, NEW);
    assertThat(answers).containsExactly("new");
    peers.answerRead(slow, OLD);
    List<Sent> repair = peers.takeSent();
    assertThat(repair).hasSize(1);
    assertThat(repair.getFirst().to()).isEqualTo(slow.to());
    assertThat(TestPeers.entryOf(repair.getFirst()).version()).isEqualTo(NEW.version());
    assertThat(answers).hasSize(1);
  }

  @Test
  void lateNewerEntryIsSentToOthers() {
    read(coordinator(5), Consistency.ONE);
    Sent slow = peers.takeSent().getFirst();
    peers.pass(41);
    Sent quick = peers.takeSent().getFirst();
    peers.answerRead(quick, OLD);
    peers.answerRead(slow, NEW);
    List<Sent> repair = peers.takeSent();
    assertThat(repair).hasSize(1);
    assertThat(repair.getFirst().to()).isEqualTo(quick.to());
    assertThat(TestPeers.entryOf(repair.getFirst()).version()).isEqualTo(NEW.version());
    assertThat(answers).containsExactly("old");
  }

  @Test
  void ignoresEqualLateAnswer() {
    read(coordinator(5), Consistency.ONE);
    Sent slow = peers.takeSent().getFirst();
    peers.pass(41);
    peers.answerRead(peers.takeSent().getFirst(), OLD);
    peers.answerRead(slow, OLD);
    assertThat(peers.takeSent()).isEmpty();
  }

  @Test
  void refusesRequestsBeyondLimit() {
    ReplicatedKeyspace coordinator = coordinator(0);
    while (answers.isEmpty()) {
      read(coordinator, Consistency.QUORUM);
    }
    assertThat(answers).containsExactly("OVERLOADED");
    assertThat(peers.requests.inFlight()).isEqualTo(8);
    peers.takeSent();
    coordinator.transact(
        List.of(KEY),
        Consistency.QUORUM,
        view -> view.update(KEY, (_, _) -> Change.delete("deleted")),
        new Completion<>() {
          @Override
          public void success(String result) {
            answers.add(result);
          }

          @Override
          public void failure(Throwable cause) {
            answers.add(((ClusterException) cause).kind().name());
          }
        });
    assertThat(answers).containsExactly("OVERLOADED", "OVERLOADED");
    assertThat(peers.takeSent()).isEmpty();
    peers.pass(2001);
    assertThat(peers.requests.inFlight()).isZero();
    answers.clear();
    read(coordinator, Consistency.ONE);
    assertThat(peers.takeSent()).hasSize(1);
  }
}
