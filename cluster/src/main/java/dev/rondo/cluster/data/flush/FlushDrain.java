package dev.rondo.cluster.data.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.OpenCommits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets this node's commits and writes end before a flush, so that the flushed rows are a consistent
 * state that an undo can restore. A flush does not fail because of one that takes too long.
 * Thread-safe.
 */
public final class FlushDrain {
  private static final Logger LOG = LoggerFactory.getLogger(FlushDrain.class);

  /** How long a flush waits for commits. */
  static final long COMMITS_MILLIS = 1000;

  /** How long it waits for writes; that is a part of {@link FlushMember#HOLD_STEP_MILLIS}. */
  private static final long WRITES_MILLIS = 250;

  private static final long RECHECK_MILLIS = 2;

  private final OpenCommits commits;
  private final BooleanSupplier hasNoWrites;
  private final Timers timers;

  /** When the pause of each flush runs out. */
  @GuardedBy("this")
  private final Map<FlushMember.Flush, Long> pauses = new HashMap<>();

  /**
   * @param hasNoWrites whether no write that this node coordinates is in flight
   */
  public FlushDrain(OpenCommits commits, BooleanSupplier hasNoWrites, Timers timers) {
    this.commits = commits;
    this.hasNoWrites = hasNoWrites;
    this.timers = timers;
  }

  /** Pauses new commits until the end of the flush, and continues when the open ones have ended. */
  void awaitCommits(FlushMember.Flush flush, Runnable next) {
    pause(flush, COMMITS_MILLIS + FlushMember.HOLD_MILLIS);
    await(commits::isIdle, timers.deadlineIn(COMMITS_MILLIS), next);
  }

  /** Continues when the writes in flight have ended. The flush must hold new ones. */
  void awaitWrites(FlushMember.Flush flush, Runnable next) {
    pause(flush, FlushMember.HOLD_MILLIS);
    await(hasNoWrites, timers.deadlineIn(WRITES_MILLIS), next);
  }

  private synchronized void pause(FlushMember.Flush flush, long millis) {
    pauses.put(flush, timers.deadlineIn(millis));
    commits.pause();
  }

  private void await(BooleanSupplier isIdle, long deadlineNanos, Runnable next) {
    if (isIdle.getAsBoolean()) {
      next.run();
    } else if (timers.nowNanos() - deadlineNanos >= 0) {
      LOG.warn("a flush overtakes requests in flight; an undo may lack their changes");
      next.run();
    } else {
      timers.later(RECHECK_MILLIS, () -> await(isIdle, deadlineNanos, next));
    }
  }

  void end(FlushMember.Flush flush) {
    endIf(pause -> pause.getKey().equals(flush));
  }

  /** Ends the pauses that have run out. */
  void tick() {
    endIf(pause -> timers.nowNanos() - pause.getValue() >= 0);
  }

  private void endIf(Predicate<Map.Entry<FlushMember.Flush, Long>> hasEnded) {
    List<Runnable> due;
    synchronized (this) {
      due = pauses.entrySet().removeIf(hasEnded) && pauses.isEmpty() ? commits.resume() : List.of();
    }
    due.forEach(Runnable::run);
  }
}
