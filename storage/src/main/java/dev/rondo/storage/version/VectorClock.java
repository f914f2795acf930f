package dev.rondo.storage.version;

import dev.rondo.storage.StoreException;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The writes that a version of an entry has seen, as one counter for each node that ever
 * coordinated one: D([Sx,2],[Sy,1]) of the Dynamo paper (DeCandia et al. 2007, section 4.4).
 *
 * <p>If counters are times (see {@code dev.rondo.cluster.replica.Versioning}), a clock can be
 * shortened. Then the {@link #floor} says that every write up to a number has been seen, whichever
 * node made it, and only higher counters are kept. So a shortened clock still covers everything
 * that it had seen. The floor is stored as the counter of actor 0, which is no node.
 *
 * <p>Immutable. Actors are in ascending order.
 */
public final class VectorClock {
  /** The clock of a key that was never written. */
  public static final VectorClock EMPTY = new VectorClock(new long[0]);

  /** The relation of two clocks. */
  public enum Order {
    EQUAL,
    BEFORE,
    AFTER,
    CONCURRENT
  }

  /** The actor of the floor. */
  private static final long FLOOR_ACTOR = 0;

  /** Each actor followed by its counter. One array, because every cached row has a clock. */
  private final long[] pairs;

  private final long floor;

  private VectorClock(long[] pairs) {
    this.pairs = pairs;
    int at = indexOf(FLOOR_ACTOR);
    this.floor = at < 0 ? 0 : counter(at);
  }

  /** A clock from its parts; actors must ascend and counters be positive. */
  public static VectorClock of(long[] actors, long[] counters) {
    if (actors.length != counters.length) {
      throw new IllegalArgumentException("one counter an actor");
    }
    long[] pairs = new long[2 * actors.length];
    Arrays.setAll(pairs, i -> (i % 2 == 0 ? actors : counters)[i / 2]);
    return ofPairs(pairs);
  }

  /**
   * As {@link #of}, as a codec reads them.
   *
   * @param pairs each actor followed by its counter; the caller must not use it any more
   */
  public static VectorClock ofPairs(long[] pairs) {
    for (int i = 0; i < pairs.length; i += 2) {
      if (pairs[i + 1] <= 0 || (i > 0 && pairs[i - 2] >= pairs[i])) {
        throw StoreException.corrupt("vector clock out of order");
      }
    }
    return pairs.length == 0 ? EMPTY : new VectorClock(pairs);
  }

  /**
   * The number up to which all writes of all nodes count as seen; 0 unless the clock was shortened.
   */
  public long floor() {
    return floor;
  }

  /**
   * This clock with a floor of at least this number, without counters that are not higher.
   *
   * @param number all existing writes up to it must have been seen, or be lost
   */
  public VectorClock withFloor(long number) {
    return number <= floor ? this : merge(new VectorClock(new long[] {FLOOR_ACTOR, number}));
  }

  /** The highest number of any write that this clock has seen; 0 for none. */
  public long latest() {
    long latest = 0;
    for (int i = 0; i < size(); i++) {
      latest = Math.max(latest, counter(i));
    }
    return latest;
  }

  /** How many counters are kept, the floor included. */
  public int size() {
    return pairs.length / 2;
  }

  /** The i-th actor, in ascending order. */
  public long actor(int i) {
    return pairs[2 * i];
  }

  /** The counter of the i-th actor. */
  public long counter(int i) {
    return pairs[2 * i + 1];
  }

  /** The last write of an actor that was seen; 0 for none. */
  public long counterOf(long actor) {
    int i = indexOf(actor);
    return i < 0 ? floor : counter(i);
  }

  /** The index of an actor, or a negative number. */
  public int indexOf(long actor) {
    int i = 0;
    while (i < size() && actor(i) < actor) {
      i++;
    }
    return i < size() && actor(i) == actor ? i : -i - 1;
  }

  /** Whether this version has seen the write that the dot names. */
  public boolean includes(Dot dot) {
    return counterOf(dot.actor()) >= dot.counter();
  }

  /** This clock with the next write of an actor. */
  public VectorClock increment(long actor) {
    return advance(actor, counterOf(actor) + 1);
  }

  /**
   * This clock with a later write of an actor.
   *
   * @param counter the write's number, higher than all earlier numbers of the actor for this key
   */
  public VectorClock advance(long actor, long counter) {
    if (actor == FLOOR_ACTOR || counter <= counterOf(actor)) {
      throw new IllegalArgumentException("event " + counter + " is not after " + this);
    }
    int i = indexOf(actor);
    if (i >= 0) {
      long[] raised = Arrays.copyOf(pairs, pairs.length);
      raised[2 * i + 1] = counter;
      return new VectorClock(raised);
    }
    return merge(new VectorClock(new long[] {actor, counter}));
  }

  /** The writes that either clock has seen. */
  public VectorClock merge(VectorClock other) {
    long mergedFloor = Math.max(floor, other.floor);
    long[] merged = new long[pairs.length + other.pairs.length];
    int size = 0;
    int i = 0;
    int j = 0;
    while (i < size() || j < other.size()) {
      boolean mine = j == other.size() || (i < size() && actor(i) <= other.actor(j));
      boolean theirs = i == size() || (j < other.size() && other.actor(j) <= actor(i));
      long actor = mine ? actor(i) : other.actor(j);
      long counter = Math.max(mine ? counter(i) : 0, theirs ? other.counter(j) : 0);
      if (counter > mergedFloor || actor == FLOOR_ACTOR) {
        merged[size++] = actor;
        merged[size++] = counter;
      }
      i += mine ? 1 : 0;
      j += theirs ? 1 : 0;
    }
    return size == 0 ? EMPTY : new VectorClock(Arrays.copyOf(merged, size));
  }

  /** The relation of this clock to another one. */
  public Order compare(VectorClock other) {
    boolean hasMore = !other.covers(this);
    boolean missesSome = !covers(other);
    if (hasMore) {
      return missesSome ? Order.CONCURRENT : Order.AFTER;
    }
    return missesSome ? Order.BEFORE : Order.EQUAL;
  }

  /** Whether this version has seen every write that the other has. */
  public boolean covers(VectorClock other) {
    for (int i = 0; i < other.size(); i++) {
      if (counterOf(other.actor(i)) < other.counter(i)) {
        return false;
      }
    }
    return true;
  }

  /** Whether this version has seen every write that both others have seen. */
  public boolean coversCommon(VectorClock one, VectorClock other) {
    return LongStream.concat(
            IntStream.range(0, one.size()).mapToLong(one::actor),
            IntStream.range(0, other.size()).mapToLong(other::actor))
        .allMatch(
            actor -> counterOf(actor) >= Math.min(one.counterOf(actor), other.counterOf(actor)));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VectorClock clock && Arrays.equals(clock.pairs, pairs);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(pairs);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("D(");
    for (int i = 0; i < size(); i++) {
      text.append(i == 0 ? "[" : ",[")
          .append(Long.toHexString(actor(i)))
          .append(',')
          .append(counter(i))
          .append(']');
    }
    return text.append(')').toString();
  }
}
