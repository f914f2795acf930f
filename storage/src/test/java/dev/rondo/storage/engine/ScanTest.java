package dev.rondo.storage.engine;

import static dev.rondo.storage.Patience.await;
import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.rows.ChunkScanner;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.WriteIntent;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScanTest {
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

  private static long position(Key key) {
    return ScanChunk.cursorAt(key.slot(), key.hash());
  }

  /** A chunk ends when it has passed too many rows, so their number shows in the chunks. */
  @Test
  void aSmallDatabaseIsScannedWithoutPassingTheRowsOfALargeOne() {
    List<Key> few = IntStream.range(0, 50).mapToObj(i -> TestStore.key(2, "page" + i)).toList();
    few.forEach(key -> store.set(key, "v"));
    for (int i = 0; i < 2 * ChunkScanner.MAX_PASSED_ROWS; i++) {
      store.set(TestStore.key(3, "session" + i), "v");
    }
    for (int round = 0; round < 2; round++) {
      ScanChunk chunk = store.chunk(2, ScanChunk.END, 100);
      assertThat(keys(chunk.rows())).containsExactlyInAnyOrderElementsOf(few);
      assertThat(chunk.nextCursor()).isEqualTo(ScanChunk.END);
      store.writeTable();
    }
  }

  @Test
  void databasesThatShareSlotsAreScannedWhileTheirKeysComeAndGo() {
    Random random = new Random(RandomSeed.get());
    Set<Key> present = new HashSet<>();
    for (int round = 0; round < Effort.of(16, 40); round++) {
      for (int i = 0; i < 60; i++) {
        int database = random.nextInt(10) == 0 ? 0 : 1;
        int number = random.nextInt(database == 0 ? 3 : 300);
        Key key = key(database, "{" + random.nextInt(4) + "}" + number);
        if (present.add(key)) {
          store.set(key, "v");
        } else {
          present.remove(key);
          store.mutate(key, TestStore.purging());
        }
      }
      if (round % 7 == 6) {
        store.writeTable();
      }
      List<Key> found = keys(store.scan(0, 1 + round % 5));
      found = Stream.concat(found.stream(), keys(store.scan(1, 50)).stream()).toList();
      assertThat(found).containsExactlyInAnyOrderElementsOf(present);
    }
  }

  @Test
  void anEmptyDatabaseHasOneEmptyChunk() {
    ScanChunk chunk = store.chunk(0, ScanChunk.END, 10);
    assertThat(chunk.rows()).isEmpty();
    assertThat(chunk.nextCursor()).isEqualTo(ScanChunk.END);
  }

  @Test
  void answersEveryRowOnceInTheOrderOfTheRing() {
    for (int i = 0; i < 500; i++) {
      store.set("k" + i, "v");
      store.set(key(1, "other" + i), "v");
      if (i == 250) {
        store.commit();
      }
    }
    for (int chunkRows : new int[] {1, 7, 100, 1000}) {
      List<Key> keys = keys(store.scan(0, chunkRows));
      assertThat(keys).hasSize(500).doesNotHaveDuplicates();
      assertThat(keys.stream().map(ScanTest::position).toList()).isSorted();
      assertThat(keys).allMatch(key -> key.database() == 0);
    }
    assertThat(store.scan(1, 10)).hasSize(500);
    assertThat(store.scan(2, 10)).isEmpty();
  }

  @Test
  void theVeryFirstPositionIsAnsweredOnce() {
    // the empty key has slot 0 and hash 0
    store.set("", "first");
    store.set("k", "v");
    assertThat(position(key(""))).isZero();
    assertThat(keys(store.scan(0, 1))).containsExactly(key(""), key("k"));
    store.commit();
    assertThat(keys(store.scan(0, 1))).containsExactly(key(""), key("k"));
  }

  @Test
  void rowsAreVersionsWithoutContents() {
    store.set("k", "v");
    store.set(key("dead"), "v", TestStore.START_MILLIS - 1);
    store.set("deleted", "v");
    store.mutate(key("deleted"), store.deleting());
    for (int round = 0; round < 2; round++) {
      List<ScanChunk.Row> rows = store.scan(0, 10);
      assertThat(keys(rows)).contains(key("k"), key("dead")); // the tombstone may be missing
      assertThat(rows)
          .allSatisfy(
              row -> assertThat(row.entry().isLoaded()).isEqualTo(row.entry().isTombstone()));
      store.commit();
    }
  }

  @Test
  void seesChangesThatAreNotWrittenYet() {
    for (int i = 0; i < 20; i++) {
      store.set("k" + i, "v");
    }
    store.commit();
    store.mutate(key("k3"), TestStore.purging());
    store.set("new", "v");
    assertThat(keys(store.scan(0, 3))).hasSize(20).contains(key("new")).doesNotContain(key("k3"));
  }

  @Test
  void aChunkEndsAfterManyRowsOfOtherDatabases() {
    // all in one slot, and after a restart, because scans skip what has no rows of their database
    Key last = key("{t}");
    for (int i = 0; i < ChunkScanner.MAX_PASSED_ROWS + 500; i++) {
      store.set(key(1, "{t}" + i), "v");
      last = position(key("{t}" + i)) > position(last) ? key("{t}" + i) : last;
    }
    store.set(last, "v");
    assertThat(keys(store.chunk(0, ScanChunk.END, 10).rows())).containsExactly(last);
    store.close();
    store = TestStore.open(directory);
    ScanChunk chunk = store.chunk(0, ScanChunk.END, 10);
    assertThat(chunk.rows()).isEmpty();
    assertThat(chunk.nextCursor()).isNotEqualTo(ScanChunk.END);
    assertThat(keys(store.chunk(0, chunk.nextCursor(), 10).rows())).containsExactly(last);
  }

  @Test
  void slotsHaveExactSizesAlsoAfterReopening() {
    int[] expected = new int[Slots.COUNT];
    for (int i = 0; i < 3000; i++) {
      Key key = key("{" + i % 700 + "}" + i);
      store.set(key, "v");
      store.set(key(1, "other" + i), "v");
      if (i % 3 == 0) {
        store.mutate(key, store.deleting());
      } else {
        expected[key.slot()]++;
      }
    }
    assertThat(store.sizes(0)).isEqualTo(expected);
    store.close();
    store = TestStore.open(directory);
    store.set("{0}new", "v");
    expected[key("0").slot()]++;

    assertThat(store.sizes(0)).isEqualTo(expected);
    assertThat(store.sizes(2)).containsOnly(0);
  }

  /** A committed transaction may have created the key. */
  @Test
  void aTombstoneWithAWriteIntentIsScannedAndHidesTheSizeOfItsSlot() {
    Key key = key("k");
    long lease = LeaseActors.ofCluster(1);
    store.set(key, "v");
    store.mutate(key, store.deleting());
    store.mutate(
        key,
        row ->
            Mutation.Outcome.put(
                true,
                row.with(row.version().withIntent(lease, 1, new WriteIntent(1, 1), _ -> true))));
    for (int opening = 0; opening < 2; opening++) {
      assertThat(store.sizes(0)[key.slot()]).isEqualTo(-1);
      assertThat(keys(store.scan(0, 10))).containsExactly(key);
      store.close();
      store = TestStore.open(directory);
    }

    store.mutate(
        key,
        row ->
            Mutation.Outcome.put(
                true, row.with(row.version().withIntent(lease, 2, null, _ -> true))));
    assertThat(store.sizes(0)[key.slot()]).isZero();
  }

  @Test
  void cursorsHoldAfterReopening() {
    for (int i = 0; i < 100; i++) {
      store.set("k" + i, "v");
    }
    ScanChunk first = store.chunk(0, ScanChunk.END, 40);
    store.close();
    store = TestStore.open(directory);
    Set<Key> all = new HashSet<>(keys(first.rows()));
    long cursor = first.nextCursor();
    while (cursor != ScanChunk.END) {
      ScanChunk chunk = store.chunk(0, cursor, 7);
      all.addAll(keys(chunk.rows()));
      cursor = chunk.nextCursor();
    }
    assertThat(all).hasSize(100);
  }

  @Test
  @Tag("heavy")
  void everyRowThatStaysIsSeenWhileOthersComeAndGo() throws InterruptedException {
    Set<Key> stable = new HashSet<>();
    for (int i = 0; i < 2000; i++) {
      store.set("stable" + i, "v");
      stable.add(key("stable" + i));
    }
    AtomicBoolean running = new AtomicBoolean(true);
    Thread writer =
        new Thread(() -> {
          for (int i = 0; running.get(); i++) {
            store.set("stable" + i % 2000, "v" + i);
            store.set("volatile" + i % 500, "v");
            store.mutate(key("volatile" + (i + 250) % 500), TestStore.purging());
            if (i % 10 == 0) {
              store.commit();
            }
          }
        });
    writer.start();
    for (int round = 0; round < Effort.of(2, 30); round++) {
      assertThat(new HashSet<>(keys(store.scan(0, 50)))).containsAll(stable);
    }
    running.set(false);
    writer.join();
  }

  @Test
  @Tag("heavy")
  void slotsWithDeletedRowsOnlyAreSkipped() {
    int rows = 3 * ChunkScanner.MAX_PASSED_ROWS;
    for (int i = 0; i < rows; i++) {
      store.set("k" + i, "v");
    }
    store.writeTable();
    for (int i = 1; i < rows; i++) {
      store.mutate(key("k" + i), i % 2 == 0 ? store.deleting() : TestStore.purging());
    }
    assertThat(keys(store.chunk(0, ScanChunk.END, 10).rows())).contains(key("k0"));
    store.writeTable();
    assertThat(keys(store.chunk(0, ScanChunk.END, 10).rows())).contains(key("k0"));
  }

  @Test
  void slotsThatAScanFoundEmptyAreSkippedAfterARestart() {
    for (int i = 0; i < 2000; i++) {
      store.set("k" + i, "v");
    }
    for (int i = 1; i < 2000; i++) {
      store.mutate(key("k" + i), store.deleting());
    }
    store.close();
    store = TestStore.open(directory);
    store.betweenTicks(() -> assertThat(store.scan(0, 10)).hasSize(2000));
    // the store's timer counts the slots in steps, and one in which a chunk ends after a later scan
    await()
        .until(() -> {
          store.store.parts().scanWindows.clear(); // they keep the tombstones of earlier scans
          return store.scan(0, 10).size() < 10;
        });
    store.set("k7", "v");
    assertThat(keys(store.scan(0, 10))).contains(key("k0"), key("k7"));
  }

  @Test
  void crowdedSlotIsScannedWhileItGrows() {
    for (int round = 1; round <= 3; round++) {
      for (int i = 0; i < 100; i++) {
        store.set(TestStore.key("{one}" + round + ":" + i), "v");
      }

      assertThat(store.scan(0, 7))
          .extracting(ScanChunk.Row::key)
          .hasSize(100 * round)
          .isSortedAccordingTo(RowKey.ORDER);
    }
  }

  @Test
  void manyDeletionsBesideALiveKeyLeaveTheTable() {
    List<Key> keys = IntStream.range(0, 12_000).mapToObj(i -> TestStore.key("{one}" + i)).toList();
    keys.forEach(key -> store.set(key, "v"));
    store.writeTable();
    keys.stream().skip(1).forEach(key -> store.mutate(key, TestStore.purging()));
    store.writeTable();

    Table files = store.store.parts().table;
    await().until(() -> files.rawBytes(Family.ROWS) < 1000);
    assertThat(store.scan(0, 7)).extracting(ScanChunk.Row::key).containsExactly(keys.getFirst());
  }
}
