package dev.rondo.storage.threads;

import dev.rondo.storage.StoreException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the work of a store that must not happen on its callers' threads. */
public interface StoreThreads extends AutoCloseable {
  /** The threads of {@link #offerFetch}. */
  int FETCH_THREADS = 32;

  /** An operation, with a method for the case that it cannot run. */
  interface Task {
    void run();

    void fail(StoreException reason);
  }

  /** One thread for one job; it outlives {@link StoreThreads#close}. */
  interface Serial extends AutoCloseable {
    /** Runs a task after a pause, which may be 0; not after {@link #close}. */
    void executeAfter(long millis, Runnable task);

    /** Waits for a result that a task of this thread will give; not for event loops. */
    default <T extends @Nullable Object> T await(CompletableFuture<T> result) {
      return result.join();
    }

    /** Drops the tasks that still pause, and waits for the others. */
    @Override
    void close();
  }

  /** Runs a task on a thread that may wait for the disk. */
  void execute(Task task);

  /**
   * Runs a step of background work on a chunk of rows, so that no client's read waits behind it.
   */
  void executeScan(Task task);

  /** Runs a task that reads many rows. Such tasks wait for each other, and delay no others. */
  void executeLong(Task task);

  /**
   * Offers reads of background work to a thread that may wait for the disk. The offer may be
   * ignored, so the caller must be able to do them itself.
   */
  default void offerFetch(Runnable reads) {}

  /** As {@link #execute}, after a pause. */
  void executeAfter(long millis, Task task);

  /** Runs a task regularly, with a pause between two runs; a failure does not end it. */
  void every(long periodMillis, String what, Runnable work);

  /** A new thread. */
  Serial serial(String name);

  /** The number of CPUs that the process may use. */
  int cpus();

  /** The monotonic clock that pauses follow. */
  long nanoTime();

  /** The CPU time that the calling thread has used. */
  long cpuNanosOfThread();

  /** Accepts no new work, and waits for the work in progress. */
  @Override
  void close();
}
