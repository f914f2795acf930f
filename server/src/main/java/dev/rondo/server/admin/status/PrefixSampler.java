package dev.rondo.server.admin.status;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.server.admin.doctor.Prefixes;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.Store;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Samples this node's keys on demand, for their {@link Prefixes}. It divides the slots into equal
 * parts, and reads the first rows of each. Rows are in the order of their hashes, so the place at
 * which a chunk ends shows how many rows each of them stands for. Thread-safe.
 */
public final class PrefixSampler {
  static final int PARTS = 64;
  static final int ROWS_OF_PART = 64;
  static final long REUSE_MILLIS = 30_000;

  private static final int SLOTS_OF_PART = Slots.COUNT / PARTS;
  private static final double HASHES = 1L << Integer.SIZE;

  /** A slot with this many times the average of keys has a common hash tag. */
  private static final int CROWDED = 16;

  private final Store store;
  private final int databases;
  private final InstantSource clock;
  private final Executor thread;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Prefixes> latest;

  @GuardedBy("this")
  private long begunMillis;

  /**
   * @param thread counts the rows
   */
  public PrefixSampler(Store store, int databases, InstantSource clock, Executor thread) {
    this.store = store;
    this.databases = databases;
    this.clock = clock;
    this.thread = thread;
  }

  /** A recent sample, or the one in progress. Returns at once. */
  public synchronized CompletableFuture<Prefixes> recent() {
    long nowMillis = clock.millis();
    if (latest == null || (latest.isDone() && Math.abs(nowMillis - begunMillis) >= REUSE_MILLIS)) {
      begunMillis = nowMillis;
      latest = sample();
    }
    return latest;
  }

  private CompletableFuture<Prefixes> sample() {
    long keys = IntStream.range(0, databases).mapToLong(store::size).sum();
    long bytes = IntStream.range(0, databases).mapToLong(store::bytes).sum();
    PrefixTally tally = new PrefixTally();
    CompletableFuture<Void> counted = CompletableFuture.completedFuture(null);
    for (int part = 0; part < PARTS; part++) {
      int first = part * SLOTS_OF_PART;
      counted =
          counted
              .thenCompose(_ -> read(first))
              .thenAcceptAsync(chunk -> count(chunk, first, keys, tally), thread);
    }
    return counted.thenApply(_ -> tally.result(keys, bytes));
  }

  private CompletableFuture<ScanChunk> read(int firstSlot) {
    CompletableFuture<ScanChunk> chunk = new CompletableFuture<>();
    store.scanSlots(
        firstSlot,
        firstSlot + SLOTS_OF_PART - 1,
        ScanChunk.END,
        ROWS_OF_PART,
        Completions.of(chunk::complete, chunk::completeExceptionally));
    return chunk;
  }

  private void count(ScanChunk chunk, int firstSlot, long allKeys, PrefixTally tally) {
    long end = chunk.nextCursor();
    int lastSlot = ScanChunk.slotOf(end);
    double readOfLast = (end - ScanChunk.cursorAt(lastSlot, 0)) / HASHES;
    long rowsOfLast = chunk.rows().stream().filter(row -> row.key().slot() == lastSlot).count();
    // a crowded slot says nothing about the other slots of its part
    boolean isCrowded =
        rowsOfLast >= ROWS_OF_PART / 2
            && rowsOfLast / readOfLast > (double) CROWDED * allKeys / Slots.COUNT;
    long nowMillis = clock.millis();
    for (ScanChunk.Row row : chunk.rows()) {
      Entry entry = row.entry();
      if (row.key().isHidden() || !entry.isLive(nowMillis) || entry.isUnreadable()) {
        continue;
      }
      double weight;
      if (end == ScanChunk.END) {
        weight = 1;
      } else if (isCrowded && row.key().slot() == lastSlot) {
        weight = 1 / readOfLast;
      } else {
        weight = SLOTS_OF_PART / (lastSlot - firstSlot + readOfLast);
      }
      long bytes = row.key().bytes().length + entry.elements().weightBytes();
      tally.add(row.key(), bytes, entry.endMillis() != Entry.NO_EXPIRY, weight);
    }
  }
}
