package dev.rondo.cluster.node.lifecycle;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.request.forward.ForwardReceiver;
import java.util.function.BooleanSupplier;

/**
 * The time between a node's announcement that it coordinates no more writes and its stop. The node
 * serves as usual until all members have the announcement and forward to other replicas. Then it
 * refuses forwarded requests, which their senders may repeat, and finishes those that it accepted.
 * So no request is in flight when its connections close.
 */
public final class PlannedStop {
  private static final int CHECK_MILLIS = 20;

  private final Scheduler scheduler;
  private final ForwardReceiver forwarded;
  private final BooleanSupplier areWritesDelivered;
  private final Runnable done;

  /**
   * @param areWritesDelivered whether each write of this node is on its replicas or became a hint
   * @param done runs once, when the node may stop
   */
  public PlannedStop(
      Scheduler scheduler,
      ForwardReceiver forwarded,
      BooleanSupplier areWritesDelivered,
      Runnable done) {
    this.scheduler = scheduler;
    this.forwarded = forwarded;
    this.areWritesDelivered = areWritesDelivered;
    this.done = done;
  }

  /**
   * Begins the stop.
   *
   * @param heardByAllMillis how long it takes until all members have the announcement
   * @param limitMillis how long accepted requests may take after that
   */
  public void begin(long heardByAllMillis, long limitMillis) {
    var _ =
        scheduler.schedule(
            heardByAllMillis,
            () -> {
              forwarded.refuseNewRequests();
              awaitIdle(limitMillis);
            });
  }

  /** The last pause lets the last replies pass the commit. */
  private void awaitIdle(long leftMillis) {
    boolean isOver = leftMillis <= 0 || (forwarded.isIdle() && areWritesDelivered.getAsBoolean());
    var _ =
        scheduler.schedule(
            CHECK_MILLIS, isOver ? done : () -> awaitIdle(leftMillis - CHECK_MILLIS));
  }
}
