package dev.rondo.storage.commit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fsyncs the log, and tracks which batches are on the disk. Batches are numbered in the order in
 * which they were written.
 */
public final class LogSyncer {
  private static final Logger LOG = LoggerFactory.getLogger(LogSyncer.class);

  private final BatchSink sink;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Queue<Waiting> waiting = new ArrayDeque<>();

  @GuardedBy("lock")
  private long written;

  @GuardedBy("lock")
  private long synced;

  /** A task that waits for a batch to be on the disk. */
  private record Waiting(long batch, Runnable task) {}

  public LogSyncer(BatchSink sink) {
    this.sink = sink;
  }

  /**
   * Records that a batch was written.
   *
   * @param forced whether it, and everything before it, is on the disk already
   */
  public void written(boolean forced) {
    long batch;
    synchronized (lock) {
      batch = ++written;
    }
    if (forced) {
      reached(batch);
    }
  }

  /**
   * Fsyncs all written batches, if there are new ones.
   *
   * @param failed receives the failure, after which written batches may be lost
   */
  public void sync(Consumer<StoreException> failed) {
    long batch;
    synchronized (lock) {
      batch = written;
      if (batch == synced) {
        return;
      }
    }
    try {
      sink.sync();
    } catch (StoreException e) {
      failed.accept(e);
      return;
    }
    reached(batch);
  }

  private void reached(long batch) {
    List<Waiting> done = new ArrayList<>();
    synchronized (lock) {
      synced = Math.max(synced, batch);
      while (!waiting.isEmpty() && waiting.element().batch() <= synced) {
        done.add(waiting.remove());
      }
    }
    done.forEach(waited -> run(waited.task()));
  }

  /** Runs a task, and logs its exception, so that the next tasks still run. */
  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error("a task failed when its writes were on the disk", e);
    }
  }

  /** Whether all written batches are on the disk. */
  public boolean isSynced() {
    synchronized (lock) {
      return synced == written;
    }
  }

  /**
   * Runs a task when all batches written so far are on the disk: now, or later on the syncing
   * thread.
   */
  public void whenSynced(Runnable task) {
    synchronized (lock) {
      if (synced != written) {
        waiting.add(new Waiting(written, task));
        return;
      }
    }
    task.run();
  }
}
