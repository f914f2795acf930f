package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.rows.SlotDropper;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading and dropping whole slots. */
class SlotsOfStoreTest {
  private static final int LAST = Slots.COUNT - 1;

  @TempDir Path directory;
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(directory);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static List<Key> keys(List<ScanChunk.Row> rows) {
    return rows.stream().map(ScanChunk.Row::key).toList();
  }

  private static Key tagged(int database, String tag, int i) {
    return key(database, "{" + tag + "}" + i);
  }

  /** Fills two slots, in three databases, half of it committed. */
  private void fill() {
    for (int i = 0; i < 100; i++) {
      for (String tag : new String[] {"a", "b"}) {
        store.set(tagged(i % 3, tag, i), "v");
      }
      if (i == 50) {
        store.commit();
      }
    }
  }

  private static int slot(String tag) {
    return tagged(0, tag, 0).slot();
  }

  private long rowsIn(Family family) {
    store.writeTable();
    return store
        .store
        .parts()
        .table
        .walk(
            family,
            rows -> {
              long count = 0;
              for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                count++;
              }
              return count;
            });
  }

  @Test
  void slotsAreReadOverAllDatabases() {
    fill();
    for (int chunkRows : new int[] {1, 9, 1000}) {
      List<Key> keys = keys(store.scanSlots(slot("a"), slot("a"), chunkRows));
      assertThat(keys).hasSize(100).doesNotHaveDuplicates();
      assertThat(keys).allMatch(key -> key.slot() == slot("a"));
      assertThat(keys.stream().filter(key -> key.database() == 2)).hasSize(33);
      assertThat(store.scanSlots(0, LAST, chunkRows)).hasSize(200);
    }
    assertThat(store.scanSlots(slot("c"), slot("c"), 10)).isEmpty();
  }

  @Test
  void keysCarryTheDatabaseThatClientsKnow() {
    fill();
    store.flush(1);
    store.exclusively(rows -> {
      rows.swap(0, 2);
      return true;
    });
    store.set(tagged(1, "a", 1000), "new");
    List<Key> keys = keys(store.scanSlots(slot("a"), slot("a"), 7));
    assertThat(keys).hasSize(68).contains(tagged(1, "a", 1000), tagged(2, "a", 0));
    for (Key key : keys) {
      assertThat(store.read(key)).isNotNull();
    }
  }

  @Test
  void tombstonesAndExpiredRowsAreAnsweredAndDropped() {
    store.set(tagged(0, "a", 1), "v");
    store.mutate(tagged(0, "a", 1), store.deleting());
    store.set(tagged(0, "a", 2), "v", TestStore.START_MILLIS - 1);
    assertThat(store.scanSlots(slot("a"), slot("a"), 10)).hasSize(2);
    assertThat(store.dropSlots(slot("a"), slot("a"))).isEqualTo(2);
    assertThat(store.read(tagged(0, "a", 1))).isNull();
    assertThat(store.read(tagged(0, "a", 2))).isNull();
  }

  @Test
  void droppingTakesEverythingThatBelongsToTheRows() {
    fill();
    store.set(tagged(0, "a", 500), "v", TestStore.START_MILLIS + 1000);
    store.mutate(tagged(0, "a", 600), large(20_000));
    store.commit();
    assertThat(rowsIn(Family.PAGES)).isPositive();
    assertThat(store.dropSlots(slot("a"), slot("a"))).isEqualTo(102);
    assertThat(store.scanSlots(slot("a"), slot("a"), 10)).isEmpty();
    assertThat(store.get(tagged(0, "a", 0))).isNull();
    assertThat(store.get(tagged(0, "b", 0))).isEqualTo("v");
    assertThat(rowsIn(Family.ROWS)).isEqualTo(100);
    assertThat(rowsIn(Family.PAGES)).isZero();
    assertThat(rowsIn(Family.EXPIRY)).isZero();
    assertThat(store.store.size(0)).isEqualTo(34);
    assertThat(store.store.sizeWithExpiry(0)).isZero();
    store.close();
    store = TestStore.open(directory);
    assertThat(store.scanSlots(0, LAST, 1000)).hasSize(100);
    assertThat(store.store.size(0)).isEqualTo(34);
  }

  private static Mutation<Boolean> large(int fields) {
    ElementEdits edits = new ElementEdits();
    for (int i = 0; i < fields; i++) {
      edits.add(TestStore.bytes("member" + i));
    }
    Dot dot = new Dot(7, 1, 1);
    RowVersion clock = RowVersion.EMPTY.advance(7, 1);
    Entry entry = new Entry(DataType.SET, clock, Entry.NO_EXPIRY, 0, MapElements.of(edits, dot));
    return _ -> Mutation.Outcome.put(true, entry);
  }

  @Test
  void manyRowsAreDroppedWhileOtherSlotsAreWritten() throws InterruptedException {
    int rows = 3 * SlotDropper.STEP_ROWS + 10;
    for (int i = 0; i < rows; i++) {
      store.set(tagged(i % 2, "a", i), "v");
    }
    AtomicBoolean running = new AtomicBoolean(true);
    Thread writer =
        new Thread(() -> {
          for (int i = 0; running.get(); i++) {
            store.set(tagged(0, "b", i % 1000), "v" + i);
            store.set(tagged(0, "a", i % 5), "again");
          }
        });
    writer.start();
    assertThat(store.dropSlots(slot("a"), slot("a"))).isGreaterThanOrEqualTo(rows);
    running.set(false);
    writer.join();
    store.dropSlots(slot("a"), slot("a"));
    assertThat(store.scanSlots(slot("a"), slot("a"), 100)).isEmpty();
    assertThat(store.store.size(0)).isEqualTo(store.scanSlots(slot("b"), slot("b"), 100).size());
    assertThat(store.store.size(1)).isZero();
  }
}
