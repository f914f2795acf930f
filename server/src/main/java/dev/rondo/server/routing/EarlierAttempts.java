package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.version.HybridClock;
import org.jspecify.annotations.Nullable;

/**
 * Whether earlier attempts of a client's command may have run on other nodes, and since when. The
 * next node needs to know, see {@link OtherAttempt}.
 */
final class EarlierAttempts {
  /** The approximate clock skew between nodes; see {@code ClusterClock}. */
  private static final long CLOCKS_DIFFER_MILLIS = 5;

  private final ClusterState state;
  private final Replica local;
  private volatile long since;

  /**
   * @param local provides the hybrid time
   * @param first the first attempt that may have run; null for none
   */
  EarlierAttempts(ClusterState state, Replica local, @Nullable OtherAttempt first) {
    this.state = state;
    this.local = local;
    this.since = first == null ? 0 : first.since();
  }

  /** The first one that may have run; null for none. */
  @Nullable OtherAttempt attempt() {
    return since == 0 ? null : new OtherAttempt(since, false);
  }

  /** Records that an attempt that began {@code millisAgo} ago may have run. */
  void mayHaveRun(long millisAgo) {
    if (since == 0) {
      since = timeBefore(local, millisAgo);
    }
  }

  /** A hybrid time before anything that another node did in the last {@code millisAgo} ms. */
  static long timeBefore(Replica local, long millisAgo) {
    return HybridClock.plusMillis(local.nextHybridTime(), -(millisAgo + CLOCKS_DIFFER_MILLIS));
  }

  /** The bytes for the next attempt. A node that does not know repeated requests runs it as new. */
  byte[] request(NodeId to, byte[] first) {
    return since == 0 || state.messageLevelOf(to) < ForwardRequest.Caller.REPEATED_LEVEL
        ? first
        : ForwardCodec.repeated(first, since);
  }
}
