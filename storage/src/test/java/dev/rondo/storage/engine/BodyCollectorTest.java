package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.storage.Patience;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.rows.BodyMover;
import dev.rondo.storage.rows.RowPublisher;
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
import java.util.concurrent.CompletableFuture;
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
  void bodiesInMemoryAreMovedWithoutTheDisk() {
    IntStream.range(0, KEYS).forEach(i -> assertThat(store.get("k" + i)).isEqualTo(i + DATA));
    long before = diskBytes();
    LongAdder reads = store.table().countReads(Family.BODIES);

    collect();

    assertThat(reads.sum()).isZero();
    assertThat(diskBytes()).isLessThan(before / 2);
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

    beginsByItselfWhenMostIsGarbage();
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
    AtomicInteger reads = new AtomicInteger();
    store.table().afterRead =
        family -> {
          if (family == Family.BODIES && reads.incrementAndGet() == KEYS / 2) {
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
    Body body = Objects.requireNonNull(parts.lookup.find(key("k0"), false).row().body());
    var unused = parts.bodies.segments(); // the next body begins a file
    RowPublisher publisher =
        new RowPublisher(
            parts.locks, parts.open, parts.bodies, parts.memory, parts.databases, parts.unreadable);
    new BodyMover(parts.bodies, parts.memory, parts.lookup, publisher, parts.databases)
        .moves(body.id(), body.recordBytes(), 0, false);
    store.commit();
    store.mutate(key("k0"), store.touching(LATER)); // its record names the new place
    store.commit();

    Path crashed = CrashedFiles.copy(store, data, copy);
    try (Stream<Path> files = Files.list(crashed.resolve("bodies"))) {
      List<Path> lost = files.filter(file -> !old.contains(file.getFileName())).toList();
      assertThat(lost).hasSize(1);
      Files.delete(lost.get(0));
    }
    try (TestStore reopened = TestStore.open(crashed)) {
      assertWhole(reopened, 0);
    }
  }

  @Test
  void damagedBodyKeepsItsFileUntilItsKeyChanges() throws IOException {
    Path file;
    try (Stream<Path> files = Files.list(data.resolve("bodies"))) {
      file = files.findAny().orElseThrow();
    }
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
