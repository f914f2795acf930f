package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Ten producers push to a list: their deltas reach a replica in any order. */
class EarlyRecordsTest {
  private static final InFlightLimits LIMITS = new InFlightLimits(4, 1 << 20, 100, 1 << 20);
  private static final Key KEY = TestPeers.key("queue");
  private static final long WRITER = 1;

  private final List<Message.Reply> replies = new ArrayList<>();
  private final List<Entry> versions = versions(5);
  private TestPeers peers;
  private WriteService service;

  /** The replica has the first version. */
  @BeforeEach
  void open() {
    peers = new TestPeers(LIMITS);
    peers.replicas = List.of(TestPeers.SELF);
    service = peers.writeService(SlotLeases.NONE);
    write(1, EntryCodec.encode(StoredRow.of(versions.getFirst())));
  }

  @AfterEach
  void close() {
    peers.close();
  }

  /** The versions of a list after each push. */
  private static List<Entry> versions(int pushes) {
    List<Entry> versions = new ArrayList<>();
    Elements elements = Elements.NONE;
    for (int i = 1; i <= pushes; i++) {
      ElementEdits edits = new ElementEdits();
      for (int item = i == 1 ? -20 : i; item <= i; item++) {
        edits.put(new byte[] {(byte) (item + 50)}, "job".getBytes(StandardCharsets.US_ASCII));
      }
      Dot dot = new Dot(WRITER, i, i);
      elements =
          elements instanceof MapElements map ? map.edit(edits, dot) : MapElements.of(edits, dot);
      RowVersion clock = RowVersion.EMPTY.advance(WRITER, i);
      versions.add(new Entry(DataType.LIST, clock, Entry.NO_EXPIRY, 0, elements));
    }
    return versions;
  }

  private void write(long id, byte[] row) {
    service.write(new NodeId(WRITER), new WriteMessages.Write(id, 1, KEY, row, null), replies::add);
  }

  private byte[] delta(int from) {
    return EntryDeltaCodec.encode(
        Objects.requireNonNull(EntryDelta.between(versions.get(from), versions.get(from + 1))));
  }

  @Test
  void deltaWaitsForAnEarlierOneInsteadOfNeedingTheWholeEntry() {
    write(5, delta(3));
    write(4, delta(2));
    write(3, delta(1));
    assertThat(replies).hasSize(1);
    write(2, delta(0));
    assertThat(replies).hasSize(5);
    assertThat(replies).allMatch(reply -> status(reply) == Message.Status.OK);
    assertThat(peers.replica.recent().has(KEY)).as("a small entry is sent whole").isFalse();
  }

  @Test
  void deltaNeedsTheEntryWhenTheEarlierOneIsLost() {
    write(3, delta(1));
    service.tick(1);
    assertThat(replies).hasSize(1);
    service.tick(200_000_000);
    assertThat(replies).hasSize(2);
    assertThat(status(replies.get(1))).isEqualTo(Message.Status.NEEDS_ENTRY);
  }

  private static Message.Status status(Message.Reply reply) {
    return ((WriteMessages.WriteReply) reply).status();
  }
}
