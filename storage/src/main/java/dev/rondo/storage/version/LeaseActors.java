package dev.rondo.storage.version;

/**
 * The names under which leased writes appear in vector clocks and dots. All leaseholders of a scope
 * share one actor, whose counters are ballots: rule 1 of {@code cluster/WRITES.md}.
 */
public final class LeaseActors {
  private LeaseActors() {}

  /** The actor of all leased writes of the cluster with this lease name. */
  public static long ofCluster(int name) {
    return ReservedIds.of(false, name, ReservedIds.LEASE);
  }

  /** The actor of the writes under the leases of one region, which has a positive number. */
  public static long ofRegion(int region) {
    return ReservedIds.of(true, region, ReservedIds.LEASE);
  }

  /** Whether an actor is that of a scope's leases. Every other actor belongs to one node. */
  public static boolean isLease(long actor) {
    return ReservedIds.isReserved(actor) && ReservedIds.kindOf(actor) == ReservedIds.LEASE;
  }

  /** The region of a lease's actor; 0 for that of a whole cluster. */
  public static int regionOf(long lease) {
    return isRegional(lease) ? ReservedIds.nameOf(lease) : 0;
  }

  static boolean isRegional(long actor) {
    return ReservedIds.isRegional(actor);
  }
}
