package dev.rondo.cluster.request.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.SteppedIterations;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leaseholder, when its leases or its disk change between two steps of a request. */
final class LeaseholderTest {
  private static final Key KEY = TestPeers.key("k");
  private static final InFlightLimits LIMITS = new InFlightLimits(16, 1 << 20, 100, 1 << 24);
  private static final NodeId B = new NodeId(1);
  private static final NodeId C = new NodeId(2);

  private final SteppedIterations loop = new SteppedIterations();
  private final List<String> answers = new ArrayList<>();
  private long failedCommits;
  private boolean failsAfterChange;
  private boolean isUpToDate = true;
  private long term = 1;
  private int termLookUps;
  private Consistency consistency = Consistency.QUORUM;

  /** Runs as if on another thread, just before the lease is looked up. */
  private Runnable beforeLookUp = () -> {};

  private TestPeers peers;
  private ReplicatedKeyspace coordinator;

  @BeforeEach
  void open() {
    peers = new TestPeers(LIMITS, this::failing);
    peers.replicas = List.of(TestPeers.SELF, B, C);
    peers.fallbacks = List.of(new NodeId(3), new NodeId(4));
    peers.iterations = loop;
    peers.leases = held();
    coordinator = peers.coordinator(3, 0, LIMITS);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private Store failing(Store real) {
    return TestPeers.proxy(
        Store.class,
        (_, method, arguments) -> {
          if (method.getName().equals("mutate") && failsAfterChange) {
            Completion<?> done = (Completion<?>) arguments[2];
            StoreException failure = StoreException.io("a later batch", new IOException());
            arguments[2] = Completions.of(_ -> done.failure(failure), done::failure);
          }
          return method.getName().equals("failedCommits")
              ? failedCommits
              : method.invoke(real, arguments);
        });
  }

  private SlotLeases held() {
    return TestPeers.proxy(
        SlotLeases.class,
        (_, method, arguments) ->
            switch (method.getName()) {
              case "held", "renewed" -> {
                beforeLookUp.run();
                yield new SlotLeases.Lease(term, Long.MAX_VALUE);
              }
              case "areUsed" -> true;
              case "isUpToDate" -> isUpToDate;
              case "term" -> {
                termLookUps++;
                yield term;
              }
              case "hasGranted" -> true;
              default -> method.invoke(SlotLeases.NONE, arguments);
            });
  }

  private void update(Update<String> update) {
    coordinator.update(
        KEY, consistency, update, Completions.of(answers::add, _ -> answers.add("failed")));
  }

  private void set() {
    update((_, _) -> Change.putString("set", new byte[1]));
  }

  private void delete() {
    update((current, _) -> current == null ? Change.keep("absent") : Change.delete("deleted"));
  }

  @Test
  void deletionThatFailedAfterItWasAppliedIsNotReportedWithoutAMajority() {
    set();
    loop.commit();
    peers.takeSent().forEach(batch -> peers.answerWrite(batch, Message.Status.OK));
    failsAfterChange = true;
    delete();
    failsAfterChange = false;

    delete();
    loop.commit();

    assertThat(answers).containsExactly("set", "failed");
    assertThat(peers.sent)
        .isNotEmpty()
        .allMatch(sent -> sent.message() instanceof WriteMessages.Batch);
  }

  @Test
  void writeIsNotSentIfACommitFailsWhileItChangesThreads() {
    loop.onOtherThread(this::set);
    failedCommits++;

    loop.commit();

    assertThat(peers.sent).isEmpty();
    assertThat(answers).containsExactly("failed");
    assertThat(coordinator.isDeliveredBefore(Long.MAX_VALUE)).isTrue();
  }

  @Test
  void writeToASlotThatIsNotUpToDateReadsAnotherReplicaEvenIfAllAreSuspected() {
    isUpToDate = false;
    peers.suspected = Set.of(B, C);

    set();
    loop.commit();
    assertThat(peers.sent).isEmpty();

    peers.suspected = Set.of(B);
    peers.pass(50);
    assertThat(peers.sent)
        .isNotEmpty()
        .allMatch(sent -> sent.message() instanceof ReadMessages.ReadChanges);
  }

  @Test
  void fallbackNodesDoNotCountForLiveReplicasThatRefuseARecord() {
    set();
    loop.commit();

    peers.takeSent().forEach(batch -> peers.answerWrite(batch, Message.Status.OVERLOADED));
    peers.takeSent().forEach(kept -> peers.answerWrite(kept, Message.Status.OK));

    assertThat(answers).containsExactly("failed");
  }

  @Test
  void copiesInAnotherDataCentreDoNotLetFallbackNodesCount() {
    peers.far = Set.of(new NodeId(5), new NodeId(6), new NodeId(7));
    peers.replicas = Stream.concat(peers.replicas.stream(), peers.far.stream().sorted()).toList();
    consistency = new Consistency(Level.Named.LOCAL_QUORUM, Level.Named.LOCAL_QUORUM);
    set();
    loop.commit();

    for (TestPeers.Sent batch : peers.takeSent()) {
      boolean isFar = peers.far.contains(batch.to());
      peers.answerWrite(batch, isFar ? Message.Status.OK : Message.Status.OVERLOADED);
    }
    peers.takeSent().forEach(kept -> peers.answerWrite(kept, Message.Status.OK));

    assertThat(answers).containsExactly("failed");
  }

  @Test
  void writeIsRefusedIfItsOnlyOtherLiveReplicaIsFull() {
    peers.suspected = Set.of(C);
    while (peers.requests.hasRoomFor(B)) {
      set();
      loop.commit();
      peers.takeSent().stream()
          .filter(sent -> !sent.to().equals(B))
          .forEach(kept -> peers.answerWrite(kept, Message.Status.OK));
    }

    set();
    loop.commit();

    assertThat(answers).containsExactly("failed");
    assertThat(peers.sent).isEmpty();
  }

  @Test
  void transactionOnAllKeysReturnsNoValueWithoutAMajority() {
    peers.isLeader = true;
    set();
    CompletableFuture<Boolean> found = new CompletableFuture<>();
    CompletableFuture<Boolean> hasRun = new CompletableFuture<>();

    coordinator.transactExclusively(
        view -> hasRun.complete(true) && view.read(KEY) != null,
        Completions.of(found::complete, found::completeExceptionally));
    assertThat(hasRun.join()).isTrue();
    awaitStore();

    assertThat(found).isNotDone();
    loop.commit();
    peers.takeSent().forEach(batch -> peers.answerWrite(batch, Message.Status.OK));
    assertThat(found.join()).isTrue();
  }

  /** The store has one thread. */
  private void awaitStore() {
    CompletableFuture<Boolean> idle = new CompletableFuture<>();
    peers.store.execute(() -> true, Completions.of(idle::complete, idle::completeExceptionally));
    assertThat(idle.join()).isTrue();
  }

  private void look(Transaction.Kind kind, Level read, Level write) {
    coordinator.transact(
        List.of(KEY, TestPeers.key("{k}2")),
        new Consistency(read, write),
        Transaction.of(kind, view -> "found " + (view.read(KEY) != null)),
        Completions.of(answers::add, cause -> answers.add(cause.getMessage())));
  }

  @ParameterizedTest
  @CsvSource({"QUORUM, ONE", "TWO, ONE", "LOCAL_QUORUM, ONE", "QUORUM, LOCAL_ONE"})
  void snapshotWaitsForAMajorityWhateverTheLevelOfWrites(Level.Named read, Level.Named write) {
    set();

    look(Transaction.Kind.READS, read, write);

    assertThat(answers).isEmpty();
    loop.commit();
    peers.takeSent().forEach(batch -> peers.answerWrite(batch, Message.Status.OK));
    assertThat(answers).containsExactlyInAnyOrder("set", "found true");
  }

  @Test
  void fallbackNodesDoNotCountForASnapshot() {
    peers.leases = SlotLeases.NONE;
    coordinator = peers.coordinator(3, 0, LIMITS);
    peers.suspected = Set.of(B, C);

    look(Transaction.Kind.READS, Level.Named.QUORUM, Level.Named.QUORUM);
    peers.pass(2000);

    assertThat(answers)
        .containsExactly("read=QUORUM cannot be met: 1 of 3 replicas can be reached");
  }

  @ParameterizedTest
  @CsvSource({
    "READS, QUORUM, ALL,    found false",
    "READS, ALL,    QUORUM, read=ALL cannot be met: 2 of 3 replicas can be reached",
    "READS_AS_WRITER, QUORUM, ALL,    write=ALL cannot be met: 2 of 3 replicas can be reached",
    "READS_AS_WRITER, ALL,    QUORUM, found false"
  })
  void snapshotHasTheLevelOfReadsUnlessItReadsAsAWriter(
      Transaction.Kind kind, Level.Named read, Level.Named write, String answer) {
    peers.suspected = Set.of(C);
    peers.fallbacks = List.of();

    look(kind, read, write);
    peers.pass(2000);

    assertThat(answers).containsExactly(answer);
  }

  @Test
  void readAsksTheReplicasIfTheLeaseIsRegainedAfterTheRowWasRead() {
    beforeLookUp =
        () -> {
          term = 2;
          isUpToDate = false;
        };

    coordinator.read(
        KEY,
        true,
        Consistency.QUORUM,
        Completions.of(_ -> answers.add("read"), _ -> answers.add("failed")));

    assertThat(answers).isEmpty();
    assertThat(peers.sent).isNotEmpty();
  }

  @Test
  void readOfManySlotsLooksUpEachTermAFewTimes() {
    List<Key> keys = IntStream.range(0, 100).mapToObj(i -> TestPeers.key("k" + i)).toList();
    CompletableFuture<Long> missing = new CompletableFuture<>();
    coordinator.transact(
        keys,
        consistency,
        Transaction.of(
            Transaction.Kind.READS,
            view -> keys.stream().filter(key -> view.lookUp(key) == null).count()),
        Completions.of(missing::complete, missing::completeExceptionally));
    loop.commit();

    assertThat(missing).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(100L);
    assertThat(termLookUps).isBetween(keys.size(), 11 * keys.size());
  }
}
