package dev.rondo.storage.version;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.SplitMix;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The writes that a version of an entry has seen, as one counter for each node that ever
 * coordinated one: D([Sx,2],[Sy,1]) of the Dynamo paper (DeCandia et al. 2007, section 4.4).
 *
 * <p>If counters are times (see {@code dev.rondo.cluster.data.vectorclock.Versioning}), a clock can
 * be shortened. Then the {@link #floor} says that every write up to a number has been seen,
 * whichever node made it, and only higher counters are kept. So a shortened clock still covers
 * everything that it had seen. The floor is stored as the counter of actor 0, which is no node.
 *
 * <p>The writes under leases share {@linkplain LeaseActors one actor}, so a later one replaces an
 * earlier one that it has not seen. The floor does not stand for that actor.
 *
 * <p>Immutable. Actors are in ascending order.
 */
public final class VectorClock {
  /** The clock of a key that was never written. */
  public static final VectorClock EMPTY = new VectorClock(0, 0, new long[0]);

  /** The relation of two clocks. */
  public enum Order {
    EQUAL,
    BEFORE,
    AFTER,
    CONCURRENT;

    static Order of(boolean covers, boolean isCovered) {
      if (covers) {
        return isCovered ? EQUAL : AFTER;
      }
      return isCovered ? BEFORE : CONCURRENT;
    }
  }

  /** The actor of the floor. */
  private static final long FLOOR_ACTOR = 0;

  // Most clocks have one counter, and need no array of their own. It is 0 in the empty clock.
  private final long firstActor;
  private final long firstCounter;

  /** Each further actor followed by its counter. */
  private final long[] others;

  private VectorClock(long firstActor, long firstCounter, long[] others) {
    this.firstActor = firstActor;
    this.firstCounter = firstCounter;
    this.others = others;
  }

  private static VectorClock of(long actor, long counter) {
    return new VectorClock(actor, counter, EMPTY.others);
  }

  /** A clock from its parts; actors must ascend and counters be positive. */
  public static VectorClock of(long[] actors, long[] counters) {
    if (actors.length != counters.length) {
      throw new IllegalArgumentException("one counter an actor");
    }
    if (actors.length == 0) {
      return EMPTY;
    }
    long[] others = new long[2 * (actors.length - 1)];
    Arrays.setAll(others, i -> (i % 2 == 0 ? actors : counters)[1 + i / 2]);
    return of(actors[0], counters[0], others);
  }

  /**
   * A clock that is not empty, as a codec reads it.
   *
   * @param others each further actor followed by its counter; must not be changed any more
   */
  public static VectorClock of(long firstActor, long firstCounter, long[] others) {
    VectorClock clock = new VectorClock(firstActor, firstCounter, others);
    boolean isValid = firstCounter > 0;
    for (int i = 1; i < clock.size(); i++) {
      isValid &= clock.counter(i) > 0 && clock.actor(i - 1) < clock.actor(i);
    }
    if (!isValid) {
      throw StoreException.corrupt("vector clock out of order");
    }
    return clock;
  }

  /**
   * The number up to which all writes of all nodes count as seen; 0 unless the clock was shortened.
   */
  public long floor() {
    return get(FLOOR_ACTOR);
  }

  /**
   * This clock with a floor of at least this number, without counters that are not higher.
   *
   * @param number all existing writes up to it must have been seen, or be lost
   */
  public VectorClock withFloor(long number) {
    return number <= floor() ? this : merge(of(FLOOR_ACTOR, number));
  }

  /** The highest number of any write that this clock has seen; 0 for none. */
  public long latest() {
    long latest = 0;
    for (int i = 0; i < size(); i++) {
      latest = Math.max(latest, counter(i));
    }
    return latest;
  }

  /** The write with the highest number; only for a clock that is not empty. */
  public Dot latestDot() {
    int latest = 0;
    for (int i = 1; i < size(); i++) {
      latest = counter(i) >= counter(latest) ? i : latest;
    }
    return new Dot(actor(latest), counter(latest), 0);
  }

  /** The counters of this clock that are higher than those of another. */
  public VectorClock beyond(VectorClock other) {
    return size() == 0 ? this : without(actor -> get(actor) <= other.counterOf(actor));
  }

  /** How many counters are kept, the floor included. */
  public int size() {
    return firstCounter == 0 ? 0 : 1 + others.length / 2;
  }

  /** The i-th actor, in ascending order. */
  public long actor(int i) {
    return i == 0 ? firstActor : others[2 * i - 2];
  }

  /** The counter of the i-th actor. */
  public long counter(int i) {
    return i == 0 ? firstCounter : others[2 * i - 1];
  }

  /** The last write of an actor that was seen; 0 for none. */
  public long counterOf(long actor) {
    int i = indexOf(actor);
    return i >= 0 ? counter(i) : LeaseActors.isLease(actor) ? 0 : floor();
  }

  /** The counter that is kept for an actor, regardless of the floor; 0 for none. */
  long get(long actor) {
    int i = indexOf(actor);
    return i < 0 ? 0 : counter(i);
  }

  /** The index of an actor, or a negative number. */
  public int indexOf(long actor) {
    return actor == firstActor && firstCounter != 0 ? 0 : search(actor);
  }

  private int search(long actor) {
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

  /**
   * This clock with a later write of an actor.
   *
   * @param counter the write's number, higher than all earlier numbers of the actor for this key
   */
  public VectorClock advance(long actor, long counter) {
    if (actor == FLOOR_ACTOR || counter <= counterOf(actor)) {
      throw new IllegalArgumentException("event " + counter + " is not after " + this);
    }
    return with(actor, counter);
  }

  /** This clock with any counter for an actor; 0 removes the actor. */
  VectorClock with(long actor, long counter) {
    int i = indexOf(actor);
    if (counter == 0) {
      return i < 0 ? this : without(other -> other == actor);
    } else if (i == 0 || size() == 0) {
      return new VectorClock(actor, counter, others);
    }
    int at = i < 0 ? -i - 1 : i;
    long[] rest = Arrays.copyOf(others, others.length + (i < 0 ? 2 : 0));
    if (i < 0) {
      int from = Math.max(0, 2 * at - 2);
      System.arraycopy(others, from, rest, from + 2, others.length - from);
    }
    if (at == 0) {
      rest[0] = firstActor;
      rest[1] = firstCounter;
      return new VectorClock(actor, counter, rest);
    }
    rest[2 * at - 2] = actor;
    rest[2 * at - 1] = counter;
    return new VectorClock(firstActor, firstCounter, rest);
  }

  VectorClock without(LongPredicate isGone) {
    long[] kept = new long[2 * size()];
    int length = 0;
    for (int i = 0; i < size(); i++) {
      if (!isGone.test(actor(i))) {
        kept[length++] = actor(i);
        kept[length++] = counter(i);
      }
    }
    return length == kept.length ? this : ofPairs(kept, length);
  }

  private static VectorClock ofPairs(long[] pairs, int length) {
    return length == 0
        ? EMPTY
        : new VectorClock(pairs[0], pairs[1], Arrays.copyOfRange(pairs, 2, length));
  }

  /** A hash of 64 bits. It is part of the variants that rows store, so it never changes. */
  long fingerprint() {
    long hash = 0;
    for (int i = 0; i < size(); i++) {
      hash = SplitMix.mix(SplitMix.mix(hash ^ actor(i)) ^ counter(i));
    }
    return hash;
  }

  /** The writes that either clock has seen: the higher counter of each actor. */
  public VectorClock merge(VectorClock other) {
    long mergedFloor = Math.max(floor(), other.floor());
    long[] merged = new long[2 * (size() + other.size())];
    int size = 0;
    int i = 0;
    int j = 0;
    while (i < size() || j < other.size()) {
      boolean mine = j == other.size() || (i < size() && actor(i) <= other.actor(j));
      boolean theirs = i == size() || (j < other.size() && other.actor(j) <= actor(i));
      long actor = mine ? actor(i) : other.actor(j);
      long counter = Math.max(mine ? counter(i) : 0, theirs ? other.counter(j) : 0);
      if (counter > mergedFloor || actor == FLOOR_ACTOR || LeaseActors.isLease(actor)) {
        merged[size++] = actor;
        merged[size++] = counter;
      }
      i += mine ? 1 : 0;
      j += theirs ? 1 : 0;
    }
    return ofPairs(merged, size);
  }

  /** Whether this clock has seen or superseded every write that the other has. */
  public boolean covers(VectorClock other) {
    for (int i = 0; i < other.size(); i++) {
      long actor = other.actor(i);
      if (counterOf(actor) < other.counter(i)
          && !(actor == FLOOR_ACTOR && supersedesFloorOf(other))) {
        return false;
      }
    }
    return true;
  }

  /**
   * For rows of protocol version 8 and before. There a deletion raises the floor, and a later
   * coordinator that supersedes a failed one raises the counter of its writer, and then its own.
   */
  private boolean supersedesFloorOf(VectorClock other) {
    long latest = other.latest();
    return latest > other.floor()
        && IntStream.range(0, size())
                .filter(i -> counter(i) > latest && !LeaseActors.isLease(actor(i)))
                .count()
            > 1;
  }

  /**
   * Whether two versions differ only in writes after an event: both have such a write, and both
   * have seen or superseded the same writes up to the event.
   */
  public boolean differsOnlyAfter(long event, VectorClock other) {
    return latest() > event
        && other.latest() > event
        && coversUpTo(event, other)
        && other.coversUpTo(event, this);
  }

  private boolean coversUpTo(long event, VectorClock other) {
    return IntStream.range(0, other.size())
        .allMatch(i -> counterOf(other.actor(i)) >= Math.min(other.counter(i), event));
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
    return other instanceof VectorClock clock
        && clock.firstActor == firstActor
        && clock.firstCounter == firstCounter
        && Arrays.equals(clock.others, others);
  }

  /** Nodes send this to each other as a short name of a version, so it never changes. */
  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = 0; i < size(); i++) {
      hash = 31 * (31 * hash + Long.hashCode(actor(i))) + Long.hashCode(counter(i));
    }
    return hash;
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
