package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.cluster.request.forward.UnansweredException;
import dev.rondo.server.command.replies.FailureKind;
import dev.rondo.server.routing.peer.ForwardRetries;
import dev.rondo.server.routing.peer.RoutingSettings;
import dev.rondo.storage.WriteOutcome;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides what follows a failed attempt of a client's command: the table "Retries" of {@code
 * docs/internals/REQUESTS.md}. It is an immutable value without a clock or messages; {@link
 * Attempts} carries out its steps. Times are those of the monotonic clock.
 *
 * @param sinceNanos when the request timeout began; null until an attempt is forwarded or fails
 * @param failures how many attempts have been retried within that timeout
 * @param wasRedirected whether the last attempt followed a redirect
 * @param requeues how often the timeout has begun again after a long wait in a queue
 * @param patienceEndNanos when the command stops waiting for large commands; null until one has
 *     blocked it
 * @param mayHaveRun whether an attempt of a write has ended with an unknown outcome
 * @param fencedNanos when the fences of all unanswered attempts are closed; null if there is none
 */
record RetryProgress(
    @Nullable Long sinceNanos,
    int failures,
    boolean wasRedirected,
    int requeues,
    @Nullable Long patienceEndNanos,
    boolean mayHaveRun,
    @Nullable Long fencedNanos) {
  /** The state before the first attempt. */
  static final RetryProgress NEW = new RetryProgress(null, 0, false, 0, null, false, null);

  private static final int MAX_REQUEUES = 2;

  /** How long a command is retried while a large command holds its key, in request timeouts. */
  private static final int TIMEOUTS_BEHIND_LARGE_COMMAND = 9;

  /** The current facts about the command and the cluster. */
  interface Facts {
    RoutingSettings settings();

    long nowNanos();

    boolean writes();

    /** Whether the command may run again after an error reply that has changed nothing. */
    boolean mayRunAgain();

    /** How long the last attempt has taken if it is a multi-key write's; otherwise 0. */
    long queuedNanos();

    boolean isOtherLiveNode(NodeId node);

    /** Whether the command is idempotent and the budget allows a retry, which is then charged. */
    boolean takeRetry();
  }

  /** What {@link Attempts} does next. */
  sealed interface Step {
    default boolean isRetry() {
      return !(this instanceof Fail || this instanceof TimeOut);
    }

    /** Forwards the command at once to the node that a redirect names. */
    record Follow(NodeId coordinator) implements Step {}

    /** Routes the command again after a pause. */
    record Retry(long pauseMillis) implements Step {}

    /**
     * Routes the command again without a pause, until a time. The leaseholder lets each attempt
     * wait for the key.
     */
    record AwaitLargeCommand(long endNanos) implements Step {}

    /** Gives the failure to the client. */
    record Fail() implements Step {}

    /**
     * Replies {@code TIMEOUT} once the fences of all attempts are closed. The client may read its
     * keys next, so no attempt must be able to begin after the reply.
     */
    record TimeOut(long afterMillis) implements Step {}
  }

  /** A step, and the state after it. */
  record Decision(Step step, RetryProgress next) {}

  /** Returns the state in which the request timeout has begun. */
  RetryProgress begun(long nowNanos) {
    return sinceNanos == null ? retrying(nowNanos, 0, wasRedirected, requeues) : this;
  }

  /**
   * Decides after an attempt that has no reply. After {@link Step.Fail}, the failure becomes an
   * error reply, and {@link #afterError} decides.
   */
  Decision afterFailure(Throwable cause, Facts facts) {
    RetryProgress known = facts.writes() ? withOutcomeOf(cause, facts.nowNanos()) : this;
    return known.retry(cause, facts);
  }

  /** Decides after an error reply, from this node or another one. */
  Decision afterError(Throwable cause, Facts facts) {
    if (mayAwait(cause) && facts.mayRunAgain()) {
      return retry(cause, facts);
    }
    // an error is that of one attempt, so the client must not believe that nothing was done
    if (mayHaveRun || (facts.writes() && FailureKind.of(cause) == FailureKind.TIMEOUT)) {
      long openNanos = fencedNanos == null ? 0 : Math.max(0, fencedNanos - facts.nowNanos());
      return new Decision(new Step.TimeOut(Math.ceilDiv(openNanos, nanos(1))), this);
    }
    return new Decision(new Step.Fail(), this);
  }

  private RetryProgress withOutcomeOf(Throwable cause, long nowNanos) {
    long openNanos = nanos(UnansweredException.openMillisAfter(cause));
    Long closedNanos = fencedNanos;
    if (openNanos > 0 && (closedNanos == null || nowNanos + openNanos - closedNanos > 0)) {
      closedNanos = nowNanos + openNanos;
    }
    boolean isUnknown = mayHaveRun || WriteOutcome.of(cause) == WriteOutcome.UNKNOWN;
    return new RetryProgress(
        sinceNanos, failures, wasRedirected, requeues, patienceEndNanos, isUnknown, closedNanos);
  }

  private Decision retry(Throwable cause, Facts facts) {
    long nowNanos = facts.nowNanos();
    long since = Objects.requireNonNullElse(sinceNanos, nowNanos);
    long timeoutNanos = nanos(facts.settings().requestTimeoutMillis());
    // A redirect helps when a replica knows the leaseholder before this node does. Two in a row are
    // not followed, so that they cannot form a loop.
    if (cause instanceof MovedException moved
        && !wasRedirected
        && facts.isOtherLiveNode(moved.coordinator())
        && nowNanos - since < timeoutNanos) {
      return new Decision(
          new Step.Follow(moved.coordinator()), retrying(since, failures, true, requeues));
    }
    if (mayAwait(cause)) {
      long endNanos =
          Objects.requireNonNullElse(
              patienceEndNanos, nowNanos + TIMEOUTS_BEHIND_LARGE_COMMAND * timeoutNanos);
      return new Decision(
          new Step.AwaitLargeCommand(endNanos),
          new RetryProgress(null, 0, false, requeues, endNanos, false, null));
    }
    Decision within =
        retrying(since, failures + 1, false, requeues).afterPause(since, cause, facts);
    // The lease may have moved while a multi-key write was queued for a busy key, and its executor
    // then refuses it. Such a write gets a new timeout.
    boolean isRequeued =
        within.step instanceof Step.Fail
            && !mayHaveRun
            && facts.queuedNanos() >= timeoutNanos / 2
            && requeues < MAX_REQUEUES;
    return isRequeued
        ? retrying(nowNanos, 1, false, requeues + 1).afterPause(nowNanos, cause, facts)
        : within;
  }

  private boolean mayAwait(Throwable cause) {
    return cause instanceof LargeCommandException && !mayHaveRun;
  }

  private Decision afterPause(long since, Throwable cause, Facts facts) {
    long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(facts.nowNanos() - since);
    OptionalLong pause =
        ForwardRetries.pauseMillis(
            facts.settings(), cause, failures, elapsedMillis, facts::takeRetry);
    return new Decision(
        pause.isPresent()
            ? new Step.Retry(Math.max(pause.getAsLong(), leastPauseMillis(cause)))
            : new Step.Fail(),
        this);
  }

  /**
   * A lost attempt may still be on its way, and runs without its guard until it is late. After an
   * earlier retry, it would undo the writes that have followed that retry.
   */
  private long leastPauseMillis(Throwable cause) {
    return mayHaveRun && WriteOutcome.of(cause) == WriteOutcome.UNKNOWN
        ? RetryGuard.LATE_MILLIS
        : 0;
  }

  private RetryProgress retrying(long since, int failed, boolean isRedirected, int requeued) {
    return new RetryProgress(
        since, failed, isRedirected, requeued, patienceEndNanos, mayHaveRun, fencedNanos);
  }

  private static long nanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
