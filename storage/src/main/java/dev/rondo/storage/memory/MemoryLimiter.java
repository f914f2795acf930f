package dev.rondo.storage.memory;

import dev.rondo.storage.change.DatabaseMap;

/** Keeps the rows in memory within their limits, and reports their size. Thread-safe. */
public final class MemoryLimiter {

  /** The most eviction steps of a thread that adds a row: less than a millisecond. */
  static final int FEW_STEPS = 8;

  /** The most eviction steps of the periodic work: tens of milliseconds. */
  private static final int MANY_STEPS = 2048;

  /** The memory that one eviction step covers if the cells are small. */
  private static final int MIN_STEP_BYTES = 8 << 10;

  private final Generations generations;
  private final Budget budget;
  private final IdleTimes idleTimes;

  MemoryLimiter(Generations generations, Budget budget, IdleTimes idleTimes) {
    this.generations = generations;
    this.budget = budget;
    this.idleTimes = idleTimes;
  }

  /** Sets the limits, and frees some of what exceeds them; called regularly, not on event loops. */
  public void resize(RowMemory.Limits limits) {
    var _ = idleTimes.nowSecond();
    budget.resize(limits.keptBytes(), limits.allBytes());
    // a second turn of the hand over a small memory would only find the same changed rows
    int steps = (int) Math.min(MANY_STEPS, budget.bytes() / MIN_STEP_BYTES);
    EndedGeneration writing = generations.beingWritten();
    if (writing != null && writing.generation().rows != generations.current().rows) {
      writing.generation().evictor.makeRoom(steps); // rows that were removed go first
    }
    RowEvictor evictor = generations.current().evictor;
    evictor.tidy(MANY_STEPS / 32);
    evictor.makeRoom(steps);
    budget.trimSpare();
  }

  /**
   * Evicts some flushed and idle rows; called regularly, not on event loops.
   *
   * @return whether many such rows stay because the table does not have them yet
   */
  public boolean evictUnused(DatabaseMap databases) {
    Generation current = generations.current();
    return current.evictor.evictUnused(databases, current.number, idleTimes.nowSecond());
  }

  /** Whether more rows can be cached without evicting others. */
  public boolean hasRoom() {
    return budget.hasRoom();
  }

  /** What counts against the limits, in bytes. */
  public long weightBytes() {
    return budget.bytes();
  }

  /** The heap memory of all rows with their index, in bytes. */
  public long heapBytes() {
    return budget.bytes()
        - (Contents.OBJECT_FACTOR - 1) * generations.current().rows.contents.objectBytes();
  }
}
