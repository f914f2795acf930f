package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.cluster.coordinator.RetryBudget;
import dev.rondo.storage.Completion;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to the responsible node, and retries until the deadline while that can help. A
 * request that certainly did not run is always retried. If its outcome is unknown, it is retried
 * only if it is idempotent, and within a shared budget. The first attempt starts at once; no thread
 * blocks between attempts.
 */
final class Attempts {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A request with its results. Exactly one of the last three methods is called, once. */
  interface Task {
    /** The request's bytes. */
    byte[] request();

    /** Whether it may take longer than other requests. */
    default boolean isLong() {
      return false;
    }

    /** Whether it may run twice. */
    boolean isRepeatable();

    /** The earlier attempts to report to the next node; null if they are not tracked. */
    default @Nullable EarlierAttempts earlier() {
      return null;
    }

    /** Where it must run now. */
    Route route();

    /** The other node answered. */
    void answered(byte[] reply);

    /** Called when the request's route no longer leads to another node. */
    void belongsElsewhere(Route route);

    /** It failed. */
    void failed(Throwable cause);
  }

  /**
   * The parts that all attempts use.
   *
   * @param repetitions limits retries to a share of the first attempts
   */
  record Dependencies(
      Forwarder forwarder,
      Scheduler scheduler,
      LongSupplier nanoClock,
      RoutingSettings settings,
      RetryBudget repetitions) {
    private static final int REPETITIONS_AT_ONCE = 1000;

    Dependencies(
        Forwarder forwarder,
        Scheduler scheduler,
        LongSupplier nanoClock,
        RoutingSettings settings) {
      this(
          forwarder,
          scheduler,
          nanoClock,
          settings,
          new RetryBudget(settings.retryPercent(), REPETITIONS_AT_ONCE));
    }

    Dependencies with(Forwarder other) {
      return new Dependencies(other, scheduler, nanoClock, settings, repetitions);
    }
  }

  private final Dependencies dependencies;
  private final Task task;
  private final long startedNanos;
  private final long deadlineNanos;
  private int made;

  private Attempts(Dependencies dependencies, Task task) {
    this.dependencies = dependencies;
    this.task = task;
    this.startedNanos = dependencies.nanoClock().getAsLong();
    this.deadlineNanos =
        startedNanos + dependencies.settings().requestTimeoutMillis() * NANOS_PER_MILLI;
  }

  static void start(Dependencies dependencies, NodeId to, Task task) {
    dependencies.repetitions().earn();
    new Attempts(dependencies, task).attempt(to);
  }

  private void attempt(NodeId to) {
    made++;
    EarlierAttempts earlier = task.earlier();
    byte[] request = earlier == null ? task.request() : earlier.request(task.request());
    Completion<byte[]> done =
        new Completion<>() {
          @Override
          public void success(byte[] reply) {
            task.answered(reply);
          }

          @Override
          public void failure(Throwable cause) {
            failed(cause);
          }
        };
    if (task.isLong()) {
      dependencies.forwarder().forwardLong(to, request, done);
    } else {
      dependencies.forwarder().forward(to, request, done);
    }
  }

  private void failed(Throwable cause) {
    long backoffMillis = dependencies.settings().backoffMillis(made);
    long nextNanos = dependencies.nanoClock().getAsLong() + backoffMillis * NANOS_PER_MILLI;
    boolean inTime = made < dependencies.settings().maxAttempts() && nextNanos - deadlineNanos < 0;
    if (inTime && mayRepeat(cause) && isWithinBudget(cause)) {
      EarlierAttempts earlier = task.earlier();
      if (earlier != null && !wasNotRun(cause)) {
        earlier.mayHaveRun((dependencies.nanoClock().getAsLong() - startedNanos) / NANOS_PER_MILLI);
      }
      dependencies.scheduler().schedule(backoffMillis, this::again);
    } else {
      task.failed(cause);
    }
  }

  private boolean mayRepeat(Throwable cause) {
    return cause instanceof ClusterException e
        && switch (e.kind()) {
          case UNAVAILABLE -> true;
          case TIMEOUT -> task.isRepeatable();
          case TOO_FEW_REPLICAS, OVERLOADED -> false;
        };
  }

  /**
   * A request that was not run did not cost the other node anything, and may be repeated without
   * limit.
   */
  private boolean isWithinBudget(Throwable cause) {
    return wasNotRun(cause) || dependencies.repetitions().tryTake();
  }

  private static boolean wasNotRun(Throwable cause) {
    return cause instanceof ClusterException e && e.kind() == ClusterException.Kind.UNAVAILABLE;
  }

  private void again() {
    Route route = task.route();
    if (route instanceof Route.Forward forward) {
      attempt(forward.to());
    } else {
      task.belongsElsewhere(route);
    }
  }
}
