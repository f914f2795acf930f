package dev.rondo.cluster.ring;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rule for preference lists, applied to one walk after another: nodes are offered in clockwise
 * order, and taken or skipped until the list is complete.
 *
 * <p>Each data centre takes N different nodes, or all it has, from as many racks as possible: a
 * second node of a rack is taken only if the remaining racks do not fill the list. Names of racks
 * are local to their data centre. Nodes without names are in one rack and one data centre.
 *
 * <p>Nodes are indexes of the given list. Not thread-safe.
 */
final class ReplicaWalk {
  private final int[] rackOf;
  private final int[] centreOf;
  private final int[] nodesWanted;
  private final int[] racksWanted;
  private final int totalWanted;

  private final int[] nodeMetIn;
  private final int[] rackMetIn;
  private final int[] roomLeft;
  private final int[] racksMissing;
  private final int[] taken;
  private int count;
  private int walkNumber;

  ReplicaWalk(List<RingNode> nodes, int replicas) {
    rackOf = new int[nodes.size()];
    centreOf = new int[nodes.size()];
    Map<String, Integer> centres = new HashMap<>();
    Map<List<String>, Integer> racks = new HashMap<>();
    for (int i = 0; i < rackOf.length; i++) {
      RingNode node = nodes.get(i);
      centreOf[i] = numberOf(node.dataCentre(), centres);
      rackOf[i] = numberOf(List.of(node.dataCentre(), node.rack()), racks);
    }
    int[] nodesIn = new int[centres.size()];
    int[] racksIn = new int[centres.size()];
    Set<Integer> counted = new HashSet<>();
    for (int i = 0; i < rackOf.length; i++) {
      nodesIn[centreOf[i]]++;
      if (counted.add(rackOf[i])) {
        racksIn[centreOf[i]]++;
      }
    }
    nodesWanted = Arrays.stream(nodesIn).map(n -> Math.min(n, replicas)).toArray();
    racksWanted = Arrays.stream(racksIn).map(n -> Math.min(n, replicas)).toArray();
    totalWanted = Arrays.stream(nodesWanted).sum();
    nodeMetIn = new int[rackOf.length];
    rackMetIn = new int[racks.size()];
    roomLeft = new int[centres.size()];
    racksMissing = new int[centres.size()];
    taken = new int[totalWanted];
  }

  private static <T> int numberOf(T name, Map<T, Integer> numbers) {
    Integer next = numbers.size();
    Integer known = numbers.putIfAbsent(name, next);
    return known == null ? next : known;
  }

  /** The length of a complete list. */
  int totalWanted() {
    return totalWanted;
  }

  /** Starts a new walk. */
  void begin() {
    walkNumber++;
    count = 0;
    System.arraycopy(nodesWanted, 0, roomLeft, 0, roomLeft.length);
    System.arraycopy(racksWanted, 0, racksMissing, 0, racksMissing.length);
  }

  /**
   * Offers a node; repeated nodes are ignored.
   *
   * @return whether the list is complete
   */
  boolean offer(int node) {
    int centre = centreOf[node];
    int rack = rackOf[node];
    if (nodeMetIn[node] != walkNumber && roomLeft[centre] > 0) {
      boolean rackIsNew = rackMetIn[rack] != walkNumber;
      if (rackIsNew || roomLeft[centre] > racksMissing[centre]) {
        take(node, rack, centre, rackIsNew);
      }
    }
    return count == totalWanted;
  }

  private void take(int node, int rack, int centre, boolean rackIsNew) {
    nodeMetIn[node] = walkNumber;
    taken[count++] = node;
    roomLeft[centre]--;
    if (rackIsNew) {
      rackMetIn[rack] = walkNumber;
      racksMissing[centre]--;
    }
  }

  /** How many nodes were taken so far. */
  int count() {
    return count;
  }

  /** The node at a position of the list, from 0. */
  int taken(int place) {
    return taken[place];
  }
}
