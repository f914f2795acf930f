package dev.rondo.cluster.network.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Gathers the items for one peer into batches, in their order. Its owner decides when a batch
 * leaves, and encodes it. Not thread-safe.
 */
public final class Batcher<T> {
  /**
   * The limits of a batch. An item that exceeds them has a batch of its own.
   *
   * @param inFlight how many batches may be taken and not {@linkplain #ended ended}
   */
  public record Limits(int count, long bytes, long inFlight) {
    /** Limits without a bound on batches in flight, so the owner need not call {@link #ended}. */
    public Limits(int count, long bytes) {
      this(count, bytes, Long.MAX_VALUE);
    }

    public boolean allow(int itsCount, long itsBytes) {
      return itsCount <= count && itsBytes <= bytes;
    }
  }

  private static final class Batch<T> {
    final List<T> items = new ArrayList<>();
    int count;
    long bytes;
  }

  private final Limits limits;
  private final BiPredicate<T, T> mayShare;
  private final Deque<Batch<T>> waiting = new ArrayDeque<>(1);
  private long waitingBytes;
  private long inFlight;

  /**
   * @param mayShare whether the first item of a batch may travel with a later one
   */
  public Batcher(Limits limits, BiPredicate<T, T> mayShare) {
    this.limits = limits;
    this.mayShare = mayShare;
  }

  /**
   * Adds an item to the latest batch, or begins another one.
   *
   * @param count how many commands, records or messages it stands for
   * @return whether it has begun a batch
   */
  public boolean add(T item, int count, long bytes) {
    Batch<T> batch = waiting.peekLast();
    boolean begins = false;
    if (batch == null
        || !limits.allow(batch.count + count, batch.bytes + bytes)
        || !mayShare.test(batch.items.getFirst(), item)) {
      batch = new Batch<>();
      waiting.add(batch);
      begins = true;
    }
    batch.items.add(item);
    batch.count += count;
    batch.bytes += bytes;
    waitingBytes += bytes;
    return begins;
  }

  /** Whether a batch waits, and the limit of those in flight lets it leave. */
  public boolean hasNext() {
    return !waiting.isEmpty() && inFlight < limits.inFlight;
  }

  /** Takes the oldest batch. */
  public List<T> next() {
    Batch<T> batch = waiting.remove();
    waitingBytes -= batch.bytes;
    inFlight++;
    return batch.items;
  }

  /** Records that a batch that was taken has been answered, or has failed. */
  public void ended() {
    inFlight--;
  }

  /** The size of the items that were not taken. */
  public long waitingBytes() {
    return waitingBytes;
  }
}
