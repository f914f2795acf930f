package dev.rondo.storage.background;

import dev.rondo.storage.threads.StoreThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Does the independent reads of a background job, many at a time if they wait for the disk. Reads
 * from memory stay on the caller's thread, because waking others would cost more than they do.
 * Thread-safe.
 */
public final class ParallelReads {
  /** A read from the page cache takes about a tenth of this. */
  private static final long SLOW_NANOS = 80_000;

  /** A single slow read may only have lost its CPU. */
  private static final int SLOW_READS = 2;

  private static final int MIN_READS_PER_THREAD = 4;
  private static final int MAX_LANES = 8;

  private final StoreThreads threads;
  private final JobAccount account;

  ParallelReads(StoreThreads threads, JobAccount account) {
    this.threads = threads;
    this.account = account;
  }

  /**
   * Returns the results in the order of the keys, or throws what a read has thrown.
   *
   * @param read must not need a lock that the caller holds
   */
  public <K, V> List<V> readAll(List<K> keys, Function<K, V> read) {
    Batch<K, V> batch = new Batch<>(keys, read);
    int slow = 0;
    long began = threads.nanoTime();
    while (slow < SLOW_READS && batch.readNext()) {
      long ended = threads.nanoTime();
      slow += ended - began > SLOW_NANOS ? 1 : 0;
      began = ended;
    }
    int helpers = Math.min(StoreThreads.FETCH_THREADS, batch.unclaimed() / MIN_READS_PER_THREAD);
    return finish(batch, helpers, () -> account.charge(batch::readRest));
  }

  /**
   * As {@link #readAll}, for idempotent tasks that take long, and charge their own steps. They wait
   * for the disk half of the time, and the budget limits their CPU time. One CPU is always left.
   */
  public <K, V> List<V> runAll(List<K> keys, Function<K, V> task) {
    Batch<K, V> batch = new Batch<>(keys, task);
    int lanes = Math.min(keys.size(), Math.min(MAX_LANES, threads.cpus() - 1));
    return finish(batch, lanes - 1, batch::readRest);
  }

  private <V> List<V> finish(Batch<?, V> batch, int helpers, Runnable help) {
    for (int i = 0; i < helpers && batch.unclaimed() > 0; i++) {
      threads.offerFetch(help);
    }
    try {
      batch.readRest();
    } finally {
      batch.abandonRest();
    }
    return batch.results();
  }

  /** Each thread claims the next read, so the caller never waits for one that has not begun. */
  private static final class Batch<K, V> {
    private final List<K> keys;
    private final Function<K, V> read;
    private final AtomicReferenceArray<V> values;
    private final AtomicInteger claimed = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();
    private final CompletableFuture<Boolean> allEnded = new CompletableFuture<>();

    Batch(List<K> keys, Function<K, V> read) {
      this.keys = List.copyOf(keys); // a helper may begin after the caller has reused its list
      this.read = read;
      this.values = new AtomicReferenceArray<>(keys.size());
    }

    int unclaimed() {
      return keys.size() - claimed.get();
    }

    boolean readNext() {
      int index = claimed.getAndIncrement();
      if (index >= keys.size()) {
        return false;
      }
      try {
        values.set(index, read.apply(keys.get(index)));
      } finally {
        if (ended.incrementAndGet() == keys.size()) {
          allEnded.complete(true);
        }
      }
      return true;
    }

    void readRest() {
      while (readNext()) {}
    }

    void abandonRest() {
      claimed.set(keys.size());
    }

    /** A read that has failed on another thread is retried, so that the caller gets the failure. */
    List<V> results() {
      if (!keys.isEmpty()) {
        allEnded.join();
      }
      return IntStream.range(0, keys.size())
          .mapToObj(i -> values.get(i) != null ? values.get(i) : read.apply(keys.get(i)))
          .toList();
    }
  }
}
