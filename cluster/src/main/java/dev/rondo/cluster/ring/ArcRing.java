package dev.rondo.cluster.ring;

import dev.rondo.storage.key.Slots;
import java.util.Arrays;

/**
 * A ring under construction: arcs that can be cut, joined and given to other nodes, with the number
 * of slots that each node would hold as a replica. An arc is named by its first slot; the arcs form
 * a doubly linked circle in arrays. Neighbours may have the same owner. Nodes are indexes of a
 * list.
 */
final class ArcRing {
  /** The owner of slots without one; walks skip them. */
  static final int NO_OWNER = -1;

  private final int[] next = new int[Slots.COUNT];
  private final int[] previous = new int[Slots.COUNT];
  private final int[] owner = new int[Slots.COUNT];
  private final int[] held;
  private final int[][] holdersFirst;
  private final ReplicaWalk walk;
  private int gained;
  private long steps;

  /**
   * @param owners the owner of each slot, or {@link #NO_OWNER}
   * @param holdersFirst the nodes that have each slot's data; equal for all slots of an arc
   * @param maxArcSlots longer arcs are cut into pieces of similar length
   */
  ArcRing(int[] owners, int[][] holdersFirst, int nodes, int maxArcSlots, ReplicaWalk walk) {
    this.held = new int[nodes];
    this.holdersFirst = holdersFirst;
    this.walk = walk;
    int last = 0;
    for (int first = 0; first < owners.length; first = last) {
      last = first + 1;
      while (last < owners.length && owners[last] == owners[first]) {
        last++;
      }
      int length = last - first;
      int pieces = Math.ceilDiv(length, maxArcSlots);
      for (int i = 0; i < pieces; i++) {
        int start = first + i * length / pieces;
        int end = first + (i + 1) * length / pieces;
        owner[start] = owners[first];
        next[start] = end % owners.length;
        previous[end % owners.length] = start;
      }
    }
    int arc = 0;
    do {
      count(arc, 1);
      arc = next[arc];
    } while (arc != 0);
  }

  /** The next arc clockwise; slot 0 always begins one. */
  int next(int arc) {
    return next[arc];
  }

  int owner(int arc) {
    return owner[arc];
  }

  /** The number of slots of an arc. */
  int length(int arc) {
    return next[arc] > arc ? next[arc] - arc : next[arc] - arc + Slots.COUNT;
  }

  /** How many slots each node holds as a replica; must not be changed. */
  int[] held() {
    return held;
  }

  /** The number of slots whose data must move, counted once for each node that needs them. */
  int gained() {
    return gained;
  }

  /** The number of arcs visited by all walks: a measure of the work. */
  long steps() {
    return steps;
  }

  /**
   * Cuts an arc in two.
   *
   * @return the second one
   */
  int cut(int arc, int firstLength) {
    int second = arc + firstLength;
    owner[second] = owner[arc];
    next[second] = next[arc];
    previous[next[arc]] = second;
    next[arc] = second;
    previous[second] = arc;
    return second;
  }

  /** Undoes a {@link #cut}. */
  void undoCut(int second) {
    next[previous[second]] = next[second];
    previous[next[second]] = previous[second];
  }

  /** Gives an arc to another owner. */
  void give(int arc, int node) {
    countUpTo(arc, -1);
    owner[arc] = node;
    countUpTo(arc, 1);
  }

  /** Undoes a {@link #give}, with the earlier values of held and gained slots. */
  void takeBack(int arc, int node, int[] heldBefore, int gainedBefore) {
    owner[arc] = node;
    gained = gainedBefore;
    System.arraycopy(heldBefore, 0, held, 0, held.length);
  }

  /** Counts the holders of all slots whose walk visits an arc. */
  private void countUpTo(int arc, int sign) {
    int from = arc;
    count(from, sign);
    for (from = previous[arc]; from != arc; from = previous[from]) {
      if (!reaches(from, arc)) {
        return;
      }
      add(from, sign);
    }
  }

  private boolean reaches(int from, int arc) {
    int end = walkFrom(from);
    return distance(from, end) >= distance(from, arc);
  }

  private static int distance(int from, int to) {
    return (to - from + Slots.COUNT) % Slots.COUNT;
  }

  private void count(int from, int sign) {
    walkFrom(from);
    add(from, sign);
  }

  private void add(int from, int sign) {
    int slots = sign * length(from);
    for (int place = 0; place < walk.count(); place++) {
      int node = walk.taken(place);
      held[node] += slots;
      if (!hadFirst(from, node)) {
        gained += slots;
      }
    }
  }

  private boolean hadFirst(int slot, int node) {
    for (int holder : holdersFirst[slot]) {
      if (holder == node) {
        return true;
      }
    }
    return false;
  }

  /** Makes the preference list of an arc; returns the last arc that was visited. */
  private int walkFrom(int from) {
    walk.begin();
    int arc = from;
    while (true) {
      steps++;
      if (owner[arc] != NO_OWNER && walk.offer(owner[arc])) {
        return arc;
      }
      if (next[arc] == from) {
        return arc;
      }
      arc = next[arc];
    }
  }

  /**
   * The sum of the squared lengths of three runs: the one that contains an arc, and its neighbours.
   * A run is a sequence of arcs with one owner. Short runs give a small sum.
   */
  double roughness(int arc) {
    int start = startOfRun(previous[startOfRun(arc)]);
    double sum = 0;
    int from = start;
    for (int run = 0; run < 3; run++) {
      int end = next[from];
      while (end != start && owner[end] == owner[from]) {
        end = next[end];
      }
      double length = distance(from, end) == 0 ? Slots.COUNT : distance(from, end);
      sum += length * length;
      from = end;
      if (from == start) {
        break;
      }
    }
    return sum;
  }

  private int startOfRun(int arc) {
    int start = arc;
    while (previous[start] != arc && owner[previous[start]] == owner[arc]) {
      start = previous[start];
    }
    return start;
  }

  /** The complete state, to be restored later. */
  Snapshot snapshot() {
    return new Snapshot(next.clone(), previous.clone(), owner.clone(), held.clone(), gained);
  }

  /** Restores a state. */
  void restore(Snapshot then) {
    System.arraycopy(then.next, 0, next, 0, next.length);
    System.arraycopy(then.previous, 0, previous, 0, previous.length);
    System.arraycopy(then.owner, 0, owner, 0, owner.length);
    System.arraycopy(then.held, 0, held, 0, held.length);
    gained = then.gained;
  }

  /** The complete state. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Snapshot(int[] next, int[] previous, int[] owner, int[] held, int gained) {}

  /** The owner of each slot. */
  int[] owners() {
    int[] result = new int[Slots.COUNT];
    int arc = 0;
    do {
      Arrays.fill(result, arc, arc + length(arc), owner[arc]);
      arc = next[arc];
    } while (arc != 0);
    return result;
  }
}
