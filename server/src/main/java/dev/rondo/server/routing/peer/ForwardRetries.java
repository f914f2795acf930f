package dev.rondo.server.routing.peer;

import dev.rondo.cluster.ClusterException;
import java.util.concurrent.TimeUnit;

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
    RoutingSettings settings = peers.settings();
    long pauseMillis = settings.backoffMillis(++failures);
    boolean retries =
        failures < settings.maxAttempts()
            && elapsedMillis() + pauseMillis < settings.requestTimeoutMillis()
            && cause instanceof ClusterException e
            && switch (e.kind()) {
              case UNAVAILABLE -> true;
              case TIMEOUT -> isIdempotent && peers.budget().tryTake();
              case TOO_FEW_REPLICAS, OVERLOADED -> false;
            };
    if (retries) {
      peers.after(pauseMillis, attempt);
    }
    return retries;
  }

  public long elapsedMillis() {
    return TimeUnit.NANOSECONDS.toMillis(peers.nanoTime() - startedNanos);
  }
}
