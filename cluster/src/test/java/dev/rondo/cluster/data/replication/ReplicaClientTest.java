package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A copy gets a whole entry: instead of a delta, or as a repair. */
final class ReplicaClientTest {
  private static final Key KEY = TestPeers.key("k");
  private static final NodeId REPLICA = new NodeId(1);
  private static final Entry ENTRY = TestPeers.written(TestPeers.SELF.actor(), 5, "v");
  private static final Entry FAILED_WRITE = TestPeers.written(REPLICA.actor(), 6, "w");
  private static final long OLD_LEASE = 3;
  private static final long NEW_LEASE = 4;

  private final List<String> results = new ArrayList<>();

  private TestPeers peers;
  private ReplicaClient client;

  @BeforeEach
  void open() {
    peers = new TestPeers(InFlightLimits.DEFAULT);
    client = new ReplicaClient(peers, peers.replica, peers.requests, peers.timers);
    mergeHere(ENTRY);
  }

  private void mergeHere(Entry entry) {
    CompletableFuture<Done> merged = new CompletableFuture<>();
    client.mergeHere(
        KEY,
        entry,
        peers.timers.deadlineIn(1000),
        Completions.of(merged::complete, merged::completeExceptionally));
    assertThat(merged.join()).isEqualTo(Done.DONE);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private void writeOwn(long lease) {
    Destination to = new Destination(REPLICA, null, lease, peers.timers.deadlineIn(1000));
    client.writeOwn(to, KEY, result -> results.add(lease + " " + result));
  }

  /** The replica has granted another node's lease between the old and the new one. */
  private void answerWrites() {
    while (!peers.sent.isEmpty()) {
      TestPeers.Sent sent = peers.sent.removeFirst();
      boolean isOld = ((WriteMessages.Write) sent.message()).lease() == OLD_LEASE;
      peers.answerWrite(sent, isOld ? Status.SUPERSEDED : Status.OK);
    }
  }

  /** The next leaseholder's version covers the write without containing it. */
  @Test
  void versionThatCoversAWriteIsNoConfirmation() {
    EntryDelta recent = Objects.requireNonNull(EntryDelta.between(ENTRY, ENTRY));
    peers.replica.recent().add(KEY, recent, 1 << 20);
    writeOwn(OLD_LEASE);

    peers.answerRead(peers.sent.removeFirst(), TestPeers.written(TestPeers.SELF.actor(), 6, "w"));
    answerWrites();

    assertThat(results).containsExactly(OLD_LEASE + " SUPERSEDED");
  }

  @Test
  void writesUnderDifferentLeasesShareNoTransfer() {
    writeOwn(NEW_LEASE);
    writeOwn(OLD_LEASE);
    writeOwn(NEW_LEASE);

    answerWrites();

    assertThat(results)
        .containsExactlyInAnyOrder(NEW_LEASE + " OK", OLD_LEASE + " SUPERSEDED", NEW_LEASE + " OK");
  }

  @Test
  void fetchMergesWhatThisCopyMisses() {
    fetch(null);
    assertThat(ownVersion()).isEqualTo(ENTRY.version());

    fetch(EntryCodec.encode(StoredRow.of(FAILED_WRITE)));
    assertThat(ownVersion()).isEqualTo(ENTRY.merge(FAILED_WRITE).version());
  }

  private RowVersion ownVersion() {
    CompletableFuture<RowVersion> version = new CompletableFuture<>();
    client.readHere(
        KEY,
        Completions.of(
            mine -> version.complete(Entry.versionOf(mine)), version::completeExceptionally));
    return version.join();
  }

  private void fetch(byte @Nullable [] missing) {
    CompletableFuture<Done> fetched = new CompletableFuture<>();
    client.fetchMissed(
        REPLICA,
        KEY,
        peers.timers.deadlineIn(1000),
        Completions.of(fetched::complete, fetched::completeExceptionally));
    ReadMessages.ReadChanges question =
        (ReadMessages.ReadChanges) peers.sent.removeFirst().message();
    peers.requests.replied(REPLICA, new ReadMessages.ReadReply(question.id(), Status.OK, missing));
    assertThat(fetched.join()).isEqualTo(Done.DONE);
  }

  @Test
  void copyThatIsFarBehindGetsEachChangeOnceAndInParts() throws InterruptedException {
    Entry behind = changeLargeSortedSet();
    writeOwn(OLD_LEASE);
    writeOwn(NEW_LEASE);

    List<Integer> sizes = new ArrayList<>();
    while (results.size() < 2) {
      TestPeers.Sent sent = peers.awaitSent();
      if (!(sent.message() instanceof WriteMessages.Write write)) {
        peers.answerRead(sent, behind);
        continue;
      }
      if (EntryDeltaCodec.isDelta(write.row())) {
        EntryDelta part = EntryDeltaCodec.decode(write.row());
        assertThat(part.fits(behind)).isTrue();
        behind = part.mergeInto(behind);
        sizes.add(part.changed().size());
      }
      peers.answerWrite(sent, write.lease() == OLD_LEASE ? Status.SUPERSEDED : Status.OK);
    }

    assertThat(sizes).containsExactly(512, 512, 176);
    assertThat(behind.version()).isEqualTo(ownVersion());
    assertThat(results).containsExactlyInAnyOrder(OLD_LEASE + " SUPERSEDED", NEW_LEASE + " OK");
  }

  @Test
  void catchUpOutlastsTheWriteThatBeganIt() throws InterruptedException {
    Entry behind = changeLargeSortedSet();
    writeOwn(NEW_LEASE);
    peers.answerRead(peers.awaitSent(), behind);
    peers.answerRead(peers.awaitSent(), behind);
    TestPeers.Sent first = peers.awaitSent();

    peers.pass(1000);
    assertThat(results).containsExactly(NEW_LEASE + " FAILED");
    peers.answerWrite(first, Status.OK);

    assertThat(peers.awaitSent().message()).isInstanceOf(WriteMessages.Write.class);
  }

  /** Makes the key a sorted set, adds a member 1,200 times, and returns the version before that. */
  private Entry changeLargeSortedSet() {
    Entry first = withMembers(ENTRY, 1000, 3000);
    Entry present = first;
    for (int member = 3000; member < 4200; member++) {
      Entry next = withMembers(present, member, member + 1);
      peers
          .replica
          .recent()
          .add(KEY, Objects.requireNonNull(EntryDelta.between(present, next)), 1 << 20);
      present = next;
    }
    mergeHere(present);
    return first;
  }

  private static Entry withMembers(Entry before, int from, int to) {
    ElementEdits edits = new ElementEdits();
    IntStream.range(from, to).forEach(i -> edits.put(Scores.encode(i), Scores.encode(i)));
    Dot dot = new Dot(TestPeers.SELF.actor(), to, to);
    return new Entry(
        DataType.SORTED_SET,
        before.version().advance(TestPeers.SELF.actor(), to),
        Entry.NO_EXPIRY,
        0,
        before.elements() instanceof MapElements map
            ? map.edit(edits, dot)
            : MapElements.of(edits, dot));
  }
}
