package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.storage.Patience;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rows.BodyMover;
import dev.rondo.storage.rows.RowPublisher;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.table.Family;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The garbage of the body log is freed, and nothing else. */
@Tag("heavy")
class BodyCollectorTest {

  private static final int KEYS = 50;
  private static final long LATER = TestStore.START_MILLIS + 100_000;
  private static final String DATA = "d".repeat(2000);

  @TempDir Path data;
  @TempDir Path copy;

  private final ControlledSink sink = new ControlledSink();
  private TestStore store;

  /** Writes each session three times. */
  @BeforeEach
  void open() {
    store = TestStore.open(TestStore.settings(data), sink);
    for (int i = 0; i < 3 * KEYS; i++) {
      store.set("k" + i % KEYS, i % KEYS + DATA);
    }
    store.writeTable();
    store.evict(); // so that a round reads the files
  }

  @AfterEach
  void close() {
    store.table().heal();
    store.close();
  }

  private void collect() {
    store.store.parts().collector.collectAll();
  }

  private long diskBytes() {
    return store.store.parts().bodies.diskBytes();
  }

  private BodyLog bodies() {
    return store.store.parts().bodies;
  }

  private Body body(String name) {
    return Objects.requireNonNull(store.store.parts().lookup.find(key(name), false).row().body());
  }

  private Path onlyFile() throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("bodies"))) {
      return files.findAny().orElseThrow();
    }
  }

  private void reopen() {
    store.close();
    store = TestStore.open(TestStore.settings(data), sink);
  }

  private static void assertWhole(TestStore store, int from) {
    store.evict();
    for (int i = from; i < KEYS; i++) {
      StoredRow row = store.store.parts().lookup.find(key("k" + i), true).row();
      assertThat(TestStore.text(row.entry())).isEqualTo(i + DATA);
    }
  }

  @Test
  void onlyLiveBodiesStay() {
    long before = diskBytes();
    store.get("k1");
    store.clock.advance(5000);
    assertThat(store.store.idleMillis(key("k1"))).isEqualTo(5000);

    collect();

    assertThat(diskBytes()).isCloseTo(before / 3, within(200L));
    assertThat(store.store.idleMillis(key("k1"))).as("a move is no use").isEqualTo(5000);
    assertWhole(store, 0);
  }

  @Test
  void readsOnlyTheHeadsOfTheLiveBodiesInItsFile() {
    var _ = bodies().segments(); // ends the file
    IntStream.range(0, 20 * KEYS).forEach(i -> store.set("other" + i, DATA));
    store.writeTable();
    store.evict();
    long before = diskBytes();
    store.table().rowCursors.reset();
    Set<Key> read = ConcurrentHashMap.newKeySet();
    store.table().afterRowRead = row -> read.add(RowKey.decode(ByteCursor.wrap(row)));

    collect();

    assertThat(store.table().rowCursors.sum()).isZero();
    assertThat(read).hasSize(KEYS).allMatch(key -> key.bytes()[0] == 'k');
    assertThat(before - diskBytes()).isGreaterThan(2L * KEYS * DATA.length());
    assertWhole(store, 0);
  }

  @Test
  void readsNoHeadsOfDeletedRows() {
    IntStream.range(0, KEYS).forEach(i -> store.mutate(key("k" + i), store.deleting()));
    store.writeTable();
    store.evict();
    LongAdder reads = store.table().countReads(Family.ROWS);
    collect();
    assertThat(reads.sum()).isZero();
    assertThat(diskBytes()).isZero();
  }

  @Test
  void readsAllHeadsOnceAfterAStart() {
    long before = diskBytes();
    reopen();
    store.table().rowCursors.reset();
    collect();
    assertThat(diskBytes()).isCloseTo(before / 3, within(200L));
    IntStream.range(0, KEYS).forEach(i -> store.set("k" + i, i + DATA));
    collect();
    assertThat(diskBytes()).isCloseTo(before / 3, within(200L));
    assertThat(store.table().rowCursors.sum()).isOne();
    assertWhole(store, 0);
  }

  @Test
  void filesAreDeletedUnreadAfterAllRowsWereRemoved() {
    store.flushAll();
    LongAdder reads = store.table().countReads(Family.BODIES);
    collect();
    assertThat(diskBytes()).isZero();
    assertThat(reads.sum()).isZero();
  }

  @Test
  void wrongCountLosesNothing() {
    BodyLog.Segment file = bodies().segments().getFirst();
    bodies().garbage().correct(file, file.bytes() - bodies().garbage().bytesOf(file));
    collect();
    assertThat(bodies().has(file)).isFalse();
    assertWhole(store, 0);
  }

  /** A head whose file was lost may name the position of another key's body. */
  @Test
  void markOfAnotherKeyLosesNothing() {
    BodyLog.Segment file = bodies().segments().getFirst();
    bodies().garbage().mark(key("lost its file"), body("k7"));
    collect();
    assertThat(bodies().has(file)).isFalse();
    assertWhole(store, 0);
  }

  @Test
  void replacementThatWasRolledBackLeavesNoMark() {
    BodyLog.Segment file = bodies().segments().getFirst();
    store.get("k7");
    CompletableFuture.runAsync(() -> loseChangeOf("k7")).join();
    store.store.parts().commits.skipEarlierFailures();
    collect();
    assertThat(bodies().has(file)).isFalse();
    assertWhole(store, 0);
  }

  @Test
  void censusAndMovesBesideAWriterLoseNothing() {
    CompletableFuture<?> writes =
        CompletableFuture.runAsync(() -> {
          Random random = new Random(RandomSeed.get());
          for (int i = 0; i < 5000; i++) {
            int row = random.nextInt(1 + random.nextInt(KEYS)); // some are seldom written
            store.set("k" + row, row + DATA);
            if (i % 8 == 0) {
              store.commit();
            }
          }
        });
    do {
      bodies().garbage().setComplete(false);
      collect();
      assertWhole(store, 0);
    } while (!writes.isDone());
    writes.join();
    reopen();
    assertWhole(store, 0);
  }

  @Test
  void largeNodeEmptiesSeveralFilesAtOnceAndSurvivesAFailedRead() {
    store.close();
    store = TestStore.openWithCpus(TestStore.settings(data), 8);
    for (int i = 0; i < KEYS; i++) {
      store.set("k" + i, i + DATA);
      store.set("k" + i, i + DATA);
      store.commit();
      var _ = bodies().segments(); // ends the file
    }
    long before = diskBytes();
    Thread caller = Thread.currentThread();
    Set<Thread> readers = ConcurrentHashMap.newKeySet();
    AtomicBoolean hasFailed = new AtomicBoolean();
    store.table().afterRead =
        family -> {
          if (family == Family.BODIES && readers.add(Thread.currentThread())) {
            Patience.await().until(() -> readers.size() >= 4);
            if (!Thread.currentThread().equals(caller) && !hasFailed.getAndSet(true)) {
              throw StoreException.io("a read fails", new IOException("as the test demands"));
            }
          }
        };

    collect();

    assertThat(hasFailed).isTrue();
    assertThat(diskBytes()).isCloseTo(before / 5, within(200L));
    assertWhole(store, 0);
  }

  @Test
  void badSectorInGarbageKeepsNoFile() throws IOException {
    Path file = onlyFile();
    store.bodies.badSector = bodies().segments().getFirst().start() + 5000;
    collect();
    assertThat(file).doesNotExist();
    assertWhole(store, 0);
  }

  @Test
  void startOnAFullDiskMovesNoFileWithoutGarbage() {
    collect();
    long position = body("k0").id();
    store.close();
    StoreSettings usual = TestStore.settings(data);
    store =
        TestStore.open(
            new StoreSettings(
                data,
                16,
                usual.fsync(),
                1 << 20,
                0,
                32 << 20,
                Long.MAX_VALUE / 2,
                2,
                usual.hintLimits()),
            sink);
    store.store.parts().guard.check();

    for (int i = 0; i < 3; i++) {
      store.store.parts().collector.tick();
    }

    assertThat(store.store.parts().guard.isFull()).isTrue();
    assertThat(bodies().segments()).hasSize(1).allMatch(file -> file.contains(position));
  }

  @Test
  void aRoundThatWasAskedForDoesNotExcuseTheOtherGarbage() {
    for (int i = 0; i < 10_500; i++) {
      store.set("many" + (i % 3 == 0 ? i : 1), DATA.repeat(7)); // a third of each file stays live
      store.commit();
    }
    store.store.parts().collector.free(1);
    for (int i = 0; i < 135; i++) {
      store.store.parts().collector.tick();
    }
    assertThat(diskBytes()).isLessThan(2 * store.store.bytes(0));
  }

  @Test
  void fileWithATornEndIsFreed() throws IOException {
    Path file = onlyFile();
    store.close();
    Files.write(file, new byte[] {1, 2, 3, 4, 1, 0, 9}, StandardOpenOption.APPEND);
    store = TestStore.open(TestStore.settings(data), sink);
    collect();
    assertThat(file).doesNotExist();
    assertWhole(store, 0);
  }

  @Test
  void bodiesAfterDamagedGarbageAreMoved() throws IOException {
    Path file = onlyFile();
    try (FileChannel spoiled = FileChannel.open(file, StandardOpenOption.WRITE)) {
      spoiled.write(ByteBuffer.allocate(100), 5000);
    }
    collect();
    assertThat(file).doesNotExist();
    assertWhole(store, 0);
  }

  @Test
  void replacementThatTheCollectorSeesAndThenLosesKeepsTheBody() {
    store.get("k7");
    store
        .table()
        .afterReadOnce(
            Family.BODIES,
            () -> {
              store.set("k7", "lost");
              sink.failing = true;
            });
    assertThatThrownBy(this::collect).isInstanceOf(StoreException.class);
    sink.failing = false;
    store.store.parts().commits.tryAgain();
    collect();
    assertWhole(store, 0);
  }

  @Test
  void fileWithoutGarbageIsLeftAlone() {
    collect();
    long end = store.store.parts().bodies.end();

    collect();

    assertThat(store.store.parts().bodies.end()).isEqualTo(end);
  }

  @Test
  void beginsByItselfWhenMostIsGarbage() {
    overwriteAndAwaitCollection();
  }

  private void overwriteAndAwaitCollection() {
    for (int i = 0; i < 5000; i++) {
      store.set("hot", DATA.repeat(7));
      store.commit();
    }

    Patience.await().atMost(Duration.ofSeconds(60)).until(() -> diskBytes() < 30 << 20);
    assertWhole(store, 0);
  }

  @Test
  void lessGarbageIsFreedIfItLasts() {
    for (int i = 0; i < 10_500; i++) {
      store.set("many" + i % 3500, DATA.repeat(7));
      store.commit();
    }
    for (int i = 0; i < 130; i++) {
      store.store.parts().collector.tick();
    }
    assertThat(diskBytes()).isLessThan(2 * store.store.bytes(0));
    assertWhole(store, 0);
  }

  @Test
  void garbageIsNoticedBesideMuchLargerValues() {
    for (int i = 0; i < 100; i++) {
      store.set("large" + i, "l".repeat(1 << 20));
      store.commit();
    }

    overwriteAndAwaitCollection();
  }

  @Test
  void changesDuringARoundAreKept() {
    store
        .table()
        .afterReadOnce(
            Family.BODIES,
            () -> {
              store.set("k0", "new" + DATA);
              store.mutate(key("k1"), TestStore.purging());
              store.mutate(key("k2"), store.touching(LATER));
            });

    collect();

    assertWhole(store, 2);
    assertThat(store.get("k0")).startsWith("new");
    assertThat(store.read(key("k1"))).isNull();
    assertThat(Objects.requireNonNull(store.read(key("k2"))).expireAtMillis()).isEqualTo(LATER);
  }

  @Test
  void rowWhoseReplacementIsLostKeepsItsBody() {
    String last = "k" + (KEYS - 1);
    store.get(last); // a change that needs the disk would be committed at once
    AtomicInteger reads = new AtomicInteger();
    store.table().afterRead =
        family -> {
          if (family == Family.BODIES && reads.incrementAndGet() == 1) {
            // on another thread, which is told of the failure
            CompletableFuture.runAsync(() -> loseChangeOf(last)).join();
          }
        };

    // the collector's own next commit fails, too
    assertThatThrownBy(this::collect).hasMessageContaining("lost");

    assertWhole(store, 0);
  }

  private void loseChangeOf(String name) {
    store.set(name, "lost");
    sink.failing = true;
    assertThatThrownBy(store::commit).isInstanceOf(StoreException.class);
    sink.failing = false;
    store.store.parts().commits.tryAgain();
  }

  @ParameterizedTest
  @CsvSource({"1", "25", "51"})
  void crashBeforeTheTableHasAllMovesLosesNothing(int rows) throws IOException {
    store.table().afterReadOnce(Family.BODIES, () -> store.table().failAfter(rows));
    assertThatThrownBy(this::collect).hasMessageContaining("the table fails");

    try (TestStore reopened = TestStore.open(CrashedFiles.copy(store, data, copy))) {
      assertWhole(reopened, 0);
      reopened.store.parts().collector.collectAll();
      assertWhole(reopened, 0);
    }
  }

  @Test
  void machineThatLosesAMovedBodyKeepsTheOldOne() throws IOException {
    List<Path> old;
    try (Stream<Path> files = Files.list(data.resolve("bodies"))) {
      old = files.map(Path::getFileName).toList();
    }
    StoreParts parts = store.store.parts();
    Body body = body("k0");
    var _ = parts.bodies.segments(); // the next body begins a file
    RowPublisher publisher =
        new RowPublisher(
            parts.locks, parts.open, parts.bodies, parts.memory, parts.databases, parts.unreadable);
    BodyMover mover = new BodyMover(parts.bodies, parts.lookup, publisher, parts.databases);
    BodyRecord record = parts.bodies.read(body.id(), body.recordBytes());
    mover.moves(mover.head(key("k0")), body.id(), record, (_, _) -> null, _ -> {});
    store.commit();
    store.mutate(key("k0"), store.touching(LATER)); // its record names the new place
    store.commit();

    Path crashed = CrashedFiles.copy(store, data, copy);
    try (Stream<Path> files = Files.list(crashed.resolve("bodies"))) {
      List<Path> lost = files.filter(file -> !old.contains(file.getFileName())).toList();
      assertThat(lost).hasSize(1);
      Files.delete(lost.getFirst());
    }
    try (TestStore reopened = TestStore.open(crashed)) {
      assertWhole(reopened, 0);
    }
  }

  @Test
  void damagedBodyKeepsItsFileUntilItsKeyChanges() throws IOException {
    Path file = onlyFile();
    try (FileChannel spoiled = FileChannel.open(file, StandardOpenOption.WRITE)) {
      spoiled.write(ByteBuffer.allocate(1), spoiled.size() - 1);
    }

    collect();
    assertThat(file).exists();

    store.set("k" + (KEYS - 1), KEYS - 1 + DATA);
    collect();
    assertThat(file).doesNotExist();
    assertWhole(store, 0);
  }

  @Test
  void checkpointKeepsItsBodies() {
    store.store.checkpoint(copy.resolve("saved"));
    store.flushAll();
    collect();

    assertThat(diskBytes()).isZero();
    try (TestStore saved = TestStore.open(copy.resolve("saved"))) {
      assertWhole(saved, 0);
    }
  }

  @Test
  void flushedDatabaseDoesNotReturn() {
    store.set(key(1, "other"), "keeps the table");
    store.table().afterReadOnce(Family.BODIES, () -> store.flush(0));

    collect();
    store.store.parts().purger.purge();
    store.writeTable();

    assertThat(diskBytes()).isZero();
    assertThat(store.table().rows(Family.ROWS)).isOne();
  }
}
