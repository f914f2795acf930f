package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.Effort;
import dev.rondo.storage.Patience;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.commit.OpenBatch;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.threads.PlatformThreads;
import dev.rondo.storage.threads.StoreThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens when the disk fails, stalls or is full. */
@Tag("heavy")
class FailureTest {
  @TempDir Path directory;

  private final ControlledSink sink = new ControlledSink();
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(TestStore.settings(directory), sink);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void uncommittedChangesAreLostAndReadsContinue() {
    store.set("kept", "committed");
    store.set("gone", "committed");
    store.commit();
    store.set("kept", "lost");
    store.set("new", "lost");
    store.mutate(key("gone"), TestStore.purging());
    sink.failing = true;
    assertThatThrownBy(store::commit)
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.IO));
    assertThat(store.get("kept")).isEqualTo("committed");
    assertThat(store.get("gone")).isEqualTo("committed");
    assertThat(store.get("new")).isNull();
    assertThat(store.store.size(0)).isEqualTo(2);
    assertThat(store.store.statistics().writable()).isFalse();
  }

  @Test
  void roomForDeletionsIsKeptEvenIfWritesMayFillTheDisk() {
    assertThat(TestStore.settings(directory).minFreeDiskBytes()).isZero();
    assertThat(directory.resolve("RESERVE")).hasSize(4 << 20);
  }

  @Test
  void changesAreAcceptedAgainWhenTheDiskTakesThem() {
    store.set("k", "v");
    sink.failing = true;
    assertThatThrownBy(store::commit).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> store.set("k", "again"))
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.IO));
    assertThatThrownBy(() -> store.mutate(key("k"), store.incrementing()))
        .isInstanceOf(StoreException.class);
    assertThat(store.get("k")).isNull();
    sink.failing = false;
    store.store.parts().commits.tryAgain();
    store.set("k", "again");
    store.commit();
    assertThat(store.get("k")).isEqualTo("again");
    store.close();
    try (TestStore reopened = TestStore.open(directory)) {
      assertThat(reopened.get("k")).isEqualTo("again");
      assertThat(reopened.store.size(0)).isEqualTo(1);
    }
  }

  @Test
  void failureOfAnotherThreadFailsNoWorkThatBeginsAfterTheRecovery() {
    store.set("k", "v");
    sink.failing = true;
    assertThatThrownBy(store::commit).isInstanceOf(StoreException.class);
    sink.failing = false;
    store.store.parts().commits.tryAgain();

    long count = store.exclusively(rows -> rows.mutate(key("n"), store.incrementing()));

    assertThat(count).isOne();
  }

  @Test
  void aLostFlushDidNotHappen() {
    store.set("k", "v");
    store.commit();
    sink.failing = true;
    // an exclusive transaction commits before it completes
    assertThatThrownBy(store::flushAll).isInstanceOf(StoreException.class);
    assertThat(store.get("k")).isEqualTo("v");
    assertThat(store.store.size(0)).isEqualTo(1);
  }

  @Test
  void aFailedSyncEndsWritingToo() {
    store.store.setFsync(Fsync.EVERYSEC);
    store.set("k", "v");
    store.commit();
    sink.failing = true;
    store.store.parts().sync();
    assertThatThrownBy(() -> store.set("k", "w")).isInstanceOf(StoreException.class);
    assertThat(store.get("k")).isEqualTo("v");
  }

  @Test
  void changesWaitWithoutBlockingWhileTheDiskIsStalled() {
    CountDownLatch gate = sink.hold();
    store.store.setFsync(Fsync.ALWAYS);
    byte[] big = new byte[1 << 20];
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (int i = 0; i < 160; i++) {
      CompletableFuture<Boolean> answer = new CompletableFuture<>();
      store.store.mutate(
          key("k" + i), store.setting(big, Entry.NO_EXPIRY), TestStore.completing(answer));
      answers.add(answer);
    }
    assertThat(store.store.parts().open.weightBytes())
        .isLessThan(OpenBatch.MAX_BYTES + 2L * big.length);
    assertThat(answers.stream().filter(CompletableFuture::isDone).count()).isLessThan(160);
    assertThat(store.get("k0")).isNotNull();
    gate.countDown();
    answers.forEach(TestStore::await);
    store.commit();
    assertThat(store.store.size(0)).isEqualTo(160);
  }

  /** Changes wait while changed rows take too much memory, but none waits for room for itself. */
  @Test
  void aRowLargerThanTheMemoryForChangedRowsIsStored() {
    byte[] huge = new byte[8 << 20];
    int rounds = Effort.of(3, 6);
    for (int i = 0; i < rounds; i++) {
      var _ = store.mutate(key("k" + i % 2), store.setting(huge, Entry.NO_EXPIRY));
      store.set("small" + i, "v");
    }
    store.commit();
    assertThat(store.store.size(0)).isEqualTo(rounds + 2);
    assertThat(Objects.requireNonNull(store.read(key("k1"))).stringValue()).hasSize(huge.length);
  }

  @Test
  void parkedChangesFailWhenTheDiskDoes() {
    CountDownLatch gate = sink.hold();
    store.store.setFsync(Fsync.ALWAYS);
    byte[] big = new byte[1 << 20];
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (int i = 0; i < 160; i++) {
      CompletableFuture<Boolean> answer = new CompletableFuture<>();
      store.store.mutate(
          key("k" + i), store.setting(big, Entry.NO_EXPIRY), TestStore.completing(answer));
      answers.add(answer);
    }
    sink.failing = true;
    gate.countDown();
    CompletableFuture<Boolean> last = answers.get(159);
    assertThatThrownBy(() -> TestStore.await(last)).isInstanceOf(StoreException.class);
    assertThat(answers).allMatch(answer -> answer.handle((_, _) -> true).join());
  }

  @Test
  void aFullDiskRefusesAdditionsButNotDeletions() {
    store.close();
    StoreSettings settings =
        new StoreSettings(directory, 16, Fsync.NO, 1 << 20, 16 << 20, Long.MAX_VALUE, 1);
    try (TestStore full = TestStore.open(settings, ExpiryRules.NONE)) {
      assertThatThrownBy(() -> full.set("k", "v"))
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.DISK_FULL));
      assertThatThrownBy(() ->
              full.transact(List.of(key("k")), rows -> rows.mutate(key("k"), full.incrementing())))
          .isInstanceOf(StoreException.class);
      assertThat(full.read(key("k"))).isNull();
      assertThat(full.mutate(key("k"), TestStore.purging())).isFalse();
      assertThat(full.mutate(key("k"), full.deleting())).isFalse();
      full.flushAll();
      assertThat(full.store.statistics().writable()).isFalse();
    }
  }

  @Test
  void aTombstoneIsADeletion() {
    store.set("k", "v");
    store.close();
    StoreSettings settings =
        new StoreSettings(directory, 16, Fsync.NO, 1 << 20, 16 << 20, Long.MAX_VALUE, 1);
    try (TestStore full = TestStore.open(settings, ExpiryRules.NONE)) {
      assertThat(full.mutate(key("k"), full.deleting())).isTrue();
      full.commit();
      assertThat(full.store.size(0)).isZero();
    }
  }

  @Test
  void failedSyncBeforeTheTableIsWrittenIsNotRetried() {
    store.set("k", "v");
    store.commit();
    sink.failingSync = true;
    assertThatThrownBy(store::writeTable).isInstanceOf(StoreException.class);
    sink.failingSync = false;
    store.store.parts().sync();
    store.store.parts().commits.tryAgain();
    assertThat(store.store.isSynced()).isFalse();
    assertThat(store.store.statistics().writable()).isFalse();
    assertThatThrownBy(() -> store.set("k", "w")).isInstanceOf(StoreException.class);
  }

  @Test
  void stoppedTableIsReportedAndLosesNothing() throws IOException {
    store.set("k", "v");
    store.commit();
    Path away = Files.move(directory.resolve("db"), directory.resolve("away"));
    assertThatThrownBy(store::writeTable).isInstanceOf(StoreException.class);
    Files.move(away, directory.resolve("db"));
    Patience.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !store.store.statistics().writable());
    assertThat(store.get("k")).isEqualTo("v");
    store.close();
    try (TestStore reopened = TestStore.open(directory)) {
      assertThat(reopened.get("k")).isEqualTo("v");
      assertThat(reopened.store.statistics().writable()).isTrue();
    }
  }

  @Test
  void closingDoesNotInterruptRegularWork() {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    Thread closing = Thread.currentThread();
    try (StoreThreads threads = new PlatformThreads(1)) {
      threads.every(
          1,
          "work",
          () -> {
            started.complete(true);
            while (!interrupted.isDone() && closing.getState() != Thread.State.TIMED_WAITING) {
              Thread.onSpinWait();
            }
            interrupted.complete(Thread.currentThread().isInterrupted());
          });
      started.join();
    }
    assertThat(interrupted.join()).isFalse();
  }
}
