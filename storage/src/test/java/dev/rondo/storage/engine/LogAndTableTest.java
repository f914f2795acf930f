package dev.rondo.storage.engine;

import static dev.rondo.storage.Patience.await;
import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.writebehind.TableLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Orders of events in which the log and the table could disagree. {@link CrashTest} tries random
 * ones.
 */
class LogAndTableTest {
  private static final long SOON = TestStore.START_MILLIS + 1000;

  @TempDir Path data;
  @TempDir Path copy;
  private final ControlledSink sink = new ControlledSink();
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(TestStore.settings(data), sink);
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Commits, and continues with the files that a crash would leave. */
  private void crash() throws IOException {
    store.commit();
    CrashedFiles.copy(store, data, copy);
    store.close();
    store = TestStore.open(copy);
  }

  private void touch(Key key, long expireAtMillis) {
    store.mutate(
        key,
        stored -> {
          Entry old = Objects.requireNonNull(stored);
          RowVersion next = old.version().increment(store.store.actor());
          return Mutation.Outcome.put(
              true,
              new Entry(
                  old.type(), next, expireAtMillis, old.expiryHybridTime() + 1, old.elements()));
        });
  }

  /** A change that meets the exclusive lock would wait for a commit, and so for a held sink. */
  private void awaitEndOfGeneration() {
    StoreParts parts = store.store.parts();
    await()
        .until(() ->
            parts.memory.generations().beingWritten() != null && !parts.locks.isHeldExclusively());
  }

  private void expire() {
    store.clock.advance(10_000);
    store.store.pauseExpiry(false);
    await().until(() -> store.store.size(0) == 0);
  }

  @Test
  void commitIncludesTheEarlierChangeOfAnotherThread() throws IOException {
    CompletableFuture.runAsync(() -> store.set("k", "base")).join();
    touch(key("k"), SOON);
    crash();

    assertThat(store.get("k")).isEqualTo("base");
    assertThat(Objects.requireNonNull(store.read(key("k"))).expireAtMillis()).isEqualTo(SOON);
  }

  @Test
  void rowsInTableAndLogStillExpireAfterACrash() throws IOException {
    store.set(key("table"), "v", SOON);
    store.set("both", "v");
    store.writeTable();
    touch(key("both"), SOON);
    store.set(key("log"), "v", SOON);
    crash();

    assertThat(store.store.sizeWithExpiry(0)).isEqualTo(3);
    expire();
    assertThat(store.scan(0, 10)).isEmpty();
  }

  /** The new entry has a lower counter than the expired one in the table. */
  @Test
  void keyThatIsSetAgainAfterItsExpiryKeepsTheNewValue() throws IOException {
    store.set("k", "old");
    touch(key("k"), SOON);
    store.writeTable();
    expire();
    store.set("k", "new");
    crash();

    assertThat(store.get("k")).isEqualTo("new");
  }

  @Test
  void keyDeletedWhileItIsWrittenToTheTableStaysDeleted() throws IOException {
    store.set("k", "v");
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writing = CompletableFuture.runAsync(store::writeTable);
    awaitEndOfGeneration();
    store.mutate(key("k"), TestStore.purging());
    gate.countDown();
    writing.join();

    assertThat(store.get("k")).isNull();
    crash();
    assertThat(store.get("k")).isNull();
    assertThat(store.store.size(0)).isZero();
  }

  @Test
  void rowsThatReplayReplacesLeaveTheTableAndItsIndex() throws IOException {
    store.set(key("replaced"), "old", SOON);
    store.set(key("removed"), "old", SOON);
    store.writeTable();
    store.set("replaced", "new");
    store.mutate(key("removed"), TestStore.purging());
    crash();
    store.writeTable();

    assertThat(store.get("replaced")).isEqualTo("new");
    assertThat(store.get("removed")).isNull();
    Table files = store.store.parts().table;
    boolean hasIndexRow =
        files.walk(
            Family.EXPIRY,
            rows -> {
              rows.seekToFirst();
              return rows.isValid();
            });
    assertThat(hasIndexRow).isFalse();
  }

  @Test
  void writersWaitWhileTwoGenerationsHaveALongLog() {
    StoreParts parts = store.store.parts();
    store.set("k", "v");
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writing = CompletableFuture.runAsync(store::writeTable);
    awaitEndOfGeneration();
    parts.memory.generations().current().addReplayCost(TableLimits.replayCost(0, 2_000_000, 0, 0));
    CompletableFuture<Void> set = CompletableFuture.runAsync(() -> store.set("k", "later"));
    await().until(() -> parts.backpressure.parkedEver() > 0);
    gate.countDown();
    writing.join();
    set.join();
    assertThat(store.get("k")).isEqualTo("later");
  }

  @Test
  void waitingWritersContinueSlowlyBeforeTheGenerationIsWritten() {
    StoreParts parts = store.store.parts();
    store.set("k", "v");
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writing = CompletableFuture.runAsync(store::writeTable);
    try {
      awaitEndOfGeneration();
      parts.memory.generations().current().addReplayCost(160 << 20);
      CompletableFuture<Void> _ = CompletableFuture.runAsync(() -> store.set("later", "v"));

      await().until(() -> parts.memory.isChanged(parts.databases.physical(key("later"))));
      assertThat(parts.backpressure.parkedEver()).isPositive();
    } finally {
      gate.countDown();
    }
    writing.join();
  }

  /** Another thread may commit a transaction's changes before they have filled the memory. */
  @Test
  void writersContinueWhenTheMemoryFillsAfterTheLastCommit() {
    StoreParts parts = store.store.parts();
    Entry entry = store.next(null, new byte[100], Entry.NO_EXPIRY);
    List<RowChange> changes =
        IntStream.range(0, 60_000)
            .mapToObj(i -> parts.databases.physical(key("k" + i)))
            .map(physical -> RowChange.put(physical, StoredRow.ABSENT, entry, parts.pages))
            .toList();
    store.betweenTicks(() -> {
      parts.open.append(List.<BatchOperation>copyOf(changes));
      store.commit();
      changes.forEach(parts.memory.changes()::apply);
      assertThat(parts.backpressure.isFull()).isTrue();
    });

    CompletableFuture<Void> _ = CompletableFuture.runAsync(() -> store.set("later", "v"));

    await().until(() -> store.get("later") != null);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 150, false",
    "0, 160, true",
    "160, 70, false",
    "160, 80, true",
    "1000, 70, false"
  })
  void longGenerationLeavesTheNextOneHalfOfItsLog(long endedMb, long currentMb, boolean isFull) {
    StoreParts parts = store.store.parts();
    store.set("k", "v");
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writing = CompletableFuture.runAsync(store::writeTable);
    awaitEndOfGeneration();
    parts.memory.generations().beingWritten().generation().addReplayCost(endedMb << 20);
    parts.memory.generations().current().addReplayCost(currentMb << 20);
    boolean isBehind = parts.writer.isBehind();
    gate.countDown();
    writing.join();
    assertThat(isBehind).isEqualTo(isFull);
  }

  @Test
  void writtenSessionIsReadFromMemoryWhileTheCacheHasRoom() {
    store.set("k", "v");
    store.writeTable();
    long misses = store.store.parts().lookup.misses();
    assertThat(store.get("k")).isEqualTo("v");
    assertThat(store.store.parts().lookup.misses()).isEqualTo(misses);
  }

  @Test
  void tableHasNothingThatTheLogCouldLose() {
    store.set("k", "v".repeat(50_000));
    store.commit();
    assertThat(store.store.parts().log.forcedUpTo()).isLessThan(5000);

    store.writeTable();

    assertThat(store.store.parts().log.forcedUpTo()).isGreaterThan(5000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void flushesSettledSlotsAndHintsSurviveACrash(boolean logIsDeleted) throws IOException {
    store.set("flushed", "v");
    store.writeTable();
    store.flush(0);
    store.set("later", "v");
    store.store.settle(BitSet.valueOf(new long[] {1}), 42);
    store.store.hints().add(9, key("later"), null);
    if (logIsDeleted) {
      store.writeTable();
    }
    crash();

    assertThat(store.get("flushed")).isNull();
    assertThat(store.get("later")).isEqualTo("v");
    assertThat(store.store.settledUpTo(0)).isEqualTo(42);
    assertThat(store.store.hints().count(9)).isEqualTo(1);
  }

  @Test
  void checkpointHasWhatOnlyTheLogHad() {
    store.set("k", "v");
    store.commit();
    store.store.checkpoint(copy.resolve("saved"));

    try (TestStore saved = TestStore.open(copy.resolve("saved"))) {
      assertThat(saved.get("k")).isEqualTo("v");
    }
  }

  @Test
  void replayCountsEachRowOnceInSizesAndLeaves() throws IOException {
    int slot = key("{s}").slot();
    store.set("{s}a", "v");
    store.set("{s}b", "v");
    store.leaves(slot, slot);
    store.writeTable();
    touch(key("{s}a"), SOON);
    store.mutate(key("{s}b"), store.deleting());
    store.set("{s}c", "v");
    long root = store.countedLeaves(slot).root();
    crash();

    assertThat(store.store.size(0)).isEqualTo(2);
    assertThat(store.leaves(slot, slot).getFirst().root()).isEqualTo(root);
  }
}
