package dev.rondo.storage.commit;

import static dev.rondo.storage.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.commit.ControlledSink.Written;
import dev.rondo.storage.counts.MerkleLeaves;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.counts.SlotCounts;
import dev.rondo.storage.engine.TestStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.threads.PlatformThreads;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CommitQueueTest implements CommitQueue.Outcomes {
  private final OpenBatch open =
      new OpenBatch(new RowCounts(), new SlotCounts(), new MerkleLeaves());
  private final ControlledSink sink = new ControlledSink();
  private final CommitQueue queue =
      new CommitQueue(open, sink, Fsync.NO, this, new PlatformThreads(1));
  private final AtomicInteger writtenRows = new AtomicInteger();
  private final List<List<OpenBatch.Taken>> lost = Collections.synchronizedList(new ArrayList<>());

  @AfterEach
  void close() {
    queue.close();
  }

  @Override
  public void written(OpenBatch.Taken batch, boolean forced) {
    writtenRows.addAndGet(batch.operations().size());
  }

  @Override
  public void lost(List<OpenBatch.Taken> batches) {
    lost.add(batches);
  }

  @Override
  public void madeRoom() {}

  private void append(int valueBytes) {
    Entry entry =
        new Entry(
            DataType.STRING,
            RowVersion.EMPTY.increment(1),
            Entry.NO_EXPIRY,
            0,
            SingleElement.of(new Dot(1, 1, 1), new byte[valueBytes]));
    open.append(RowChange.put(TestStore.key("k"), StoredRow.ABSENT, entry, () -> 1));
  }

  /** A listener that keeps what it received. */
  private static final class Told extends CompletableFuture<String> {
    void committed(@Nullable StoreException failure) {
      complete(failure == null ? "done" : "failed");
    }
  }

  private Told pending() {
    Told told = new Told();
    assertThat(queue.commit(told::committed)).isEqualTo(Commit.PENDING);
    return told;
  }

  private void done() {
    assertThat(queue.commit(_ -> {})).isEqualTo(Commit.DONE);
  }

  /** Commits a change on another thread, and waits until the sink holds its write. */
  private CompletableFuture<Void> heldWriter() {
    append(10);
    CompletableFuture<Void> writer = CompletableFuture.runAsync(this::done);
    await().until(() -> sink.held);
    return writer;
  }

  @Test
  void writesNothingWhenNothingIsOpen() {
    done();
    assertThat(sink.written).isEmpty();
  }

  @Test
  void keyIsCommittedOnlyAfterItsBatchWasWritten() {
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writer = heldWriter();
    assertThat(queue.isCommitted(TestStore.key("k"))).isFalse();
    assertThat(queue.isCommitted(TestStore.key("k").inDatabase(7))).isFalse();
    assertThat(queue.isCommitted(TestStore.key("other"))).isTrue();

    append(10);
    gate.countDown();
    writer.join();
    assertThat(queue.isCommitted(TestStore.key("k"))).as("changed again meanwhile").isFalse();
    done();
    assertThat(queue.isCommitted(TestStore.key("k"))).isTrue();
  }

  @Test
  void operationWithoutARowLeavesNoKeyCommitted() {
    open.append(new BatchOperation.SetOverflow(1, true));
    assertThat(queue.isCommitted(TestStore.key("k"))).isFalse();
    done();
    assertThat(queue.isCommitted(TestStore.key("k"))).isTrue();
  }

  @Test
  void laterBatchDoesNotCommitALostChange() {
    sink.failing = true;
    append(10);
    assertThatThrownBy(this::done).isInstanceOf(StoreException.class);
    sink.failing = false;
    queue.tryAgain();
    open.append(new BatchOperation.SetOverflow(1, true));
    done();

    assertThat(queue.isCommitted(TestStore.key("k"))).isFalse();
  }

  @Test
  void writesOnTheCallersThread() {
    append(10);
    append(10);
    done();
    assertThat(sink.written).containsExactly(new Written(2, Thread.currentThread().getName()));
    assertThat(writtenRows).hasValue(2);
  }

  @Test
  void commitWaitsForBatchBeingWritten() {
    CountDownLatch gate = sink.hold();
    append(2 << 20);
    Told writer = pending();
    await().until(() -> sink.held);
    // a reader may have seen the row that is being written
    Told reader = pending();
    assertThat(reader).isNotDone();
    gate.countDown();
    assertThat(reader.join()).isEqualTo("done");
    assertThat(writer.join()).isEqualTo("done");
  }

  @Test
  void aCommitDoesNotBlockWhileAnotherThreadWrites() {
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writer = heldWriter();

    append(10);
    Told later = pending();
    assertThat(later).isNotDone();
    gate.countDown();

    writer.join();
    assertThat(later.join()).isEqualTo("done");
    assertThat(writtenRows).hasValue(2);
  }

  @Test
  void aFailureOfAnotherThreadsWriteReachesThoseWhoWait() {
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writer = heldWriter();
    Told reader = pending();

    sink.failing = true;
    gate.countDown();

    assertThatThrownBy(writer::join).hasCauseInstanceOf(StoreException.class);
    assertThat(reader.join()).isEqualTo("failed");
  }

  @Test
  void aFailureToForceUndoesNothingWhileABatchIsWritten() throws InterruptedException {
    CountDownLatch gate = sink.hold();
    CompletableFuture<Void> writer = heldWriter();

    Thread syncer = new Thread(() -> queue.failed(StoreException.io("no", new IOException())));
    syncer.start();
    await().until(() -> syncer.getState() == Thread.State.WAITING || !syncer.isAlive());
    List<List<OpenBatch.Taken>> lostMeanwhile = List.copyOf(lost);
    gate.countDown();
    writer.join();
    syncer.join();

    assertThat(lostMeanwhile).isEmpty();
    assertThat(lost).hasSize(1);
  }

  @Test
  void commitsAreInlineAgainAfterALargeBatch() {
    append(2 << 20);
    pending().join();
    await().until(queue::isIdle);
    append(10);
    done();
  }

  @Test
  void aLargeBatchGoesToTheCommitThread() {
    append(2 << 20);
    assertThat(pending().join()).isEqualTo("done");
    assertThat(sink.written).containsExactly(new Written(1, "rondo-commit"));
  }

  @Test
  void alwaysForcesOnTheCommitThread() {
    queue.setFsync(Fsync.ALWAYS);
    append(10);
    assertThat(pending().join()).isEqualTo("done");
    assertThat(sink.written).containsExactly(new Written(1, "rondo-commit"));
    assertThat(sink.syncs).hasValue(1);
    await().until(queue::isIdle);
    queue.setFsync(Fsync.EVERYSEC);
    append(10);
    done();
  }

  @Test
  void listenersAreNotifiedInOrder() {
    queue.setFsync(Fsync.ALWAYS);
    List<Integer> order = Collections.synchronizedList(new ArrayList<>());
    CountDownLatch gate = sink.hold();
    for (int i = 0; i < 100; i++) {
      int number = i;
      append(1);
      queue.commit(_ -> order.add(number));
    }
    gate.countDown();
    await().until(() -> order.size() == 100);
    assertThat(order).isSorted();
    assertThat(writtenRows).hasValue(100);
    // what piles up behind the first batch is one batch
    assertThat(sink.written.size()).isLessThanOrEqualTo(3);
  }

  @Test
  void requestOfAnotherThreadWritesWithoutListeners() {
    append(10);
    queue.commitSoon();
    await().until(() -> writtenRows.get() == 1);
  }

  @Test
  void closingWritesWhatIsOpen() {
    append(10);
    queue.close();
    assertThat(writtenRows).hasValue(1);
  }

  @Test
  void aFailureReachesTheWriterAndEveryThreadOnce() throws InterruptedException {
    append(10);
    sink.failing = true;
    assertThatThrownBy(() -> queue.commit(_ -> {}))
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.IO));
    assertThat(lost).hasSize(1);
    done();
    CompletableFuture<List<String>> other = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          List<String> outcomes = new ArrayList<>();
          for (int i = 0; i < 2; i++) {
            try {
              outcomes.add(queue.commit(_ -> {}).toString());
            } catch (StoreException _) {
              outcomes.add("failed");
            }
          }
          other.complete(outcomes);
        });
    thread.start();
    thread.join();
    assertThat(other.join()).containsExactly("failed", "DONE");
    assertThatThrownBy(() -> append(10)).isInstanceOf(StoreException.class);
    assertThat(writtenRows).hasValue(0);
  }

  @Test
  void changesAreAcceptedAgainWhenTheLogCanBeWritten() {
    append(10);
    sink.failing = true;
    assertThatThrownBy(() -> queue.commit(_ -> {})).isInstanceOf(StoreException.class);
    queue.tryAgain();
    assertThatThrownBy(() -> append(10)).isInstanceOf(StoreException.class);
    sink.failing = false;
    queue.tryAgain();
    append(10);
    done();
    assertThat(writtenRows).hasValue(1);
    assertThat(queue.failure()).isNull();
  }

  @Test
  void aLogThatCannotBeForcedIsNotTrustedAgain() {
    queue.failed(StoreException.io("cannot be forced", new IOException("no such luck")));
    queue.tryAgain();
    assertThatThrownBy(() -> append(10)).isInstanceOf(StoreException.class);
  }

  @Test
  void aFailureOnTheCommitThreadReachesTheListeners() {
    queue.setFsync(Fsync.ALWAYS);
    CountDownLatch gate = sink.hold();
    append(10);
    Told first = pending();
    append(10);
    Told second = pending();
    sink.failing = true;
    gate.countDown();
    assertThat(first.join()).isEqualTo("failed");
    assertThat(second.join()).isEqualTo("failed");
    assertThat(lost).hasSize(1);
    assertThat(queue.failure()).isNotNull();
  }
}
