package dev.rondo.storage.memory;

import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.compression.Decompressor;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows in memory, by physical key: all that are newer than the table's, and as many others as
 * fit. This class finds and caches rows; its parts change, expire and limit them. The package's
 * Javadoc describes the life of a row. Thread-safe.
 */
public final class RowMemory {
  private final Budget budget;
  private final Watermark watermark;
  private final Generations generations;
  private final IdleTimes idleTimes;
  private final MemoryChanges changes;
  private final PendingExpiries expiries;
  private final MemoryLimiter limiter;

  /**
   * The memory of rows.
   *
   * @param keptBytes the memory that belongs to the rows
   * @param allBytes the kept memory plus the lent memory
   */
  public record Limits(long keptBytes, long allBytes) {}

  /**
   * Creates the memory of a store that has just been opened.
   *
   * @param opens how many times the store has been opened
   * @param seed a random number that clients do not know
   * @param isTableEmpty whether there are no rows on the disk, so that none is looked up there
   */
  public RowMemory(
      Limits limits,
      Decompressor decompressor,
      InstantSource clock,
      long opens,
      long seed,
      boolean isTableEmpty) {
    this.budget = new Budget(limits.keptBytes(), limits.allBytes());
    this.watermark = new Watermark(opens);
    this.generations = new Generations(budget, decompressor, watermark, seed, isTableEmpty);
    this.idleTimes = new IdleTimes(generations, clock);
    this.changes = new MemoryChanges(generations, new RowEditor(watermark), idleTimes);
    this.expiries = new PendingExpiries(generations);
    this.limiter = new MemoryLimiter(generations, budget, idleTimes);
  }

  public Generations generations() {
    return generations;
  }

  public IdleTimes idleTimes() {
    return idleTimes;
  }

  public MemoryChanges changes() {
    return changes;
  }

  public PendingExpiries expiries() {
    return expiries;
  }

  public MemoryLimiter limiter() {
    return limiter;
  }

  // Reading.

  /**
   * A copy of a row; {@link StoredRow#ABSENT} if there is none; null if the table has to be asked.
   *
   * @param needsElements whether the contents are wanted, which counts as a use of the key. They
   *     are missing if only the table has them
   */
  public @Nullable StoredRow get(Key physical, boolean needsElements) {
    return get(physical, needsElements, false);
  }

  /**
   * Looks up a row in memory.
   *
   * @param borrows whether the entry may be {@linkplain Entry#isBorrowed borrowed}
   */
  public @Nullable StoredRow get(Key physical, boolean needsElements, boolean borrows) {
    return generations
        .current()
        .rows
        .get(physical, needsElements, borrows, needsElements ? idleTimes.second() : 0);
  }

  /** Looks up a row with its contents, without counting a use of the key. */
  public @Nullable StoredRow peek(Key physical) {
    return generations.current().rows.get(physical, true, false, 0);
  }

  /** See {@link dev.rondo.storage.store.Store#prefetch}. */
  public void prefetch(List<Key> logical, DatabaseMap map, boolean withContents) {
    RowTable rows = generations.current().rows;
    int[] rowHashes = new int[logical.size()];
    for (int i = 0; i < rowHashes.length; i++) {
      Key key = logical.get(i);
      rowHashes[i] = rows.rowHashOf(map.physical(key.database()), key);
    }
    rows.prefetcher.prefetch(rowHashes, withContents);
  }

  /** Whether a row is newer than the table's. */
  public boolean isChanged(Key physical) {
    return Boolean.TRUE.equals(
        generations.current().rows.with(physical, head -> !watermark.has(head.generation())));
  }

  // Caching; under the key's lock.

  /**
   * Keeps a row that was read from the table and has not changed since, if there is room.
   *
   * @param body the bytes of its body, if that was read
   */
  public void cache(Key physical, StoredRow row, byte @Nullable [] body) {
    cache(physical, row, body, 0);
  }

  /** Caches a row that was last used {@code idleSeconds} ago. */
  public void cache(Key physical, StoredRow row, byte @Nullable [] body, int idleSeconds) {
    Generation generation = generations.current();
    if (!budget.isFarExceeded()) {
      generation.rows.cache(physical, row, body, idleTimes.second() - idleSeconds);
    }
    generation.evictor.makeRoom(MemoryLimiter.FEW_STEPS);
  }

  /** Drops a cached row that the table has deleted; a changed one stays. Needs no lock. */
  public void forget(Key physical) {
    RowTable rows = generations.current().rows;
    rows.visit(
        rows.rowHashOf(physical),
        (head, _, _) -> !head.isOf(physical) || !watermark.has(head.generation()));
  }

  /**
   * Records that some physical databases have no more rows in the table; with everything locked.
   */
  public void purged(BitSet ids) {
    ids.stream().forEach(id -> generations.current().rows.setEvicted(id, false));
  }

  /** Drops a row of which the table has a newer state; only while no other thread runs. */
  public void invalidate(Key physical) {
    RowTable rows = generations.current().rows;
    int rowHash = rows.rowHashOf(physical);
    rows.visit(rowHash, (head, _, _) -> !head.isOf(physical));
    generations.current().trees.remove(physical);
    RowIndex index = rows.indexOf(rowHash);
    index.lock();
    try {
      index.isComplete &= generations.current().replacesTable();
    } finally {
      index.unlock();
    }
  }
}
