package dev.rondo.storage.engine;

import static dev.rondo.storage.Patience.await;
import static dev.rondo.storage.engine.TestStore.key;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreStatistics;
import dev.rondo.storage.table.Family;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskStoreTest {
  @TempDir Path directory;

  @Test
  void readsWritesBeforeAndAfterCommit() {
    try (TestStore store = TestStore.open(directory)) {
      assertThat(store.get("k")).isNull();
      store.set("k", "v");
      assertThat(store.get("k")).isEqualTo("v");
      store.commit();
      assertThat(store.get("k")).isEqualTo("v");
      assertThat(store.store.statistics().pendingRows()).isZero();
    }
  }

  @Test
  void keepsCommittedRowsWhenReopened() {
    long actor;
    try (TestStore store = TestStore.open(directory)) {
      actor = store.store.actor();
      store.set("k", "v");
      store.set(key(3, "k"), "other database");
      store.commit();
    }
    try (TestStore store = TestStore.open(directory)) {
      assertThat(store.get("k")).isEqualTo("v");
      assertThat(store.get(key(3, "k"))).isEqualTo("other database");
      assertThat(store.store.size(0)).isEqualTo(1);
      assertThat(store.store.size(3)).isEqualTo(1);
      assertThat(store.store.actor()).isEqualTo(actor);
    }
  }

  @Test
  void closingCommitsWhatWasApplied() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "v");
    }
    try (TestStore store = TestStore.open(directory)) {
      assertThat(store.get("k")).isEqualTo("v");
    }
  }

  @Test
  void changesNothingWhenTheMutationThrows() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "v");
      assertThatThrownBy(() ->
              store.mutate(
                  key("k"),
                  _ -> {
                    throw new IllegalStateException("no");
                  }))
          .hasMessage("no");
      assertThat(store.get("k")).isEqualTo("v");
    }
  }

  @Test
  void purgesARow() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "v");
      store.commit();
      assertThat(store.mutate(key("k"), TestStore.purging())).isTrue();
      assertThat(store.read(key("k"))).isNull();
      store.commit();
      assertThat(store.read(key("k"))).isNull();
      assertThat(store.store.size(0)).isZero();
    }
  }

  @Test
  void transactionSeesItsOwnChangesAndHappensAtOnce() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("a", "1");
      String seen =
          store.transact(
              List.of(key("a"), key("b")),
              rows -> {
                rows.mutate(key("b"), store.setting(TestStore.bytes("2"), Entry.NO_EXPIRY));
                rows.mutate(key("a"), TestStore.purging());
                assertThat(rows.read(key("a"))).isNull();
                assertThat(rows.size(0)).isEqualTo(1);
                return TestStore.text(rows.read(key("b")));
              });
      assertThat(seen).isEqualTo("2");
      assertThat(store.get("a")).isNull();
      assertThat(store.get("b")).isEqualTo("2");
      assertThat(store.store.size(0)).isEqualTo(1);
    }
  }

  @Test
  void transactionThatThrowsChangesNothing() {
    try (TestStore store = TestStore.open(directory)) {
      assertThatThrownBy(() ->
              store.transact(
                  List.of(key("a")),
                  rows -> {
                    rows.mutate(key("a"), store.incrementing());
                    throw new IllegalStateException("no");
                  }))
          .hasMessage("no");
      assertThat(store.read(key("a"))).isNull();
      assertThat(store.store.size(0)).isZero();
    }
  }

  @Test
  void transactionMayOnlyTouchNamedKeys() {
    try (TestStore store = TestStore.open(directory)) {
      assertThatThrownBy(
              () -> store.transact(List.of(key("a")), rows -> TestStore.text(rows.read(key("b")))))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() ->
              store.transact(
                  List.of(key("a")),
                  rows -> {
                    rows.flush(0, 0);
                    return true;
                  }))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void isRefusedASecondTime() {
    try (TestStore store = TestStore.open(directory)) {
      assertThatThrownBy(() -> TestStore.open(directory))
          .isInstanceOfSatisfying(
              StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.LOCKED))
          .hasMessageContaining(directory.toString());
      store.set("k", "v");
      assertThat(store.get("k")).isEqualTo("v");
    }
  }

  @Test
  void failsAllOperationsOnceClosed() {
    TestStore store = TestStore.open(directory);
    store.close();
    store.close();
    assertThatThrownBy(() -> store.get("k")).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> store.set("k", "v")).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> store.chunk(0, 0, 10)).isInstanceOf(StoreException.class);
    assertThatThrownBy(store::flushAll).isInstanceOf(StoreException.class);
  }

  @Test
  void answersOnTheCallersThreadWhenEverythingIsInMemory() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "v");
      store.commit();
      CompletableFuture<Entry> answer = new CompletableFuture<>();
      store.store.read(key("k"), true, TestStore.completing(answer));
      assertThat(answer).isDone();
      CompletableFuture<Long> sum = new CompletableFuture<>();
      store.store.mutate(key("n"), store.incrementing(), TestStore.completing(sum));
      assertThat(sum).isCompletedWithValue(1L);
    }
  }

  @Test
  void refusesToStoreAnUnloadedEntry() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "v");
      assertThatThrownBy(() ->
              store.mutate(
                  key("k"),
                  stored -> Mutation.Outcome.put(true, requireNonNull(stored).unloaded())))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void forcesTheLogAsItIsSet() {
    ControlledSink sink = new ControlledSink();
    try (TestStore store = TestStore.open(TestStore.settings(directory), sink)) {
      store.set("a", "v");
      store.commit();
      assertThat(sink.written).hasSize(1);
      assertThat(sink.syncs).hasValue(0);
      assertThat(store.store.isSynced()).isFalse();
      AtomicBoolean synced = new AtomicBoolean();
      store.store.whenSynced(() -> synced.set(true));
      assertThat(synced).isFalse();
      store.store.setFsync(StoreSettings.Fsync.EVERYSEC);
      // the store's own timer does it within a second or so
      await().untilTrue(synced);
      assertThat(store.store.isSynced()).isTrue();
      store.store.setFsync(StoreSettings.Fsync.ALWAYS);
      store.set("b", "v");
      store.commit();
      await().until(store.store::isSynced);
    }
  }

  @Test
  void hasStatsOfItself() {
    try (TestStore store = TestStore.open(directory)) {
      for (int i = 0; i < 100; i++) {
        store.set("k" + i, "v");
      }
      assertThat(store.store.statistics().pendingRows()).isEqualTo(100);
      store.commit();
      store.get("k1");
      store.get("k1");
      StoreStatistics stats = store.store.statistics();
      assertThat(stats.commits()).isEqualTo(1);
      assertThat(stats.committedRows()).isEqualTo(100);
      assertThat(stats.pendingRows()).isZero();
      store.writeTable();
      store.evict();
      store.get("k1");
      stats = store.store.statistics();
      assertThat(stats.cacheHits()).isPositive();
      assertThat(stats.cacheMisses()).isPositive();
      assertThat(stats.cacheBytes()).isPositive();
      assertThat(stats.memtableBytes()).isPositive();
      assertThat(stats.blockCacheBytes()).isPositive();
      assertThat(stats.estimatedRows()).isEqualTo(100);
      assertThat(stats.writable()).isTrue();
      assertThat(store.store.idleMillis(key("k1"))).isZero();
      assertThat(store.store.idleMillis(key("nobody"))).isEqualTo(-1);
    }
  }

  /** TTL, TYPE and EXISTS look at the version alone, and do not reset OBJECT IDLETIME. */
  @Test
  void readingTheVersionKeepsTheIdleTime() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "v");
      for (int i = 0; i < 2; i++) {
        store.clock.advance(5000);
        CompletableFuture<@Nullable Entry> version = new CompletableFuture<>();
        store.store.read(key("k"), false, TestStore.completing(version));
        TestStore.await(version);
        assertThat(store.store.idleMillis(key("k"))).isEqualTo(5000);
        store.get("k");
        assertThat(store.store.idleMillis(key("k"))).isZero();
        store.writeTable();
      }
      store.set("k", "v");
      store.store.setIdleMillis(key("k"), 60_000);
      assertThat(store.store.idleMillis(key("k"))).isEqualTo(60_000);
    }
  }

  @Test
  void aMutationThatNeedsNoContentsGetsTheVersionOfAColdRow() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "v".repeat(1000));
      store.writeTable();
      store.evict();
      boolean loaded =
          store.mutate(
              key("k"),
              new Mutation<Boolean>() {
                @Override
                public Outcome<Boolean> apply(@Nullable Entry stored) {
                  return Outcome.keep(requireNonNull(stored).isLoaded());
                }

                @Override
                public boolean needsElements() {
                  return false;
                }
              });
      assertThat(loaded).isFalse();
      assertThat(store.get("k")).isEqualTo("v".repeat(1000));
    }
  }

  @Test
  void readBeforeChangeIsNotCachedAfterwards() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "old".repeat(200));
      store.writeTable();
      store.evict();
      store.table().afterReadOnce(Family.BODIES, () -> store.set("k", "new".repeat(200)));

      assertThat(store.get("k")).startsWith("old");

      store.writeTable();
      assertThat(store.get("k")).startsWith("new");
    }
  }

  @Test
  void rowsThatChangeWhileTheyAreWrittenIntoTheTableAreWrittenAgain() {
    try (TestStore store = TestStore.open(directory)) {
      store.set("k", "first");
      store.set("gone", "first");
      RowMemory memory = store.store.parts().memory;
      memory.generations().endCurrent();
      store.set("k", "second");
      store.mutate(key("gone"), TestStore.purging());
      assertThat(store.get("k")).isEqualTo("second");
      assertThat(store.get("gone")).isNull();
      store.writeTable();
      store.evict();
      assertThat(memory.generations().changedBytes()).isZero();
      assertThat(store.get("k")).isEqualTo("second");
      assertThat(store.get("gone")).isNull();
    }
  }
}
