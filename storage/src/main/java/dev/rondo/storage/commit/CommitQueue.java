package dev.rondo.storage.commit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.store.Store.CommitListener;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.threads.StoreThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group commit. A call of {@link #commit} writes the open batch to the log on the caller's thread
 * when that is quick, because it only goes to the operating system's memory. Otherwise the one
 * commit thread writes it: when the log has to be fsynced, or another thread is writing. Whatever
 * piles up meanwhile becomes its next batch. There is never more than one batch being written, and
 * no lock is held for that.
 *
 * <p>When a write fails, the unwritten changes are lost, every thread's next commit throws once,
 * and no changes are accepted until {@link #tryAgain} finds that the log can be written. After the
 * log could not be fsynced its content is unknown, and no changes are accepted until the store is
 * opened again.
 *
 * <p>The system allows one append to a file at a time, and a loop that waits for that serves no
 * client. Writing is a third of the work for a SET of 2 KB, so SETs alone cannot use more than
 * three event loops.
 */
public final class CommitQueue implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CommitQueue.class);

  private static final OpenBatch.Taken NOTHING =
      new OpenBatch.Taken(List.of(), new Records(ByteCursor.allocate(0)), 0, List.of());

  private final OpenBatch open;
  private final BatchSink sink;
  private final Outcomes outcomes;
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition batchEnded = lock.newCondition();
  private final StoreThreads.Serial thread;

  /** The number of failures that had happened when each thread was last told of one. */
  private final ThreadLocal<Integer> reportedFailures = ThreadLocal.withInitial(() -> 0);

  /** True from before a batch is taken until after it was written. */
  private volatile boolean writing;

  /** Whether the commit thread has work; then all other commits wait for it. */
  @GuardedBy("lock")
  private boolean background;

  /** Whether a thread has taken a batch and is writing it; then no other one starts. */
  @GuardedBy("lock")
  private boolean hasBatch;

  /** Whether the commit thread was woken since it last checked for work. */
  @GuardedBy("lock")
  private boolean asked;

  @GuardedBy("lock")
  private List<CommitListener> listeners = new ArrayList<>();

  private volatile Fsync fsync;
  private volatile int failures;
  private volatile @Nullable StoreException latest;

  /** Why nothing can be written now, or null. */
  private volatile @Nullable StoreException failure;

  /** Whether nothing can be written until the store is opened again. */
  private volatile boolean isLost;

  private final LongAdder commits = new LongAdder();
  private final LongAdder committedRows = new LongAdder();

  /**
   * Receives the results of batches. {@link #written} is called by one thread at a time, and {@link
   * #lost} under the queue's lock.
   */
  public interface Outcomes {
    /**
     * Called when a batch was written; its waiting listeners are notified afterwards.
     *
     * @param forced whether it, and everything before, is on the disk
     */
    void written(OpenBatch.Taken batch, boolean forced);

    /**
     * Called when a write has failed, and no changes are accepted.
     *
     * @param batches the batches that are not in the log, in order
     */
    void lost(List<OpenBatch.Taken> batches);

    /** Called, without any lock, when the open batch was taken or discarded. */
    void madeRoom();
  }

  public CommitQueue(
      OpenBatch open, BatchSink sink, Fsync fsync, Outcomes outcomes, StoreThreads threads) {
    this.thread = threads.serial("rondo-commit");
    this.open = open;
    this.sink = sink;
    this.fsync = fsync;
    this.outcomes = outcomes;
  }

  public void setFsync(Fsync when) {
    fsync = when;
  }

  public Fsync fsync() {
    return fsync;
  }

  /** See {@link dev.rondo.storage.store.Store#commit}. */
  public Commit commit(CommitListener whenCommitted) {
    // isIdle checks the open batch first, because a batch is taken only after writing was set
    if (isIdle()) {
      throwOnceAfterFailure();
      return Commit.DONE;
    }
    try {
      OpenBatch.Taken batch;
      lock.lock();
      try {
        throwOnceAfterFailure();
        if (!writing && open.isEmpty()) {
          return Commit.DONE;
        } else if (writing || takesLong()) {
          listeners.add(whenCommitted);
          wakeCommitThread();
          return Commit.PENDING;
        }
        hasBatch = true;
        writing = true;
        batch = open.take();
      } finally {
        lock.unlock();
      }
      writeHere(batch);
      return Commit.DONE;
    } finally {
      outcomes.madeRoom();
    }
  }

  private boolean takesLong() {
    return fsync == Fsync.ALWAYS || open.weightBytes() >= BatchOperation.MAX_INLINE_BYTES;
  }

  /** Commits and waits for the end; not for event loops. */
  public void commitAndWait() {
    CompletableFuture<@Nullable StoreException> end = new CompletableFuture<>();
    if (commit(end::complete) == Commit.PENDING) {
      StoreException failed = thread.await(end);
      if (failed != null) {
        throw failed;
      }
    }
  }

  /** Lets the commit thread write the open batch, without waiting. */
  public void commitSoon() {
    lock.lock();
    try {
      if (failure == null) {
        wakeCommitThread();
      }
    } finally {
      lock.unlock();
    }
  }

  /** How many writes have failed since the store was opened. */
  public int failures() {
    return failures;
  }

  /**
   * Keeps earlier failures from failing this thread's next commit. Only for a thread that has no
   * uncommitted changes.
   */
  public void skipEarlierFailures() {
    reportedFailures.set(failures);
  }

  private void throwOnceAfterFailure() {
    int known = failures;
    if (known != 0 && reportedFailures.get() != known) {
      reportedFailures.set(known);
      StoreException cause = Objects.requireNonNull(latest);
      throw StoreException.io("uncommitted changes are lost: " + cause.getMessage(), cause);
    }
  }

  @GuardedBy("lock")
  private void wakeCommitThread() {
    asked = true;
    writing = true;
    if (!background && !hasBatch) {
      background = true;
      thread.executeAfter(0, this::writeInBackground);
    }
  }

  private void writeHere(OpenBatch.Taken batch) {
    try {
      sink.write(batch);
      written(batch, false);
    } catch (RuntimeException | Error e) {
      StoreException cause = asFailure(e);
      failed(cause, batch);
      reportedFailures.set(failures);
      throw cause;
    } finally {
      endBatch();
    }
  }

  private void endBatch() {
    lock.lock();
    try {
      hasBatch = false;
      batchEnded.signalAll();
      if (asked) {
        wakeCommitThread();
      } else {
        writing = background;
      }
    } finally {
      lock.unlock();
    }
  }

  private void written(OpenBatch.Taken batch, boolean forced) {
    commits.increment();
    int rows = 0;
    for (BatchOperation operation : batch.operations()) {
      rows += operation instanceof BatchOperation.EndOfFile ? 0 : 1;
    }
    committedRows.add(rows);
    outcomes.written(batch, forced);
    open.uncommitted().batchCommitted();
    open.reuse(batch);
  }

  private void writeInBackground() {
    while (hasWork()) {
      OpenBatch.Taken batch;
      List<CommitListener> notified;
      StoreException failed;
      lock.lock();
      try {
        asked = false;
        notified = listeners;
        listeners = new ArrayList<>();
        failed = failure;
        hasBatch = true;
        batch = open.take();
      } finally {
        lock.unlock();
      }
      try {
        if (failed != null || batch.operations().isEmpty()) {
          open.reuse(batch);
        } else {
          failed = write(batch);
        }
      } finally {
        endBatch();
      }
      outcomes.madeRoom();
      for (CommitListener listener : notified) {
        notifyListener(listener, failed);
      }
    }
  }

  private @Nullable StoreException write(OpenBatch.Taken batch) {
    boolean forced = fsync == Fsync.ALWAYS;
    try {
      sink.write(batch);
    } catch (RuntimeException | Error e) {
      StoreException cause = asFailure(e);
      failed(cause, batch);
      return cause;
    }
    try {
      if (forced) {
        sink.sync();
      }
      written(batch, forced);
      return null;
    } catch (RuntimeException | Error e) {
      StoreException cause = asFailure(e);
      isLost = true;
      failed(cause, NOTHING);
      return cause;
    }
  }

  /** Whether the commit thread has to go on. */
  private boolean hasWork() {
    lock.lock();
    try {
      background = asked || !listeners.isEmpty();
      writing = background;
      return background;
    } finally {
      lock.unlock();
    }
  }

  /** Treats any exception as an I/O failure, because a bug also leaves a batch half written. */
  private static StoreException asFailure(Throwable e) {
    return e instanceof StoreException known
        ? known
        : StoreException.io("a batch could not be written: " + e, e);
  }

  /** Notifies a listener, and logs its exception, so that the next listeners still run. */
  private static void notifyListener(CommitListener listener, @Nullable StoreException failed) {
    try {
      listener.committed(failed);
    } catch (RuntimeException | Error e) {
      LOG.error("a commit listener failed", e);
    }
  }

  /** Accepts no more changes, and drops those that are not written; with the lock held. */
  private void fail(StoreException cause, OpenBatch.Taken unwritten) {
    if (failure != null) {
      return;
    }
    LOG.error("the log cannot be written; no changes are accepted until it can", cause);
    failure = cause;
    OpenBatch.Taken later =
        open.refuse(StoreException.io("writes are refused: " + cause.getMessage(), cause));
    latest = cause;
    int known = failures + 1;
    failures = known;
    outcomes.lost(List.of(unwritten, later));
  }

  private void failed(StoreException cause, OpenBatch.Taken unwritten) {
    lock.lock();
    try {
      fail(cause, unwritten);
    } finally {
      lock.unlock();
    }
    outcomes.madeRoom();
  }

  /** Stops the queue permanently, because the log cannot be fsynced. */
  public void failed(StoreException cause) {
    isLost = true;
    lock.lock();
    try {
      awaitBatch(); // undoing the rest would take away its bodies
      fail(cause, NOTHING);
    } finally {
      lock.unlock();
    }
    outcomes.madeRoom();
  }

  @GuardedBy("lock")
  private void awaitBatch() {
    while (hasBatch) {
      batchEnded.awaitUninterruptibly();
    }
  }

  /** Fsyncs what has been written; a failure stops the queue permanently. */
  public void force() {
    StoreException known = failure;
    if (isLost && known != null) {
      throw known;
    }
    try {
      sink.sync();
    } catch (StoreException e) {
      failed(e);
      throw e;
    }
  }

  /** Accepts changes again if the log can be written again; called periodically. */
  public void tryAgain() {
    if (failure == null || isLost) {
      return;
    }
    lock.lock();
    try {
      if (!listeners.isEmpty()) {
        return; // the listeners must still be notified of the failure
      }
      sink.probe();
      failure = null;
      open.accept();
      LOG.info("the log can be written again; changes are accepted");
    } catch (StoreException e) {
      LOG.debug("the log still cannot be written", e);
    } finally {
      lock.unlock();
    }
  }

  /** See {@link dev.rondo.storage.store.Store#isCommitted}. */
  public boolean isCommitted(Key key) {
    // the order matters: a failure is counted before a later batch hides the lost one
    return !open.uncommitted().contains(key) && failures == 0;
  }

  /** Whether nothing is applied that is not written. */
  public boolean isIdle() {
    return open.isEmpty() && !writing;
  }

  /** Why nothing can be written any more, or null. */
  public @Nullable StoreException failure() {
    return failure;
  }

  public long commits() {
    return commits.sum();
  }

  public long committedRows() {
    return committedRows.sum();
  }

  /** Writes the rest and ends the commit thread. Nothing may be appended any more. */
  @Override
  public void close() {
    lock.lock();
    try {
      awaitBatch();
      if (!open.isEmpty() && failure == null) {
        wakeCommitThread();
      }
    } finally {
      lock.unlock();
    }
    thread.close();
  }
}
