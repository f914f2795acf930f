package dev.rondo.storage.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.threads.StoreThreads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes the CPU time for background work. Each job gets its minimum, and what is left of the
 * {@link BudgetRate} goes to the jobs by priority. Without clients there is no limit. The budget's
 * thread wakes only while a job needs more than its minimum. Thread-safe.
 */
public final class BackgroundBudget implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundBudget.class);

  private static final long TICK_MILLIS = 10;
  static final long TICK_NANOS = TICK_MILLIS * 1_000_000;

  /** The ticks between two changes of the rate. */
  private static final int WINDOW_TICKS = 10;

  /** The windows without a debt after which the thread rests. */
  private static final int QUIET_WINDOWS = 10;

  /** Health checks and monitoring alone make fewer requests in a window. */
  private static final int MIN_REQUESTS = 3;

  private final StoreThreads threads;
  private final StoreThreads.Serial thread;
  private final Saturation saturation;
  private final Map<BackgroundJob, JobAccount> byJob = new EnumMap<>(BackgroundJob.class);

  /** In the order of priority. */
  private final Collection<JobAccount> accounts = byJob.values();

  @GuardedBy("this")
  private final BudgetRate rate;

  /** Null while no clients are served. */
  @GuardedBy("this")
  private @Nullable ClientDelay clients;

  @GuardedBy("this")
  private boolean hasClients = true;

  @GuardedBy("this")
  private boolean isTicking;

  @GuardedBy("this")
  private long tickedNanos;

  @GuardedBy("this")
  private int ticks;

  @GuardedBy("this")
  private int quietTicks;

  /** The {@linkplain BudgetRate#delaysOf delays} of the present window. */
  @GuardedBy("this")
  private long delays;

  public BackgroundBudget(StoreThreads threads) {
    this.threads = threads;
    this.thread = threads.serial("rondo-budget");
    this.saturation = new Saturation(threads::nanoTime);
    int cpus = threads.cpus();
    this.rate = new BudgetRate(cpus);
    for (BackgroundJob job : BackgroundJob.values()) {
      byJob.put(job, new JobAccount(job, this, threads, cpus));
    }
  }

  public Saturation saturation() {
    return saturation;
  }

  public JobAccount of(BackgroundJob job) {
    return Objects.requireNonNull(byJob.get(job));
  }

  /**
   * Begins to limit the jobs.
   *
   * @param eventLoops those that serve clients; they must take tasks until {@link #lift}
   * @param requests counts what arrives for clients, also from other nodes
   */
  public synchronized void follow(List<? extends Executor> eventLoops, LongSupplier requests) {
    clients = new ClientDelay(eventLoops, requests, threads::nanoTime);
  }

  /** Ends all limits and waits. */
  public void lift() {
    List<Runnable> due = new ArrayList<>();
    synchronized (this) {
      clients = null;
      for (JobAccount account : accounts) {
        account.forgive();
        account.release(due);
      }
    }
    due.forEach(Runnable::run);
  }

  /** Counts as a late probe: the clients of another node are delayed by this node's work. */
  public synchronized void delaysOthers() {
    delays += isTicking ? 1 : 0;
  }

  /** The present rate in CPUs; all of them while nothing limits the jobs. */
  public synchronized double cpus() {
    return isTicking && !isUnlimited() ? rate.cpus() : threads.cpus();
  }

  synchronized boolean isUnlimited() {
    return clients == null || !hasClients;
  }

  /** An account is in debt. */
  synchronized void isNeeded() {
    quietTicks = 0;
    if (!isTicking && clients != null) {
      var _ = clients.takeRequests();
      isTicking = true;
      tickedNanos = threads.nanoTime();
      thread.executeAfter(TICK_MILLIS, this::tick);
    }
  }

  private void tick() {
    List<Runnable> due = new ArrayList<>();
    synchronized (this) {
      ClientDelay measured = clients;
      if (measured != null) {
        long now = threads.nanoTime();
        long passedNanos = now - tickedNanos;
        tickedNanos = now;
        // Earlier ticks have counted the rest of a longer wait. A late tick shows that threads wait
        // for a CPU.
        long waitedNanos = Math.min(measured.probe(now), passedNanos);
        delays += BudgetRate.delaysOf(Math.max(waitedNanos, passedNanos - TICK_NANOS));
        distribute(now, Math.min(passedNanos, 2 * TICK_NANOS));
        accounts.forEach(account -> account.release(due));
        if (++ticks % WINDOW_TICKS == 0) {
          endWindow(measured);
        }
      }
      goOn();
    }
    due.forEach(BackgroundBudget::run);
  }

  /** A step that fails must not keep the others waiting for ever. */
  private static void run(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.error("a step of background work failed", e);
    }
  }

  @GuardedBy("this")
  private void distribute(long nowNanos, long passedNanos) {
    long spareNanos = (long) (rate.cpus() * passedNanos);
    for (JobAccount account : accounts) {
      spareNanos -= account.creditMinimum(nowNanos);
    }
    for (JobAccount account : accounts) {
      if (hasClients) {
        spareNanos -= account.creditExtra(spareNanos);
      } else {
        account.forgive();
      }
    }
  }

  @GuardedBy("this")
  private void endWindow(ClientDelay measured) {
    boolean hasWaited = false;
    for (JobAccount account : accounts) {
      hasWaited |= account.endWindow(WINDOW_TICKS * TICK_NANOS);
    }
    if (hasClients) {
      rate.adapt(delays, hasWaited);
    }
    // an event loop that is stalled reads no requests
    boolean isStalled = measured.isWaitingSince(tickedNanos - WINDOW_TICKS / 2 * TICK_NANOS);
    hasClients = measured.takeRequests() >= MIN_REQUESTS || (hasClients && isStalled);
    delays = 0;
  }

  @GuardedBy("this")
  private void goOn() {
    quietTicks = accounts.stream().anyMatch(JobAccount::isInDebt) ? 0 : quietTicks + 1;
    isTicking = clients != null && quietTicks < QUIET_WINDOWS * WINDOW_TICKS;
    if (isTicking) {
      thread.executeAfter(TICK_MILLIS, this::tick);
    } else {
      rate.reset();
      hasClients = true;
      accounts.forEach(JobAccount::rest);
    }
  }

  @Override
  public void close() {
    lift();
    thread.close();
  }
}
