package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Collects the promises of all members of the ring: that none of them will give a write a number up
 * to a certain event, and that no entry with such a number is in flight or kept as a hint. Then the
 * replicas have all writes up to that event. Thread-safe.
 *
 * <p>A node can promise if it is caught up, has no hints, has no old write in flight, and its clock
 * is later. A promise is valid for the ring in which it was given.
 */
final class Promises {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** How many promises are obtained, at most, within the settle age. */
  private static final int RENEWALS = 6;

  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final Timers timers;
  private final RepairClient client;
  private final WriteSources sources;

  /** How old events are when they are settled. */
  private final long settleAgeMillis;

  @GuardedBy("this")
  private long promisedUpTo;

  @GuardedBy("this")
  private long promisedEpoch;

  @GuardedBy("this")
  private long promisedNanos;

  Promises(
      ClusterState state,
      Replica local,
      Requests requests,
      Timers timers,
      RepairClient client,
      WriteSources sources,
      long settleAgeMillis) {
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.timers = timers;
    this.client = client;
    this.sources = sources;
    this.settleAgeMillis = settleAgeMillis;
  }

  /** Gives this node's promise, if it can. */
  boolean give(long upTo) {
    long ageMillis = local.hybridClock().now().millisSince(upTo);
    boolean can =
        state.isCaughtUp(state.self())
            && ageMillis > 0
            && sources.hints().targets().isEmpty()
            && !sources.isMoving().getAsBoolean()
            && !sources.offersClone().test(upTo)
            && !requests.hasWriteOlderThan(Math.min(ageMillis, settleAgeMillis) / 2);
    if (can) {
      local.promised(upTo);
    }
    return can;
  }

  /**
   * Asks all members for their promises.
   *
   * @param done receives the event up to which all have promised; 0 when one did not
   */
  void obtain(LongConsumer done) {
    long epoch = state.epoch();
    long now = timers.nowNanos();
    long known = known(epoch, now);
    if (known != 0) {
      done.accept(known);
      return;
    }

    long upTo = local.hybridClock().now().timeBefore(settleAgeMillis);
    List<NodeId> others =
        sources.members().get().stream().filter(node -> !node.equals(state.self())).toList();
    if (!others.stream().allMatch(state::isLive) || !give(upTo)) {
      done.accept(0);
      return;
    }
    Loop.forEach(
        others,
        1,
        (node, given) -> client.promise(node, upTo, given),
        Completions.of(
            _ -> done.accept(state.epoch() == epoch ? remember(upTo, epoch, now) : 0),
            _ -> done.accept(0)));
  }

  private synchronized long known(long epoch, long nowNanos) {
    boolean holds =
        promisedEpoch == epoch
            && nowNanos - promisedNanos < settleAgeMillis * NANOS_PER_MILLI / RENEWALS;
    return holds ? promisedUpTo : 0;
  }

  private synchronized long remember(long upTo, long epoch, long nowNanos) {
    promisedUpTo = upTo;
    promisedEpoch = epoch;
    promisedNanos = nowNanos;
    return upTo;
  }
}
