package dev.rondo.storage.background;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.threads.StoreThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The CPU time of one job. A step is charged afterwards, and the next one waits while the account
 * is in debt. Thread-safe: the fields are guarded by the budget's monitor.
 */
public final class JobAccount {
  /** The credit that an account can save up, unless it gets more in one tick. */
  private static final long MAX_CREDIT_NANOS = 4_000_000;

  /** A step that cannot be divided, such as the training of a dictionary, counts as this long. */
  private static final long MAX_DEBT_NANOS = 200_000_000;

  /** The share of all CPUs that every job gets, whatever clients see. */
  static final double MINIMUM_SHARE = 0.02;

  /** A job that falls behind gets one more minimum for each such time at its minimum. */
  private static final long AGEING_NANOS = 10_000_000_000L;

  private static final int MAX_MINIMUMS = 12;

  /** The share of all CPUs that such a job is sure to get while it has a backlog. */
  public static final double BACKLOG_SHARE = MINIMUM_SHARE * MAX_MINIMUMS;

  /** The time with little more than its minimum after which a job is starved. */
  static final long STARVED_NANOS = 120_000_000_000L;

  /**
   * The state of a job.
   *
   * @param spentNanos of CPU time since the start; estimated for the work of messages
   * @param waitedNanos how long steps have waited for the budget since the start
   * @param waitingSteps how many steps wait
   */
  public record Usage(long spentNanos, long waitedNanos, int waitingSteps, boolean isStarved) {}

  private final BackgroundJob job;
  private final BackgroundBudget budget;
  private final StoreThreads threads;
  private final int allCpus;
  private final List<Runnable> waiting = new ArrayList<>();

  private long balanceNanos = MAX_CREDIT_NANOS;
  private long creditedAtNanos;
  private long spentNanos;
  private long waitedNanos;

  /** For how long the job has been waiting with little more than its minimum. */
  private long shortNanos;

  // Of the present window.
  private boolean hasWaited;
  private long extraNanos;

  JobAccount(BackgroundJob job, BackgroundBudget budget, StoreThreads threads, int allCpus) {
    this.job = job;
    this.budget = budget;
    this.threads = threads;
    this.allCpus = allCpus;
    this.creditedAtNanos = threads.nanoTime();
  }

  /** Charges CPU time. */
  public void spend(long nanos) {
    synchronized (budget) {
      var _ = creditMinimum(threads.nanoTime());
      spentNanos += nanos;
      balanceNanos = Math.max(-MAX_DEBT_NANOS, balanceNanos - nanos);
      if (balanceNanos < 0) {
        budget.isNeeded();
      }
    }
  }

  /** Runs a step on this thread, and charges its CPU time. */
  public void charge(Runnable step) {
    long before = threads.cpuNanosOfThread();
    try {
      step.run();
    } finally {
      spend(threads.cpuNanosOfThread() - before);
    }
  }

  /** Whether a step may run. */
  public boolean isDue() {
    synchronized (budget) {
      return (balanceNanos >= 0 && waiting.isEmpty()) || budget.isUnlimited();
    }
  }

  /**
   * Runs a task at once, or on the budget's thread when the debt is paid. So the task must only
   * hand the step to another thread.
   */
  public void whenDue(Runnable task) {
    synchronized (budget) {
      if (!isDue()) {
        waiting.add(task);
        budget.isNeeded();
        return;
      }
    }
    task.run();
  }

  /** Gives a step to some of the store's threads when it is due, and charges its CPU time. */
  public void submit(Consumer<StoreThreads.Task> executor, StoreThreads.Task step) {
    StoreThreads.Task charged =
        new StoreThreads.Task() {
          @Override
          public void run() {
            charge(step::run);
          }

          @Override
          public void fail(StoreException reason) {
            step.fail(reason);
          }
        };
    whenDue(() -> executor.accept(charged));
  }

  /** Begins long work on this thread. */
  public JobSteps steps() {
    return steps(() -> false);
  }

  /** As {@link #steps()}; while the work is urgent, it is charged but does not wait. */
  public JobSteps steps(BooleanSupplier isUrgent) {
    return new JobSteps.Charged(this, threads, isUrgent);
  }

  /** Reads of this job; the CPU time of other threads is charged for them. */
  public ParallelReads reads() {
    return new ParallelReads(threads, this);
  }

  private double minimumCpus() {
    double minimums = job.fallsBehind ? 1 + (double) shortNanos / AGEING_NANOS : job.least;
    return MINIMUM_SHARE * allCpus * Math.min(MAX_MINIMUMS, minimums);
  }

  /** Adds the minimum for the time that has passed, and returns how much that was. */
  long creditMinimum(long nowNanos) {
    long passedNanos = nowNanos - creditedAtNanos;
    creditedAtNanos = nowNanos;
    if (!waiting.isEmpty()) {
      waitedNanos += passedNanos;
      hasWaited = true;
    }
    double cpus = minimumCpus();
    long maxNanos = Math.max(MAX_CREDIT_NANOS, (long) (cpus * BackgroundBudget.TICK_NANOS));
    return credit((long) (cpus * passedNanos), maxNanos);
  }

  /** Takes what it needs of an offer, to work until the next one; returns how much that was. */
  long creditExtra(long offeredNanos) {
    double mostNanos =
        (job.most - job.least) * MINIMUM_SHARE * allCpus * BackgroundBudget.TICK_NANOS;
    long nanos = Math.min(offeredNanos, (long) mostNanos);
    long taken = credit(nanos, waiting.isEmpty() ? MAX_CREDIT_NANOS : nanos);
    extraNanos += taken;
    return taken;
  }

  private long credit(long nanos, long maxBalanceNanos) {
    long taken = Math.max(0, Math.min(nanos, maxBalanceNanos - balanceNanos));
    balanceNanos += taken;
    return taken;
  }

  /** Cancels the debt. */
  void forgive() {
    extraNanos += Math.max(0, -balanceNanos);
    balanceNanos = Math.max(0, balanceNanos);
  }

  /** Moves the tasks whose wait has ended to a list. */
  void release(List<Runnable> due) {
    if (balanceNanos >= 0) {
      due.addAll(waiting);
      waiting.clear();
    }
  }

  boolean isInDebt() {
    return balanceNanos < 0;
  }

  /** Returns whether the job has waited in that window. */
  boolean endWindow(long windowNanos) {
    boolean waited = hasWaited;
    boolean isShort = waited && extraNanos < MINIMUM_SHARE / 2 * allCpus * windowNanos;
    shortNanos = Math.clamp(shortNanos + (isShort ? 1 : -4) * windowNanos, 0, 2 * STARVED_NANOS);
    hasWaited = false;
    extraNanos = 0;
    return waited;
  }

  /** All jobs have ended, or need no more than their minimums. */
  void rest() {
    shortNanos = 0;
  }

  public Usage usage() {
    synchronized (budget) {
      return new Usage(spentNanos, waitedNanos, waiting.size(), shortNanos >= STARVED_NANOS);
    }
  }
}
