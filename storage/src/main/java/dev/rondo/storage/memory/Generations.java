package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.PageSources;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.compression.Decompressor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The generations of changed rows: the current one, and the one that is being written to the table.
 * Thread-safe.
 */
public final class Generations {
  private final Budget budget;
  private final Decompressor decompressor;
  private final Watermark watermark;
  private final long seed;

  // These fields change with everything locked, except when a generation was written.
  @GuardedBy("this")
  private int lastGeneration;

  private volatile Generation current;
  private volatile @Nullable EndedGeneration beingWritten;

  /** The generations that removals have replaced, kept until the removals are in the log. */
  @GuardedBy("this")
  private final List<Generation> removed = new ArrayList<>();

  Generations(
      Budget budget,
      Decompressor decompressor,
      Watermark watermark,
      long seed,
      boolean isTableEmpty) {
    this.budget = budget;
    this.decompressor = decompressor;
    this.watermark = watermark;
    this.seed = seed;
    this.current = withoutRows(isTableEmpty, false);
  }

  @GuardedBy("this")
  private Generation withoutRows(boolean isComplete, boolean replacesTable) {
    RowTable rows = new RowTable(budget, decompressor, seed, isComplete);
    return new Generation(
        ++lastGeneration, rows, new RowEvictor(rows, budget, watermark), replacesTable);
  }

  @GuardedBy("this")
  private Generation successorOf(Generation earlier) {
    return new Generation(++lastGeneration, earlier.rows, earlier.evictor, false);
  }

  public Generation current() {
    return current;
  }

  /** The generation that is being written to the table, or null. */
  public @Nullable EndedGeneration beingWritten() {
    return beingWritten;
  }

  /** The generations of the present rows, the latest first. */
  List<Generation> unwritten() {
    // the current one first: if it is ended meanwhile, it is found twice
    Generation latest = current;
    EndedGeneration earlier = beingWritten;
    return earlier == null
            || earlier.generation().rows != latest.rows
            || watermark.has(earlier.generation().number)
        ? List.of(latest)
        : List.of(latest, earlier.generation());
  }

  /** Runs a scan. The scan must open its table cursor inside this call, and must not lock keys. */
  public <T> T scan(Function<ChangedRows, T> scan) {
    return watermark.whileFixed(() -> scan.apply(new ChangedRows(unwritten())));
  }

  /** Ends the current generation, with everything locked; the previous one must be written. */
  public synchronized void endCurrent() {
    if (beingWritten != null) {
      throw new IllegalStateException("a generation is being written already");
    }
    beingWritten = new EndedGeneration(current);
    current = successorOf(current);
  }

  /**
   * Records that the table has the ended generation, whose rows can be evicted from now on.
   *
   * @param locks are taken for each large value, whose memory is given back
   */
  public void setWritten(StripedLocks locks, PageSources pages) {
    EndedGeneration done = Objects.requireNonNull(beingWritten);
    Generation generation = done.generation();
    watermark.raise(generation.number);
    done.forgetRemoved();
    new WrittenContents(this, watermark).release(done, locks, pages);
    synchronized (this) {
      beingWritten = null;
      closeIfUnused(generation);
    }
  }

  /** Removes all rows, in constant time; with everything locked. */
  public synchronized BatchOperation.RemoveEverything.Removed removeEverything() {
    Generation before = current;
    Generation after = withoutRows(true, true);
    after.addReplayCost(before.replayCost()); // the log keeps those changes until then
    removed.add(before);
    current = after;
    return new BatchOperation.RemoveEverything.Removed() {
      @Override
      public void release() {
        synchronized (Generations.this) {
          removed.remove(before);
          closeIfUnused(before);
        }
      }

      @Override
      public void restore() {
        undoRemoval(before, after);
      }
    };
  }

  /**
   * Restores the rows from before a removal. The table's writer may have ended the new generation
   * meanwhile, but it takes no rows before a commit succeeds.
   */
  private synchronized void undoRemoval(Generation before, Generation after) {
    removed.remove(before);
    EndedGeneration writing = beingWritten;
    if (writing != null && writing.generation().rows == after.rows) {
      beingWritten = new EndedGeneration(before);
      current = successorOf(before);
    } else {
      current = before;
    }
    closeIfUnused(after);
  }

  private synchronized void closeIfUnused(Generation generation) {
    EndedGeneration writing = beingWritten;
    if (current.rows != generation.rows
        && (writing == null || writing.generation().rows != generation.rows)
        && removed.stream().noneMatch(other -> other.rows == generation.rows)) {
      generation.evictor.close();
    }
  }

  /** The memory of the rows that are newer than the table's, in bytes. */
  public long changedBytes() {
    EndedGeneration earlier = beingWritten;
    return current.weightBytes() + (earlier == null ? 0 : earlier.generation().weightBytes());
  }

  /** Whether a removal of everything is not in the table yet. */
  public boolean replacesTable() {
    return unwritten().stream().anyMatch(Generation::replacesTable);
  }
}
