package dev.rondo.cluster.placement.movement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of chunks on the wire and of progress on the disk. */
final class FormatsTest {
  @Test
  void rowChunkBytesAreFixed() {
    Entry entry = TestPeers.written(1, 5, "v");
    RowChunk rows = new RowChunk((_, row) -> EntryCodec.encode(StoredRow.of(row)));
    rows.add(TestPeers.key("k1").inDatabase(2), entry);
    byte[] row = EntryCodec.encode(StoredRow.of(entry));
    HexFormat hex = HexFormat.of();
    assertThat(hex.formatHex(rows.toBytes()))
        .isEqualTo("02" + "00000002" + "6b31" + hex.toHexDigits(row.length) + hex.formatHex(row));
    assertThat(rows.size()).isEqualTo(rows.toBytes().length);
    assertThat(RowChunk.read(rows.toBytes()))
        .singleElement()
        .satisfies(read -> assertThat(read.key()).isEqualTo(TestPeers.key("k1").inDatabase(2)))
        .satisfies(
            read -> assertThat(EntryCodec.encode(StoredRow.of(read.entry()))).isEqualTo(row));
    for (int length = 1; length < rows.size(); length++) {
      byte[] cut = Arrays.copyOf(rows.toBytes(), length);
      assertThatThrownBy(() -> RowChunk.read(cut)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void versionChunkHasNoContents() {
    Entry entry = TestPeers.written(1, 5, "v".repeat(1000));
    RowChunk rows = new RowChunk((_, row) -> EntryCodec.encodeVersion(row));
    rows.add(TestPeers.key("k1"), entry);
    assertThat(rows.size()).isLessThan(100);
    assertThat(KeyedRow.read(ByteBuffer.wrap(rows.toBytes())).bytes())
        .isEqualTo(EntryCodec.encodeVersion(entry));
  }

  @Test
  void leftoversBytesAreFixedAndSurviveRestart() {
    KeptInMemory file = new KeptInMemory();
    new Leftovers(new NodeId(1), file).add(List.of(new SlotRun(0, 3), new SlotRun(9, 9)));
    assertThat(HexFormat.of().formatHex(file.load())).isEqualTo("01" + "0000000000000000" + "0f02");
    assertThat(new Leftovers(new NodeId(1), file).isEmpty()).isFalse();
  }

  @Test
  void fetchedSlotsBytesAreFixed() {
    FetchedSlots taken = FetchedSlots.none(7).with(new SlotRun(0, 3)).with(new SlotRun(9, 9));
    assertThat(HexFormat.of().formatHex(taken.toBytes()))
        .isEqualTo("01" + "0000000000000007" + "0f02");
    FetchedSlots read = FetchedSlots.of(taken.toBytes(), 7);
    assertThat(read).isEqualTo(taken);
    assertThat(read.contains(new SlotRun(1, 3))).isTrue();
    assertThat(read.contains(new SlotRun(3, 4))).isFalse();
    assertThat(FetchedSlots.of(taken.toBytes(), 8).contains(new SlotRun(1, 3))).isFalse();
    assertThat(FetchedSlots.of(null, 8).slots().isEmpty()).isTrue();
    assertThat(FetchedSlots.of(new byte[] {9, 1}, 8).slots().isEmpty()).isTrue();
  }

  @Test
  void placeInTheBodyLogIsKept() {
    FetchedSlots taken =
        FetchedSlots.none(7).with(new SlotRun(0, 3)).with(new BodyFetch.Place(1, 2, 3));
    assertThat(HexFormat.of().formatHex(taken.toBytes()))
        .isEqualTo(
            "02"
                + "0000000000000007"
                + "0000000000000001"
                + "0000000000000002"
                + "0000000000000003"
                + "0f");
    assertThat(FetchedSlots.of(taken.toBytes(), 7)).isEqualTo(taken);
  }
}
