package dev.rondo.cluster.model;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One round that settles a key on three replicas, as in the section "Tombstones" of {@code
 * INTERNALS.md}. Writes, read repairs and purges happen between any two of its steps. After a
 * purge, no replica may have an element that the tombstone had deleted.
 *
 * <p>A leased write replaces or deletes the key. A weak write adds an element or deletes the key.
 * Any write may reach only its own replica. Replica 0 leads the round.
 */
final class SettlingModel implements Search.Model<SettlingModel.State> {
  private static final int REPLICAS = 3;
  private static final long LEASE = LeaseActors.ofCluster(1);
  private static final Copy NONE = new Copy(RowVersion.EMPTY, List.of());

  /** What the round needs. */
  enum Condition {
    /** It is not enough that both rows have a write after the promised event. */
    EARLIER_WRITES_ARE_COMPARED,
    /** Nor is it enough that one of them has. */
    BOTH_ROWS_ARE_RECENT,
    /** All replicas but the last are compared again. */
    SECOND_COMPARISON
  }

  /**
   * A row; a tombstone if it has a version and no elements. A plain clock would not do: after a
   * failed leased write, only their variants tell two rows with the same writes apart.
   */
  record Copy(RowVersion version, List<Dot> elements) {
    Copy merge(Copy other) {
      if (version.covers(other.version) || other.version.covers(version)) {
        return version.covers(other.version) ? this : other;
      }
      return new Copy(
          version.merge(other.version),
          Stream.concat(survivors(other), other.survivors(this)).distinct().toList());
    }

    private Stream<Dot> survivors(Copy other) {
      return elements.stream()
          .filter(dot -> other.elements.contains(dot) || !other.version.includes(dot, version));
    }

    long fingerprint() {
      long hash = elements.stream().mapToLong(dot -> SplitMix.mix(dot.counter())).sum();
      VectorClock counters = version.counters();
      for (int i = 0; i < counters.size(); i++) {
        hash = SplitMix.mix(SplitMix.mix(hash ^ counters.actor(i)) ^ counters.counter(i));
      }
      return hash;
    }
  }

  /**
   * @param writes so far; a write's number is twice its place, so that a promise lies between two
   * @param promisedUpTo 0 before the promise
   * @param compared how many comparisons have succeeded
   * @param leaders the leader's row, which it has read for the next comparison
   * @param purged the clock of the last purged tombstone
   */
  record State(
      List<Copy> copies,
      int writes,
      long promisedUpTo,
      int compared,
      @Nullable Copy leaders,
      VectorClock purged) {
    State with(int replica, Copy copy, int allWrites, VectorClock lastPurged) {
      List<Copy> changed = new ArrayList<>(copies);
      changed.set(replica, copy);
      return new State(changed, allWrites, promisedUpTo, compared, leaders, lastPurged);
    }

    State inRound(long upTo, int successes, @Nullable Copy read) {
      return new State(copies, writes, upTo, successes, read, purged);
    }
  }

  private final int maxWrites;
  private final @Nullable Condition without;
  private final List<Integer> peers;

  /**
   * @param maxWrites after a first one that all replicas have
   */
  SettlingModel(int maxWrites, @Nullable Condition without) {
    this.maxWrites = maxWrites;
    this.without = without;
    this.peers = without == Condition.SECOND_COMPARISON ? List.of(1, 2) : List.of(1, 2, 1);
  }

  @Override
  public State start() {
    Copy first = new Copy(RowVersion.EMPTY.advance(LEASE, 2), List.of(new Dot(LEASE, 2, 2)));
    return new State(List.of(first, first, first), 1, 0, 0, null, VectorClock.EMPTY);
  }

  @Override
  public void steps(State state, Search.Steps<State> steps) {
    for (int replica = 0; replica < REPLICAS; replica++) {
      if (state.writes <= maxWrites) {
        write(state, replica, steps);
      }
      repair(state, replica, steps);
      purge(state, replica, steps);
    }
    if (state.promisedUpTo == 0) {
      steps.add(state.inRound(2L * state.writes + 1, 0, null), "all promise");
    } else if (!isSettled(state)) {
      compare(state, steps);
    }
  }

  private boolean isSettled(State state) {
    return state.compared == peers.size();
  }

  private static void write(State state, int replica, Search.Steps<State> steps) {
    Copy before = state.copies.get(replica);
    int writes = state.writes + 1;
    for (long actor : new long[] {LEASE, replica + 1}) {
      Dot dot = new Dot(actor, 2L * writes, 2L * writes);
      RowVersion version = before.version.advance(actor, dot.counter());
      Stream<Dot> kept = actor == LEASE ? Stream.empty() : before.elements.stream();
      for (List<Dot> elements :
          List.of(List.<Dot>of(), Stream.concat(kept, Stream.of(dot)).toList())) {
        steps.add(
            state.with(replica, new Copy(version, elements), writes, state.purged),
            "%d makes a %s %s",
            replica,
            actor == LEASE ? "leased" : "weak",
            elements.isEmpty() ? "deletion" : "write");
      }
    }
  }

  /** No old row is refused, as on a replica that has missed the end of the round. */
  private static void repair(State state, int replica, Search.Steps<State> steps) {
    for (int from = 0; from < REPLICAS; from++) {
      Copy merged = state.copies.get(replica).merge(state.copies.get(from));
      steps.add(
          state.with(replica, merged, state.writes, state.purged), "%d merges %d", replica, from);
    }
  }

  private void purge(State state, int replica, Search.Steps<State> steps) {
    Copy copy = state.copies.get(replica);
    if (isSettled(state)
        && copy.elements.isEmpty()
        && !copy.equals(NONE)
        && copy.version.latest() <= state.promisedUpTo) {
      VectorClock purged = copy.version.clock();
      steps.add(state.with(replica, NONE, state.writes, purged), "%d purges", replica);
    }
  }

  private void compare(State state, Search.Steps<State> steps) {
    long upTo = state.promisedUpTo;
    int peer = peers.get(state.compared);
    if (state.leaders == null) {
      steps.add(state.inRound(upTo, state.compared, state.copies.getFirst()), "0 reads its row");
    } else if (allowsSettling(state.leaders.version, state.copies.get(peer).version, upTo)) {
      steps.add(state.inRound(upTo, state.compared + 1, null), "0 finds %d equal", peer);
    }
  }

  private boolean allowsSettling(RowVersion mine, RowVersion theirs, long upTo) {
    if (mine.equals(theirs) || mine.clock().differsOnlyAfter(upTo, theirs.clock())) {
      return true;
    }
    boolean isMineRecent = mine.latest() > upTo;
    boolean isTheirsRecent = theirs.latest() > upTo;
    return (without == Condition.EARLIER_WRITES_ARE_COMPARED && isMineRecent && isTheirsRecent)
        || (without == Condition.BOTH_ROWS_ARE_RECENT && isMineRecent != isTheirsRecent);
  }

  @Override
  public @Nullable String violation(State state) {
    boolean hasReturned =
        state.copies.stream()
            .flatMap(copy -> copy.elements.stream())
            .anyMatch(state.purged::includes);
    return hasReturned ? "a deleted element is left: " + state.copies : null;
  }

  @Override
  public long fingerprint(State state) {
    long hash = SplitMix.mix(state.writes | state.promisedUpTo << 8 | (long) state.compared << 16);
    hash = SplitMix.mix(hash ^ (state.leaders == null ? 1 : state.leaders.fingerprint()));
    hash = SplitMix.mix(hash ^ new Copy(RowVersion.of(state.purged), List.of()).fingerprint());
    for (Copy copy : state.copies) {
      hash = SplitMix.mix(hash ^ copy.fingerprint());
    }
    return hash;
  }

  @Override
  public String toString() {
    return "settling with "
        + maxWrites
        + " writes"
        + (without == null ? "" : " without " + without);
  }
}
