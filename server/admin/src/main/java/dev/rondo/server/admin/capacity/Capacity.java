package dev.rondo.server.admin.capacity;

/**
 * A node's utilization of each resource, from 0 to 1.
 *
 * @param disk the share of the space for data, without {@code min-free-disk}
 * @param memory the share of the Java heap after a garbage collection, without caches
 * @param operations the share of {@code capacity-operations}, or, when that is not set, of the CPU
 *     time
 * @param maxmemory the share of {@code maxmemory}, or of a database's limit if that is higher
 */
public record Capacity(double disk, double memory, double operations, double maxmemory) {
  /** The tolerance for rounding errors. */
  private static final double EPSILON = 1e-9;

  /** The highest of them. */
  public double used() {
    return Math.max(Math.max(disk, maxmemory), Math.max(memory, operations));
  }

  /**
   * How many nodes like this one a cluster should have, so that each is used as intended: {@code
   * ceil(live * used / target)}, as Kubernetes' HorizontalPodAutoscaler computes it. At least the
   * number of replicas, unless the cluster already has fewer nodes.
   *
   * @param live the number of nodes
   * @param replicas N
   * @param target the intended use of a node, more than 0
   */
  public int nodes(int live, int replicas, double target) {
    int wanted = (int) Math.ceil(live * used() / target - EPSILON);
    return Math.max(Math.min(live, replicas), wanted);
  }
}
