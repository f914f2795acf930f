package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.QuarantineFile;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One damaged row costs that row, and nothing else. */
@Tag("heavy")
class UnreadableRowsTest {
  private static final Key BAD = key("{a}bad");
  private static final Key GOOD = key("{a}good");
  private static final byte[] NONSENSE = {77, 1, 2, 3};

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

  /** Writes a row behind the store's back, after a restart, so that it is in no cache. */
  private void damage(Key key, byte[] value) {
    store.writeTable();
    put(Family.ROWS, RowKey.encode(key), value);
    store.close();
    store = TestStore.open(directory);
  }

  private Table files() {
    return store.store.parts().table;
  }

  private void put(Family family, byte[] key, byte @Nullable [] value) {
    if (value == null) {
      files().delete(family, key);
    } else {
      files().put(family, key, value);
    }
  }

  private static void assertUnreadable(Key key, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> {
              assertThat(e.kind()).isEqualTo(StoreException.Kind.UNREADABLE);
              assertThat(e.key()).isEqualTo(key);
            });
  }

  /** Replaces a row, whatever it is. */
  private Mutation<Boolean> overwriting(String value) {
    Mutation<Boolean> setting = store.setting(TestStore.bytes(value), Entry.NO_EXPIRY);
    return new Mutation<>() {
      @Override
      public Outcome<Boolean> apply(@Nullable Entry stored) {
        return setting.apply(stored);
      }

      @Override
      public boolean needsElements() {
        return false;
      }

      @Override
      public boolean needsVersion() {
        return false;
      }
    };
  }

  private void setBoth() {
    store.set(BAD, "bad");
    store.set(GOOD, "good");
  }

  @Test
  void onlyTheRowItselfFails() {
    setBoth();
    damage(BAD, NONSENSE);
    assertUnreadable(BAD, () -> store.read(BAD));
    assertUnreadable(BAD, () -> store.set(BAD, "new"));
    assertThat(store.get(GOOD)).isEqualTo("good");
    List<ScanChunk.Row> rows = store.scan(0, 10);
    assertThat(rows).extracting(ScanChunk.Row::key).containsExactlyInAnyOrder(BAD, GOOD);
    assertThat(rows).filteredOn(row -> row.entry().isUnreadable()).hasSize(1);
    assertThat(store.store.unreadable()).containsExactly(BAD);
    assertThat(store.store.statistics().unreadableRows()).isEqualTo(1);
    assertThat(store.store.isWhole(0, 16383)).isTrue();
  }

  @Test
  void itsBytesAreQuarantined() throws IOException {
    setBoth();
    damage(BAD, NONSENSE);
    assertUnreadable(BAD, () -> store.read(BAD));
    assertUnreadable(BAD, () -> store.read(BAD));
    assertThat(Files.readAllLines(directory.resolve(QuarantineFile.NAME)))
        .containsExactly("2023-11-14T22:13:20Z 0 7b617d626164 4d010203");
  }

  @Test
  void mutationWithoutVersionReplacesUnreadableRow() {
    setBoth();
    damage(BAD, NONSENSE);
    store.mutate(BAD, overwriting("new"));
    assertThat(store.get(BAD)).isEqualTo("new");
    assertThat(store.store.unreadable()).isEmpty();
    assertThat(store.store.size(0)).isEqualTo(2);
    damage(BAD, NONSENSE);
    Mutation<Boolean> purging =
        new Mutation<>() {
          @Override
          public Outcome<Boolean> apply(@Nullable Entry stored) {
            return Outcome.purge(stored != null);
          }

          @Override
          public boolean needsVersion() {
            return false;
          }
        };
    assertThat(store.mutate(BAD, purging)).isTrue();
    assertThat(store.read(BAD)).isNull();
    assertThat(store.store.size(0)).isEqualTo(1);
  }

  @Test
  void aTransactionFailsOnlyWhenItTouchesIt() {
    setBoth();
    damage(BAD, NONSENSE);
    List<Key> both = List.of(BAD, GOOD);
    String read = store.transact(both, rows -> TestStore.text(rows.read(GOOD)));
    assertThat(read).isEqualTo("good");
    assertUnreadable(
        BAD,
        () ->
            store.transact(
                both,
                rows -> {
                  rows.mutate(GOOD, overwriting("changed"));
                  return rows.read(BAD) == null;
                }));
    assertThat(store.get(GOOD)).isEqualTo("good");
    store.transact(both, rows -> rows.mutate(BAD, overwriting("new")));
    assertThat(store.get(BAD)).isEqualTo("new");
  }

  @Test
  void leavesShowThatItIsMissing() {
    setBoth();
    SlotLeaves whole = store.leaves(BAD.slot(), BAD.slot()).getFirst();
    damage(BAD, NONSENSE);
    store.store.parts().leaves.forgetAll();
    SlotLeaves damaged = store.leaves(BAD.slot(), BAD.slot()).getFirst();
    assertThat(damaged.root()).isNotEqualTo(whole.root());
    store.mutate(BAD, overwriting("new"));
    assertThat(store.leaves(BAD.slot(), BAD.slot()))
        .containsExactly(store.countedLeaves(BAD.slot()));
  }

  @Test
  void contentsThatDoNotFitTheirVersionAreUnreadableToo() {
    setBoth();
    store.writeTable();
    byte[] row = Objects.requireNonNull(files().get(Family.ROWS, RowKey.encode(BAD)));
    damage(BAD, Arrays.copyOf(row, row.length - 1));
    assertUnreadable(BAD, () -> store.read(BAD));
    store.set(BAD, "new"); // looks at the version alone, and that exists
    assertThat(store.get(BAD)).isEqualTo("new");
  }

  private static Mutation<Boolean> large() {
    ElementEdits edits = new ElementEdits();
    for (int i = 0; i < 20_000; i++) {
      edits.add(TestStore.bytes("member" + i));
    }
    RowVersion clock = RowVersion.EMPTY.advance(7, 1);
    Elements members = MapElements.of(edits, new Dot(7, 1, 1));
    Entry entry = new Entry(DataType.SET, clock, Entry.NO_EXPIRY, 0, members);
    return _ -> Mutation.Outcome.put(true, entry);
  }

  @Test
  void collectionWithoutPageIsUnreadable() {
    store.mutate(BAD, large());
    store.set(GOOD, "good");
    store.writeTable();
    byte[] page = files().walk(Family.PAGES, Pages::middle);
    put(Family.PAGES, page, null);
    store.close();
    store = TestStore.open(directory);
    assertUnreadable(
        BAD,
        () ->
            store.mutate(
                BAD,
                stored ->
                    Mutation.Outcome.keep(stored != null && stored.inMemory().isTombstone())));
    assertThat(store.store.unreadable()).containsExactly(BAD);
    store.mutate(BAD, overwriting("new"));
    store.writeTable();
    assertThat(store.get(BAD)).isEqualTo("new");
    assertThat(files().<Boolean>walk(Family.PAGES, Pages::isEmpty)).isTrue();
  }

  @Test
  void collectionIsReadableAgainWhenItsPageReturns() {
    store.mutate(BAD, large());
    store.writeTable();
    byte[] page = files().walk(Family.PAGES, Pages::middle);
    byte[] contents = files().get(Family.PAGES, page);
    put(Family.PAGES, page, null);
    store.close();
    store = TestStore.open(directory);
    assertUnreadable(
        BAD,
        () -> store.mutate(BAD, stored -> Mutation.Outcome.keep(stored.inMemory().isTombstone())));
    BackgroundWork timers = new BackgroundWork(store.store.parts());

    timers.readAgain();
    assertThat(store.store.unreadable()).containsExactly(BAD);

    put(Family.PAGES, page, contents);
    timers.readAgain();
    assertThat(store.store.unreadable()).isEmpty();
  }

  @Test
  void longNonsenseIsUnreadableInAScan() {
    setBoth();
    damage(BAD, Arrays.copyOf(NONSENSE, 5000));

    assertThat(store.scan(0, 10))
        .filteredOn(row -> row.entry().isUnreadable())
        .extracting(ScanChunk.Row::key)
        .containsExactly(BAD);
  }

  @Test
  void isRemovedWithItsSlotOrDatabase() {
    setBoth();
    damage(BAD, NONSENSE);
    assertThat(store.dropSlots(BAD.slot(), BAD.slot())).isEqualTo(2);
    assertThat(store.read(BAD)).isNull();
    store.set(key(1, "{a}1"), "stays");
    setBoth();
    damage(BAD, NONSENSE);
    store.flush(0);
    store.store.parts().purger.purge();
    assertThat(store.read(BAD)).isNull();
    assertThat(store.store.unreadable()).isEmpty();
    assertThat(store.store.size(0)).isZero();
  }

  @Test
  void aCopyIsReadWithoutIt() throws IOException {
    setBoth();
    damage(BAD, NONSENSE);
    Path copy = directory.resolve("copy");
    store.store.checkpoint(copy);
    Path logs = Files.createDirectory(directory.resolve("logs"));
    try (CheckpointReader reader = CheckpointReader.open(copy, logs)) {
      assertThat(reader.next()).isTrue();
      assertThat(reader.key()).isEqualTo(GOOD);
      assertThat(reader.next()).isFalse();
      assertThat(reader.unreadable()).isEqualTo(1);
    }
  }

  @Test
  void scansContinueAfterDamage() throws IOException {
    int rows = 5000;
    for (int i = 0; i < rows; i++) {
      store.set(key("key" + i), "v".repeat(200) + i);
    }
    StoreSettings settings = TestStore.settings(directory);
    store = TestStore.reopenCold(store, settings);
    store.close();
    damageLargestTable();
    store = TestStore.open(settings, ExpiryRules.NONE);
    List<ScanChunk.Row> found = store.scan(0, 100);
    assertThat(found).hasSizeBetween(rows - 400, rows - 1);
    assertThat(store.store.isWhole(0, 16383)).isFalse();
    int unreadable = 0;
    for (int i = 0; i < rows; i++) {
      try {
        assertThat(store.get(key("key" + i))).isEqualTo("v".repeat(200) + i);
      } catch (StoreException e) {
        assertThat(e.kind()).isEqualTo(StoreException.Kind.UNREADABLE);
        unreadable++;
      }
    }
    assertThat(unreadable).isEqualTo(rows - found.size());
    Key lost = store.store.unreadable().getFirst();
    store.mutate(lost, overwriting("new"));
    assertThat(store.get(lost)).isEqualTo("new");
    assertThat(store.leaves(0, 16383)).hasSize(16384);
  }

  /** Changes some bytes in the middle of the file that has the rows. */
  private void damageLargestTable() throws IOException {
    Path table;
    try (Stream<Path> all = Files.list(directory.resolve("db"))) {
      table =
          all.filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
    }
    try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
      file.seek(file.length() / 3);
      file.write(new byte[100]);
    }
  }

  /** What the test wants to know of stored pages. */
  private static final class Pages {
    static byte[] middle(Table.Cursor rows) {
      rows.seekToFirst();
      for (int i = 0; i < 20; i++) {
        rows.next();
      }
      return rows.key();
    }

    static boolean isEmpty(Table.Cursor rows) {
      rows.seekToFirst();
      return !rows.isValid();
    }
  }
}
