package dev.rondo.server.simulation;

/**
 * A step of a {@link FaultSchedule}: a fault, and the time until the next step. Nodes are letters:
 * A is the first replica of all keys, B the second, and so on.
 *
 * @param nodes those that it harms; for a link, its two ends
 * @param overlaps whether the faults before it go on; otherwise they end as it begins
 */
record Step(Fault kind, String nodes, int millis, boolean overlaps) {
  /** Long enough for a failover, and for a request to time out. */
  static final int USUAL_MILLIS = 2500;

  boolean losesData() {
    return kind == Fault.LOSE_POWER || kind == Fault.RESTORE;
  }

  /** Whether no message can pass between two nodes during this step, not even through others. */
  boolean separates(char one, char other) {
    return kind == Fault.PARTITION && nodes.indexOf(one) < 0 != nodes.indexOf(other) < 0;
  }

  /** The nodes that suffer most. A link harms its first node. */
  String victims() {
    return kind == Fault.PARTITION ? nodes : nodes.substring(0, 1);
  }

  Step lasting(int newMillis, boolean newOverlaps) {
    return new Step(kind, nodes, newMillis, newOverlaps);
  }

  @Override
  public String toString() {
    return (overlaps ? "also, " : "") + kind.describe(nodes);
  }
}
