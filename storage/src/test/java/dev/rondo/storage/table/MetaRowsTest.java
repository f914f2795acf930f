package dev.rondo.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.engine.TestStore;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Holds the bytes of FORMAT.md, "Expiry index" and "Meta". */
class MetaRowsTest {
  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void indexRowIsTimeAndRowKey() {
    byte[] row = ExpiryIndex.encode(1_700_000_000_000L, RowKey.encode(TestStore.key(5, "foo")));
    assertThat(hex(row)).isEqualTo("0000018bcfe56800" + "2f96f6a5c42005666f6f");
    assertThat(ExpiryIndex.millis(row)).isEqualTo(1_700_000_000_000L);
    assertThat(ExpiryIndex.key(row)).isEqualTo(TestStore.key(5, "foo"));
  }

  @Test
  void countsAreFourNumbers() {
    RowCounts counts = new RowCounts();
    counts.set(200, 3, 2, 1, 9);
    assertThat(hex(MetaRows.countKey(200))).isEqualTo("636f756e74" + "c8");
    assertThat(hex(counts.of(200).encode()))
        .isEqualTo(
            "0000000000000003" + "0000000000000002" + "0000000000000001" + "0000000000000009");
    RowCounts read = new RowCounts();
    read.decode(7, counts.of(200).encode());
    assertThat(read.of(7)).isEqualTo(new RowCounts.Of(7, 3, 2, 1, 9));
    read.decode(7, Arrays.copyOf(counts.of(200).encode(), 24));
    assertThat(read.of(7)).as("of format 1").isEqualTo(new RowCounts.Of(7, 3, 2, 1, 0));
    assertThatThrownBy(() -> read.decode(7, new byte[23])).isInstanceOf(StoreException.class);
  }

  @Test
  void overflowFlag() {
    assertThat(hex(MetaRows.overflownKey(0xfe00_0000_0000_000aL)))
        .isEqualTo("6f766572666c6f776e" + "fe0000000000000a");
  }

  @Test
  void mapOfDatabases() {
    DatabaseMap map = DatabaseMap.initial(3).withFlushedUpTo(0, 9).flush(1, 200).swap(0, 2);
    assertThat(hex(map.encode()))
        .isEqualTo("03" + "03" + "02c800" + "02" + "00".repeat(31) + "00".repeat(23) + "09" + "ff");
    DatabaseMap read = DatabaseMap.decode(map.encode());
    assertThat(read.physical(0)).isEqualTo(2);
    assertThat(read.physical(1)).isEqualTo(200);
    assertThat(read.physical(2)).isZero();
    assertThat(read.isDropped(1)).isTrue();
    assertThat(read.purgeable().cardinality()).isEqualTo(1);
    assertThat(read.logical(200)).isEqualTo(1);
    assertThat(read.logical(1)).isEqualTo(-1);
    assertThat(read.flushedUpTo(0)).isZero();
    assertThat(read.flushedUpTo(2)).isEqualTo(9);
  }

  @Test
  void mapOfDatabasesBeforeEventsWereRemembered() {
    byte[] old = HexFormat.of().parseHex("01" + "03" + "02c800" + "02" + "00".repeat(31));
    DatabaseMap read = DatabaseMap.decode(old);
    assertThat(read.physical(0)).isEqualTo(2);
    assertThat(read.isDropped(1)).isTrue();
    assertThat(read.flushedUpTo(2)).isZero();
  }

  @Test
  void hiddenDatabaseOfAnOlderMapTakesTheHighestUnusedIdAndKeepsIt() {
    byte[] old =
        HexFormat.of().parseHex("02" + "01" + "ff" + "00".repeat(31) + "40" + "00".repeat(8));
    DatabaseMap read = DatabaseMap.decode(old);
    assertThat(read.physical(Key.HIDDEN_DATABASE)).isEqualTo(253);
    assertThat(read.logical(253)).isEqualTo(Key.HIDDEN_DATABASE);
    assertThat(read.unused().get(253)).isFalse();

    DatabaseMap later = DatabaseMap.decode(read.purged(read.purgeable()).encode());
    assertThat(later.physical(Key.HIDDEN_DATABASE)).isEqualTo(253);
  }

  @Test
  void refusesAMalformedMap() {
    byte[] bytes = DatabaseMap.initial(16).encode();
    assertThatThrownBy(() -> DatabaseMap.decode(new byte[0])).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> DatabaseMap.decode(Arrays.copyOf(bytes, bytes.length - 1)))
        .isInstanceOf(StoreException.class);
    bytes[0] = 4;
    assertThatThrownBy(() -> DatabaseMap.decode(bytes)).isInstanceOf(StoreException.class);
  }

  @Test
  void moreDatabasesGetUnusedIds() {
    DatabaseMap map = DatabaseMap.initial(2).flush(0, 2).resized(4);
    assertThat(map.physical(0)).isEqualTo(2);
    assertThat(map.physical(2)).isEqualTo(3);
    assertThat(map.physical(3)).isEqualTo(4);
    assertThat(map.resized(1)).isSameAs(map);
  }
}
