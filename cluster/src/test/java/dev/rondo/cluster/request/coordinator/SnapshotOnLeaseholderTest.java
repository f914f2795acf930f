package dev.rondo.cluster.request.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.replica.RowAges;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.SteppedIterations;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.lang.reflect.InvocationHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leaseholder reads several keys without a transaction, and still sees one moment. */
final class SnapshotOnLeaseholderTest {
  private static final Key A = TestPeers.key("{k}a");
  private static final Key B = TestPeers.key("{k}b");
  private static final List<Key> BOTH = List.of(A, B);

  private final SteppedIterations loop = new SteppedIterations();
  private final AtomicLong nanos = new AtomicLong();
  private int transactions;

  /** Runs once, as if on another thread, after the reader has taken A and before it takes B. */
  private Runnable betweenKeys = () -> {};

  private TestPeers peers;
  private ReplicatedKeyspace leaseholder;

  @BeforeEach
  void open() {
    peers = new TestPeers(InFlightLimits.DEFAULT, this::observed);
    peers.replicas = List.of(TestPeers.SELF, new NodeId(1), new NodeId(2));
    peers.iterations = loop;
    peers.leases = held();
    peers.replica.ages(new RowAges(nanos::incrementAndGet, _ -> 0));
    leaseholder = peers.coordinator(3, 0, InFlightLimits.DEFAULT);
    set(A, "1");
    set(B, "1");
    confirm();
    becomeOld();
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private Store observed(Store real) {
    return TestPeers.proxy(
        Store.class,
        (_, method, arguments) -> {
          transactions += method.getName().equals("transact") ? 1 : 0;
          Object result = method.invoke(real, arguments);
          if (method.getName().equals("readInMemory") && arguments[0].equals(A)) {
            Runnable once = betweenKeys;
            betweenKeys = () -> {};
            once.run();
          }
          return result;
        });
  }

  private static SlotLeases held() {
    return TestPeers.proxy(
        SlotLeases.class,
        (self, method, arguments) ->
            switch (method.getName()) {
              case "held", "renewed" -> new SlotLeases.Lease(1, Long.MAX_VALUE);
              case "heldNow", "leasesNow" ->
                  InvocationHandler.invokeDefault(self, method, arguments);
              case "areUsed", "isUpToDate", "hasGranted" -> true;
              case "term" -> 1L;
              case "ageOfTermsNanos" -> Long.MAX_VALUE;
              default -> method.invoke(SlotLeases.NONE, arguments);
            });
  }

  private void becomeOld() {
    nanos.addAndGet(1_000_000);
  }

  private static Update<Boolean> putting(String value) {
    return (_, _) -> Change.putString(true, value.getBytes(StandardCharsets.US_ASCII));
  }

  private void set(Key key, String value) {
    leaseholder.update(
        key, Consistency.QUORUM, putting(value), completing(new CompletableFuture<>()));
  }

  private void confirm() {
    loop.commit();
    peers.takeSent().forEach(batch -> peers.answerWrite(batch, Message.Status.OK));
  }

  private static <T> Completion<T> completing(CompletableFuture<T> result) {
    return Completions.of(result::complete, result::completeExceptionally);
  }

  private CompletableFuture<String> read(Transaction.Kind kind) {
    CompletableFuture<String> values = new CompletableFuture<>();
    leaseholder.transact(
        BOTH,
        Consistency.QUORUM,
        Transaction.of(kind, view -> valueOf(view.read(A)) + " " + valueOf(view.read(B))),
        completing(values));
    return values;
  }

  private static String valueOf(Entry entry) {
    return entry == null ? "nil" : new String(entry.stringValue(), StandardCharsets.US_ASCII);
  }

  @ParameterizedTest
  @EnumSource(names = {"READS", "READS_AS_WRITER"})
  void quietKeysNeedNoTransaction(Transaction.Kind kind) {
    assertThat(read(kind)).isCompletedWithValue("1 1");
    assertThat(transactions).isZero();
    assertThat(peers.sent).isEmpty();
  }

  @Test
  void keyWithAWriteInFlightIsShownOnceAMajorityHasIt() {
    set(B, "2");
    becomeOld();

    CompletableFuture<String> values = read(Transaction.Kind.READS);

    assertThat(values).isNotDone();
    confirm();
    assertThat(values).isCompletedWithValue("1 2");
  }

  @Test
  void writesThatBeginAndEndDuringTheReadAreSeenTogether() {
    betweenKeys =
        () -> {
          set(A, "2");
          set(B, "2");
          confirm();
        };

    assertThat(read(Transaction.Kind.READS)).isCompletedWithValue("2 2");
  }

  /** Such work is in no list of writes in flight, like a flush or another coordinator's record. */
  @Test
  void transactionThatBeganBeforeTheReadIsSeenWhole() {
    CompletableFuture<Boolean> hasChanged = new CompletableFuture<>();
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    CompletableFuture<Boolean> hasEnded = new CompletableFuture<>();
    peers
        .replica
        .keyspace()
        .transactExclusively(
            view -> {
              view.flush(0);
              hasChanged.complete(true);
              return mayEnd.join();
            },
            completing(hasEnded));
    assertThat(hasChanged.join()).isTrue();
    becomeOld();
    betweenKeys = () -> assertThat(mayEnd.complete(true) && hasEnded.join()).isTrue();

    CompletableFuture<String> values = read(Transaction.Kind.READS);
    mayEnd.complete(true);

    assertThat(values).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("nil nil");
  }
}
