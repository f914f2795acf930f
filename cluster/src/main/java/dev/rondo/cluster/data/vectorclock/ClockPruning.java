package dev.rondo.cluster.data.vectorclock;

import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.VectorClock;
import java.util.stream.IntStream;

/**
 * When vector clocks are shortened: a clock of more nodes than {@code maxActors} drops the oldest,
 * if their last writes are old enough, and keeps a floor instead ({@link VectorClock#floor}).
 *
 * <p>The floor says that every write up to it has been seen. That is true for all writes that the
 * clock had seen, so nothing deleted can return. It is true for the writes of others if each write
 * reaches the other replicas, or is lost, within {@code minAgeMillis}. A node that was unreachable
 * for longer, and has writes that no other replica has, must not return with them. All nodes must
 * use the same time, see {@link dev.rondo.cluster.time.ClusterClock}.
 *
 * <p>A node that left writes no more, so its last write is soon the oldest.
 *
 * @param maxActors the number of nodes from which on old ones are dropped
 * @param minAgeMillis how old a write is at least before it is dropped
 */
public record ClockPruning(int maxActors, long minAgeMillis) {
  /** The default: ten nodes, a week. */
  public static final ClockPruning DEFAULT = new ClockPruning(10, 7L * 24 * 3600 * 1000);

  public ClockPruning {
    if (maxActors < 1 || minAgeMillis < 0) {
      throw new IllegalArgumentException("at least one actor, and no negative age");
    }
  }

  /**
   * The clock without old nodes, as far as it has more than allowed.
   *
   * @param clock its counters are hybrid times
   * @param nowMillis since 1970
   */
  public VectorClock prune(VectorClock clock, long nowMillis) {
    if (clock.size() <= maxActors) {
      return clock;
    }
    long[] counters =
        IntStream.range(0, clock.size())
            .filter(i -> !LeaseActors.isLease(clock.actor(i)))
            .mapToLong(clock::counter)
            .filter(counter -> counter > clock.floor())
            .sorted()
            .toArray();
    long floor = 0;
    for (int i = 0; i < counters.length - maxActors; i++) {
      if (HybridInstant.of(counters[i]).clusterMillisAtMost(nowMillis)
          <= nowMillis - minAgeMillis) {
        floor = counters[i];
      }
    }
    return clock.withFloor(floor);
  }
}
