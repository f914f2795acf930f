package dev.rondo.server.routing.peer;

import dev.rondo.cluster.ClusterException;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The retry policy for requests to another node, up to their deadline. A request that certainly did
 * not run is always retried. A request that may have run is retried only if it is idempotent, and
 * within the {@linkplain Peers#budget budget}.
 */
public final class ForwardRetries {

  private final Peers peers;
  private final long startedNanos;
  private int failures;

  /** Starts the deadline; to be called at the first attempt. */
  public ForwardRetries(Peers peers) {
    this.peers = peers;
    this.startedNanos = peers.nanoTime();
    peers.budget().earn();
  }

  /** Schedules the next attempt after a failure; false if there is none. */
  public boolean schedule(Throwable cause, boolean isIdempotent, Runnable attempt) {
    long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(peers.nanoTime() - startedNanos);
    OptionalLong pauseMillis =
        pauseMillis(
            peers.settings(),
            cause,
            ++failures,
            elapsedMillis,
            () -> isIdempotent && peers.budget().tryTake());
    pauseMillis.ifPresent(millis -> peers.after(millis, attempt));
    return pauseMillis.isPresent();
  }

  /**
   * Returns the pause before the next attempt; empty if there is none.
   *
   * @param failures how many attempts have failed, including this one
   * @param mayRunTwice asked last, and only if the request may have run
   */
  public static OptionalLong pauseMillis(
      RoutingSettings settings,
      Throwable cause,
      int failures,
      long elapsedMillis,
      BooleanSupplier mayRunTwice) {
    long pauseMillis = settings.backoffMillis(failures);
    boolean retries =
        failures < settings.maxAttempts()
            && elapsedMillis + pauseMillis < settings.requestTimeoutMillis()
            && cause instanceof ClusterException e
            && switch (e.kind()) {
              case UNAVAILABLE -> true;
              case TIMEOUT -> mayRunTwice.getAsBoolean();
              case TOO_FEW_REPLICAS, OVERLOADED -> false;
            };
    return retries ? OptionalLong.of(pauseMillis) : OptionalLong.empty();
  }
}
