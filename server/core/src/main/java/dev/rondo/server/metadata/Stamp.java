package dev.rondo.server.metadata;

/**
 * The time and node of a change. Stamps are totally ordered.
 *
 * @param time hybrid time
 * @param node the node's number
 */
public record Stamp(long time, long node) implements Comparable<Stamp> {
  /** Before everything. */
  public static final Stamp NEVER = new Stamp(Long.MIN_VALUE, Long.MIN_VALUE);

  @Override
  public int compareTo(Stamp other) {
    int byTime = Long.compare(time, other.time);
    return byTime == 0 ? Long.compare(node, other.node) : byTime;
  }

  public boolean isAfter(Stamp other) {
    return compareTo(other) > 0;
  }
}
