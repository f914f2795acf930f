package dev.rondo.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangedRowMapTest {
  /** The same name in several databases has the same bucket and the same slot. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void removesARowAtAnyPlaceOfItsLists(int place) {
    ChangedRowMap map = new ChangedRowMap();
    List<ChangedRow> rows = new ArrayList<>();
    for (int database = 0; database < 3; database++) {
      rows.add(
          new ChangedRow(
              TestStore.key("k").inDatabase(database), StoredRow.ABSENT, StoredRow.ABSENT, 0));
    }
    rows.forEach(map::add);

    ChangedRow removed = rows.remove(place);
    map.remove(removed);

    assertThat(map.get(removed.key())).isNull();
    assertThat(rows).allSatisfy(row -> assertThat(map.get(row.key())).isSameAs(row));
    assertThat(map.inSlot(removed.key().slot())).containsExactlyInAnyOrderElementsOf(rows);
  }
}
