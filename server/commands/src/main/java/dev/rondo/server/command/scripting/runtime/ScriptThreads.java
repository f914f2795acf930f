package dev.rondo.server.command.scripting.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.scripting.runtime.ScriptQueue.Task;
import dev.rondo.server.redis.lua.Dialect;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The script threads: a few, and one more for each script that takes long, up to a limit. See
 * {@link ScriptQueue} for the scheduling rules. Thread-safe.
 */
public final class ScriptThreads implements AutoCloseable {
  private static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";
  private static final String UNKILLABLE =
      "UNKILLABLE Sorry the script already executed write commands against the dataset. You can"
          + " either wait the script termination or kill the server in a hard way using the"
          + " SHUTDOWN NOSAVE command.";
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A script that runs longer than this is slow: other scripts do not wait for its thread. */
  private static final long SLOW_NANOS = 20 * NANOS_PER_MILLI;

  private static final int MAX_THREADS = 32;
  private static final long MAX_IDLE_MILLIS = 10_000;

  private final int usualCount;
  private final Supplier<Dialect> dialect;
  private final RandomGenerator seeds;
  private final LongSupplier nanoClock;
  private final LongSupplier busyMillis;
  private final InlineScripts inline;
  private final List<ScriptThread> scriptThreads = new CopyOnWriteArrayList<>();
  private final Set<Execution> executions = ConcurrentHashMap.newKeySet();

  @GuardedBy("this")
  private final ScriptQueue queue = new ScriptQueue(task -> isSlow(task.execution()));

  @GuardedBy("this")
  private int started;

  @GuardedBy("this")
  private int idle;

  @GuardedBy("this")
  private boolean closed;

  /**
   * @param count how many threads there are while no script is slow
   * @param dialect what scripts are offered now
   * @param seeds seeds {@code math.random} of each interpreter; thread-safe
   * @param busyMillis how long a script may run before waiting ones get BUSY; 0 for no limit
   */
  public ScriptThreads(
      int count,
      Supplier<Dialect> dialect,
      RandomGenerator seeds,
      LongSupplier nanoClock,
      LongSupplier busyMillis) {
    this.usualCount = count;
    this.dialect = dialect;
    this.seeds = seeds;
    this.nanoClock = nanoClock;
    this.busyMillis = busyMillis;
    this.inline = new InlineScripts(this, dialect, seeds);
  }

  /** Runs the scripts that need no thread. */
  public InlineScripts inline() {
    return inline;
  }

  /** Whether a script runs here for which a later one of the same slot may have to wait. */
  boolean usesSlot(int slot) {
    if (executions.isEmpty()) {
      return false;
    }
    synchronized (this) {
      return !queue.running(ScriptQueue.laneOf(slot, false)).isEmpty()
          || !queue.running(ScriptQueue.laneOf(slot, true)).isEmpty();
    }
  }

  /** The script thread that calls this; null on any other thread. */
  public @Nullable ScriptThread current() {
    for (ScriptThread scriptThread : scriptThreads) {
      if (scriptThread.isRunningHere()) {
        return scriptThread;
      }
    }
    return null;
  }

  public long nanoTime() {
    return nanoClock.getAsLong();
  }

  // Tasks and threads.

  /**
   * Runs a task on a script thread.
   *
   * @throws CommandException BUSY when it would wait for a script that takes too long, or too many
   *     wait
   */
  synchronized void execute(Task task) {
    Execution obstacle = obstacle(task);
    if (obstacle != null && isBusy(obstacle)) {
      throw busy(obstacle);
    }
    if (closed || !queue.add(task)) {
      throw CommandException.refusal("BUSY too many scripts are waiting, nothing was done");
    }
    useThreads();
  }

  /** Runs a task that has run before, ahead of those that wait. */
  synchronized void repeat(Task task) {
    queue.addFirst(task);
    useThreads();
  }

  /** The first tasks that wait in the lane of another one. */
  synchronized List<Task> waitingBehind(Task task, int max) {
    return queue.first(task.lane(), max);
  }

  /** Takes a task from the queue if it still waits, and if a condition holds while it does. */
  synchronized boolean withdraw(Task task, BooleanSupplier condition) {
    return condition.getAsBoolean() && queue.withdraw(task);
  }

  /** Runs the work of a task that was withdrawn, on the calling script thread. */
  void runHere(Execution execution, Runnable work) {
    Objects.requireNonNull(current()).runAs(execution, work);
  }

  @GuardedBy("this")
  private @Nullable Execution obstacle(Task task) {
    Task running = queue.obstacle(task);
    if (running != null) {
      return running.execution();
    }
    boolean isFull = scriptThreads.size() == MAX_THREADS && idle == 0;
    return isFull
        ? executions.stream().min(Comparator.comparingLong(this::runNanos)).orElse(null)
        : null;
  }

  /** Wakes or starts a thread for the tasks that can run now. */
  @GuardedBy("this")
  private void useThreads() {
    if (!queue.hasNext()) {
      return;
    }
    if (idle > 0) {
      notify();
      return;
    }
    long slow =
        scriptThreads.stream().filter(scriptThread -> isSlow(scriptThread.execution())).count();
    if (scriptThreads.size() < MAX_THREADS && scriptThreads.size() - slow < usualCount) {
      ScriptThread scriptThread = new ScriptThread("rondo-script-" + started++, dialect, seeds);
      scriptThreads.add(scriptThread);
      scriptThread.start(this);
    }
  }

  /** Waits for a thread's next task; returns null when the thread is no longer needed. */
  synchronized @Nullable Task take(ScriptThread scriptThread) {
    boolean wasIdle = false;
    while (true) {
      Task next = queue.next();
      if (next != null) {
        useThreads();
        return next;
      }
      boolean isExtra = scriptThreads.size() > usualCount;
      if (closed || (isExtra && wasIdle)) {
        scriptThreads.remove(scriptThread);
        return null;
      }
      idle++;
      try {
        wait(isExtra ? MAX_IDLE_MILLIS : 0);
        wasIdle = true;
      } catch (InterruptedException _) {
        closed = true; // only the end of the process interrupts these threads
      } finally {
        idle--;
      }
    }
  }

  synchronized void ended(Task task) {
    queue.ended(task);
  }

  /**
   * To be called regularly while a task runs: if it is slow, others get a thread of their own, or
   * BUSY if they have to wait for it.
   */
  @SuppressWarnings("GuardedBy") // the predicate runs inside the lock
  void checkIfSlow(Task task) {
    if (!isSlow(task.execution())) {
      return;
    }
    List<Task> refused;
    synchronized (this) {
      useThreads();
      refused =
          isBusy(task.execution())
              ? queue.remove(
                  waiter -> !waiter.execution().hasBegun() && queue.waitsFor(waiter, task))
              : List.of();
    }
    refused.forEach(other -> other.refuse(busy(task.execution())));
  }

  /**
   * Whether the calling script thread's interpreter may use this much memory. Extra threads do not
   * raise the total: all threads share the budget of the usual number of threads.
   */
  boolean mayUse(long usedBytes, long maxBytes) {
    ScriptThread here = current();
    if (here == null || usedBytes > maxBytes) {
      return here == null;
    }
    here.usedBytes(usedBytes);
    long all = scriptThreads.stream().mapToLong(ScriptThread::usedBytes).sum();
    long maxAll = maxBytes * usualCount;
    return all <= maxAll || usedBytes <= maxAll / scriptThreads.size();
  }

  // Slow scripts.

  /** A transaction begins; it can be killed until it has ended. */
  void began(Execution execution) {
    executions.add(execution);
  }

  void ended(Execution execution) {
    executions.remove(execution);
  }

  private long runNanos(Execution execution) {
    return execution.runNanos(nanoTime());
  }

  boolean isSlow(@Nullable Execution execution) {
    return execution != null && runNanos(execution) > SLOW_NANOS;
  }

  /** The reply while a script takes too long (Redis command page EVAL). */
  private static CommandException busy(Execution execution) {
    return CommandException.refusal(
        "BUSY Redis is busy running a script. You can only call %s KILL or SHUTDOWN NOSAVE."
            .formatted(execution.runsFunction() ? "FUNCTION" : "SCRIPT"));
  }

  private boolean isBusy(Execution execution) {
    long limitMillis = busyMillis.getAsLong();
    return limitMillis > 0 && runNanos(execution) / NANOS_PER_MILLI > limitMillis;
  }

  /**
   * Cancels scripts that take too long, unless their changes are being applied.
   *
   * @param functions whether to cancel functions, or else scripts
   * @throws CommandException when there are none; BUSY when there are only those of the other kind
   */
  public void kill(boolean functions) {
    CommandException why = CommandException.refusal(NOT_BUSY);
    boolean killed = false;
    for (Execution execution : executions) {
      if (!isBusy(execution)) {
        continue;
      }
      if (execution.runsFunction() != functions) {
        why = busy(execution);
      } else if (execution.request(Execution.Stop.KILLED)) {
        killed = true;
      } else {
        why = CommandException.refusal(UNKILLABLE);
      }
    }
    if (!killed) {
      throw why;
    }
  }

  /**
   * A function that runs.
   *
   * @param millis for how long
   */
  public record RunningFunction(Execution.Running what, long millis) {}

  /** The running function that started first. */
  public Optional<RunningFunction> runningFunction() {
    return executions.stream()
        .filter(execution -> execution.running() != null && execution.runsFunction())
        .max(Comparator.comparingLong(this::runNanos))
        .flatMap(execution ->
            Optional.ofNullable(execution.running())
                .map(what -> new RunningFunction(what, runNanos(execution) / NANOS_PER_MILLI)));
  }

  /** Cancels all scripts and ends the threads. */
  @Override
  public void close() {
    inline.close();
    List<Task> waiting;
    synchronized (this) {
      closed = true;
      waiting = queue.remove(_ -> true);
      notifyAll();
    }
    executions.forEach(execution -> execution.request(Execution.Stop.CLOSING));
    waiting.forEach(task -> task.refuse(Execution.Stop.CLOSING.failure()));
  }
}
