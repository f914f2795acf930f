package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.version.RowVersion;
import java.lang.reflect.InvocationHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a replica merges and confirms a batch. */
final class WriteServiceTest {
  private static final NodeId SENDER = new NodeId(1);
  private static final long LEASE = 5;

  private final List<Message.Reply> replies = new ArrayList<>();
  private TestPeers peers;
  private WriteService service;

  /** Whether the lease of a slot was granted to another node. */
  private IntPredicate isSuperseded = _ -> false;

  private @Nullable NodeId leaseholder;

  @BeforeEach
  void open() {
    peers = new TestPeers(InFlightLimits.DEFAULT);
    peers.replicas = List.of(SENDER, TestPeers.SELF);
    InvocationHandler leases =
        (_, method, arguments) ->
            switch (method.getName()) {
              case "isSuperseded" -> isSuperseded.test((Integer) arguments[0]);
              case "leaseholder" -> leaseholder;
              default -> method.invoke(SlotLeases.NONE, arguments);
            };
    service = peers.writeService(TestPeers.proxy(SlotLeases.class, leases));
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private static Entry version(long time) {
    return TestPeers.written(SENDER.actor(), time, "v" + time);
  }

  private static KeyedRow row(String key, long time) {
    return new KeyedRow(TestPeers.key(key), EntryCodec.encode(StoredRow.of(version(time))));
  }

  /** The change from a version to the next. */
  private static KeyedRow delta(String key, long from) {
    Entry before = version(from);
    RowVersion clock = before.version().advance(SENDER.actor(), from + 1);
    Entry touched = new Entry(before.type(), clock, 1L << 42, 0, before.elements());
    EntryDelta delta = Objects.requireNonNull(EntryDelta.between(before, touched));
    return new KeyedRow(TestPeers.key(key), EntryDeltaCodec.encode(delta));
  }

  private static BatchCodec.Item item(KeyedRow... rows) {
    return new BatchCodec.Item(LEASE, new WriteRecord(Map.of(), List.of(rows)));
  }

  private void receive(BatchCodec.Item... items) {
    byte[] records = BatchCodec.encode(List.of(items));
    service.write(SENDER, new WriteMessages.Batch(1, 1, items.length, records), replies::add);
  }

  private void assertReply(Status... statuses) {
    assertThat(replies).hasSize(1);
    assertThat(ReplicaClient.statusesIn(replies.removeFirst(), statuses.length))
        .isEqualTo(statuses);
  }

  /** The latest write that this node has of a key; 0 for none. */
  private long latest(String key) {
    CompletableFuture<Long> latest = new CompletableFuture<>();
    peers.replica.stored(
        TestPeers.key(key),
        false,
        Completions.of(
            entry -> latest.complete(Entry.versionOf(entry).latest()),
            latest::completeExceptionally));
    return latest.join();
  }

  @Test
  void recordsOfOneKeyAreMergedInOrder() {
    receive(item(row("a", 1)), item(row("b", 7)), item(delta("a", 1)));

    assertReply(Status.OK, Status.OK, Status.OK);
    assertThat(List.of(latest("a"), latest("b"))).containsExactly(2L, 7L);
  }

  @Test
  void recordThatWaitsHoldsUpNoOther() {
    receive(item(row("a", 1)), item(delta("early", 1)), item(row("c", 1)));
    assertThat(replies).isEmpty();

    peers.pass(Confirmation.SLOW_MILLIS);

    assertReply(Status.OK, Status.SLOW, Status.OK);
    receive(item(row("early", 1)));
    assertReply(Status.OK);
    assertThat(latest("early")).isEqualTo(2);
  }

  @Test
  void transactionIsRefusedWholeAndAlone() {
    isSuperseded = slot -> slot == TestPeers.key("b").slot();

    receive(item(row("a", 1), row("b", 1)), item(row("c", 1)));

    assertReply(Status.SUPERSEDED, Status.OK);
    assertThat(List.of(latest("a"), latest("b"), latest("c"))).containsExactly(0L, 0L, 1L);
  }

  @Test
  void leaseIsCheckedAgainWhenTheRowIsVisible() {
    AtomicInteger checks = new AtomicInteger();
    isSuperseded = _ -> checks.incrementAndGet() > 1;

    receive(item(row("a", 1)));

    assertReply(Status.SUPERSEDED);
  }

  @Test
  void nothingOfAMalformedBatchIsMerged() {
    receive(item(row("a", 1)), item(new KeyedRow(TestPeers.key("b"), new byte[] {-1})));

    assertReply(Status.FAILED, Status.FAILED);
    assertThat(latest("a")).isZero();
  }
}
