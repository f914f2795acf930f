package dev.rondo.storage.writebehind;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.commit.Backpressure;
import dev.rondo.storage.commit.OpenBatch;
import dev.rondo.storage.commit.Records;
import dev.rondo.storage.log.Log;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.threads.StoreThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes changed rows into the table on a thread of its own, generation after generation, and
 * deletes the files of the log that have their changes.
 *
 * <p>A generation that cannot be written is retried until it succeeds. Its rows stay in memory and
 * its changes in the log meanwhile, and changes wait when the memory for them is full.
 */
public final class TableWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);

  private static final long RETRY_MILLIS = 1000;

  /** The attempts to write a generation when the store closes; the log has it in any case. */
  private static final int MAX_TRIES_AT_CLOSE = 3;

  /** The share of the limits that {@link #tick} adds in all, and in how many steps: for 15 s. */
  private static final double MAX_OVERDRAFT = 0.25;

  private static final int OVERDRAFT_STEPS = 150;

  /** Guarded by {@link #tableLock}, until the store closes. */
  private final GenerationWriter generations;

  private final RowMemory memory;
  private final Log log;
  private final BodyLog bodies;
  private final TableLimits limits;
  private final Backpressure backpressure;
  private final GrowthThrottle throttle;
  private final StoreThreads.Serial thread;

  /** Held while a generation is written, or what is in the table is copied or deleted. */
  private final ReentrantLock tableLock = new ReentrantLock();

  /** Whether the thread runs, or will. */
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  private final AtomicInteger overdraftSteps = new AtomicInteger();

  private long countedLogEnd;
  private long countedBodiesEnd;
  private volatile boolean closing;
  private volatile boolean failing;
  private volatile boolean isAsked;

  public TableWriter(
      GenerationWriter generations,
      RowMemory memory,
      Log log,
      BodyLog bodies,
      TableLimits limits,
      Backpressure backpressure,
      GrowthThrottle throttle,
      StoreThreads threads) {
    this.generations = generations;
    this.memory = memory;
    this.log = log;
    this.bodies = bodies;
    this.countedLogEnd = log.end();
    this.countedBodiesEnd = bodies.end();
    this.limits = limits;
    this.backpressure = backpressure;
    this.throttle = throttle;
    this.thread = threads.serial("rondo-table");
  }

  /** Writes the rows that came from the log, so that it is not read again at the next start. */
  public void start() {
    if (!memory.generations().current().isEmpty()) {
      isAsked = true;
      schedule(RETRY_MILLIS); // the rest of the start needs the CPUs
    }
  }

  /** The log has more records; cheap, called after each commit by one thread at a time. */
  public void logged(OpenBatch.Taken batch) {
    long logEnd = log.end();
    long bodiesEnd = bodies.end();
    Records records = batch.records();
    long cost =
        TableLimits.replayCost(
            logEnd - countedLogEnd - records.valueBytes(),
            batch.operations().size() - records.values(),
            records.valueBytes(),
            bodiesEnd - countedBodiesEnd + splicedBytes(records));
    memory.generations().current().addReplayCost(cost);
    countedBodiesEnd = bodiesEnd;
    countedLogEnd = logEnd;
    if (!isScheduled.get() && limits.isDue(memory.generations().current())) {
      schedule(0);
    }
  }

  /** Replaying a splice copies the whole string. */
  private static long splicedBytes(Records records) {
    long[] bytes = {0};
    records.forEachOther(operation -> {
      if (operation instanceof RowChange change && change.kind() == RowChange.Kind.SPLICE) {
        bytes[0] += change.after().entry().elements().weightBytes();
      }
    });
    return bytes[0];
  }

  private void schedule(long afterMillis) {
    if (!closing && isScheduled.compareAndSet(false, true)) {
      thread.executeAfter(afterMillis, this::run);
    }
  }

  /** Writes a generation soon, which shows whether the table can be written. */
  public void writeSoon() {
    isAsked = true;
    schedule(0);
  }

  /** Whether the last attempt to write a generation has failed. */
  public boolean isFailing() {
    return failing;
  }

  /**
   * Whether changes have to wait. A long log does not stop the deletions that a full disk needs.
   */
  public boolean isBehind() {
    return isBehind(overdraftSteps.get() * (MAX_OVERDRAFT / OVERDRAFT_STEPS));
  }

  private boolean isBehind(double overdraft) {
    return limits.isFull(memory, overdraft)
        || (!failing && TableLimits.isLogFull(memory, overdraft));
  }

  /**
   * Lets a few waiting changes pass; to be called ten times a second. Room returns only at the end
   * of a generation, and the changes that wait for all of a slow one would time out in a cluster.
   */
  public void tick() {
    if (!failing && backpressure.hasParked() && isBehind()) {
      // a change takes its memory after it is appended, so the last commit may not have seen it
      schedule(0);
      overdraftSteps.updateAndGet(steps -> Math.min(steps + 1, OVERDRAFT_STEPS));
      backpressure.release();
    }
  }

  private boolean isDue() {
    return memory.generations().beingWritten() != null
        || isAsked
        || limits.isDue(memory.generations().current());
  }

  private void run() {
    tableLock.lock();
    try {
      step();
    } catch (StoreException e) {
      noteFailure(e);
    } catch (RuntimeException | Error e) {
      LOG.error("changed rows could not be written into the table; trying again", e);
      failing = true;
    } finally {
      tableLock.unlock();
    }
    isScheduled.set(false);
    if (failing || isDue()) {
      schedule(failing ? RETRY_MILLIS : 0);
    }
  }

  /** Ends a generation or writes one: two tasks, so that the simulator lets rows change between. */
  private void step() {
    if (memory.generations().beingWritten() != null) {
      writeGeneration();
    } else if (isDue()) {
      generations.end();
      return;
    }
    isAsked = false;
    failing = false;
  }

  /** One line for each time the disk begins to fail, not one for each attempt. */
  private void noteFailure(StoreException e) {
    if (failing) {
      LOG.debug("changed rows still cannot be written into the table", e);
    } else {
      LOG.error(
          "changed rows cannot be written into the table; they stay in memory and log. Unless the"
              + " disk is only full, check it and restart this node",
          e);
    }
    failing = true;
    backpressure.tableFailed(e);
    backpressure.release();
  }

  /** Writes everything that was applied before this call; not for event loops. */
  public void writeAll() {
    writeThen(Runnable::run, () -> {});
  }

  /**
   * As {@link #writeAll}, up to a point in time that the caller chooses, and then runs a task
   * before the table changes again.
   *
   * @param choice runs its argument once, at that point; the argument does not wait for the disk
   */
  public void writeThen(Consumer<Runnable> choice, Runnable task) {
    tableLock.lock();
    try {
      if (memory.generations().beingWritten() != null) {
        writeGeneration();
      }
      choice.accept(generations::end);
      writeGeneration();
      task.run();
    } finally {
      if (memory.generations().beingWritten() != null) {
        schedule(0); // writes it, or reports why that fails
      }
      tableLock.unlock();
    }
  }

  /** Writes all removals of everything that were applied before this call; not for event loops. */
  public void writeRemovals() {
    if (!memory.generations().replacesTable()) {
      return; // the lock may be held for seconds
    }
    tableLock.lock();
    try {
      if (memory.generations().replacesTable()) {
        writeAll();
      }
    } finally {
      tableLock.unlock();
    }
  }

  /** Does something with the table of which the log need not know, between two generations. */
  public <T> T change(Function<TableBatch, T> work) {
    tableLock.lock();
    try {
      return generations.change(work);
    } finally {
      tableLock.unlock();
    }
  }

  private void writeGeneration() {
    throttle.begin();
    try {
      long position = generations.write();
      if (!isBehind(0)) {
        overdraftSteps.set(0);
      }
      backpressure.release(); // deleting files may take a second
      log.removeBefore(position);
    } finally {
      throttle.end();
    }
    backpressure.tableWritten();
  }

  /** Writes the remaining rows if possible. No change may be appended any more. */
  @Override
  public void close() {
    closing = true;
    thread.close();
    writeLast();
    generations.close();
  }

  private void writeLast() {
    List<StoreException> failures = new ArrayList<>();
    while (failures.size() < MAX_TRIES_AT_CLOSE) {
      try {
        writeAll();
        return;
      } catch (StoreException e) {
        failures.add(e);
      }
    }
    LOG.warn(
        "the last changes are in the log alone, and are read from it next time",
        failures.getFirst());
  }
}
