package dev.rondo.cluster.request.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import dev.rondo.storage.version.WriteIntent;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bytes of a transaction table are fixed: they are stored. */
class TransactionTableTest {
  private static final WriteIntent INTENT = new WriteIntent(6, 7);
  private static final HexFormat HEX = HexFormat.of();

  private static TransactionTable tableOf(ElementEdits edits) {
    Elements fields = MapElements.of(edits, new Dot(1, 1, 1));
    return new TransactionTable(
        new Entry(DataType.HASH, RowVersion.EMPTY.advance(1, 1), Entry.NO_EXPIRY, 0, fields));
  }

  @Test
  void eachSlotHasItsTable() {
    assertThat(IntStream.range(0, Slots.COUNT))
        .allMatch(slot -> TransactionTable.keyOf(slot, 0).slot() == slot)
        .allMatch(slot -> TransactionTable.keyOf(slot, 0x7b7d).slot() == slot);
    assertThat(TransactionTable.keyOf(0x1021, 0xab).bytes()).hasSize(4).startsWith('a', 'b');
    assertThat(TransactionTable.keyOf(0x1021, 0)).isEqualTo(new Key(255, new byte[] {0, 1}));
  }

  @Test
  void fields() {
    UsedKey used =
        new UsedKey(
            new Key(5, new byte[] {'k'}), VectorClock.EMPTY, 9, List.of(new Change.Delete()));
    ElementEdits edits = new ElementEdits();
    TransactionTable.close(INTENT, edits);
    TransactionTable.enter(INTENT, new TransactionRecord(4, List.of(used)).encode(), edits);
    List<String> fields = new ArrayList<>();
    edits.forEachPut((name, value) -> fields.add(HEX.formatHex(name) + " " + HEX.formatHex(value)));

    assertThat(fields)
        .containsExactly(
            "630000000000000007 00" + "0000000000000006",
            "7400000000000000060000000000000007"
                + "00000000 00"
                + "01"
                + "0000000000000004"
                + "01"
                + "05016b"
                + "00"
                + "0000000000000009"
                + "0101");
    assertThat(tableOf(edits).closedUpTo(new WriteIntent(1, 7))).isEqualTo(6);
    assertThat(tableOf(edits).closedUpTo(new WriteIntent(1, 8))).isZero();
    assertThat(TransactionRecord.decode(tableOf(edits).entryOf(INTENT)).keys())
        .containsExactly(used);
  }

  @Test
  void longEntryHasSeveralPartsThatLeaveTogether() {
    byte[] entry = new byte[150_000];
    new SplittableRandom(1).nextBytes(entry);
    ElementEdits edits = new ElementEdits();
    TransactionTable.enter(INTENT, entry, edits);
    TransactionTable table = tableOf(edits);
    ElementEdits removal = new ElementEdits();
    table.remove(INTENT, removal);

    assertThat(table.intents(0)).containsExactly(INTENT);
    assertThat(table.entryOf(INTENT)).isEqualTo(entry);
    assertThat(table.entryOf(new WriteIntent(6, 8))).isEmpty();
    assertThat(removal.keys()).hasSize(3).allMatch(edits::puts);
  }
}
