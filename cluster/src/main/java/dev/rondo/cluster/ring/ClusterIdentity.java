package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cluster that a ring belongs to. All later rings inherit it.
 *
 * @param founder the node that bootstrapped the cluster; its random id is the cluster's id
 * @param version the {@link ClusterVersion}; it only rises
 * @param bootstrapMillis when the cluster was bootstrapped; 0 if an earlier release did that
 * @param isProvisional whether release 0.4.0 or an earlier one bootstrapped it without a majority
 *     of its seeds, and that majority has not joined since
 * @param substitutions the latest ones, in their order
 */
public record ClusterIdentity(
    NodeId founder,
    int version,
    long bootstrapMillis,
    boolean isProvisional,
    List<Substitution> substitutions) {
  /** The first cluster version whose rings store the whole identity. */
  static final int COMPLETE_SINCE = 10;

  private static final int MAX_VERSION = 255;

  public ClusterIdentity {
    if (version < ClusterVersion.OLDEST || version > MAX_VERSION) {
      throw new IllegalArgumentException("no such cluster version: " + version);
    }
    if (bootstrapMillis < 0) {
      throw new IllegalArgumentException("a bootstrap time is not negative");
    }
    if (version < COMPLETE_SINCE) { // older rings cannot store these
      bootstrapMillis = 0;
      isProvisional = false;
    }
    substitutions = substitutions.stream().distinct().sorted(Substitution.ORDER).toList();
    substitutions =
        substitutions.subList(
            Math.max(0, substitutions.size() - Substitution.MAX), substitutions.size());
  }

  /** An identity without substitutions. */
  public ClusterIdentity(NodeId founder, int version, long bootstrapMillis, boolean isProvisional) {
    this(founder, version, bootstrapMillis, isProvisional, List.of());
  }

  /** An identity without a bootstrap time. */
  public static ClusterIdentity of(NodeId founder, int version) {
    return new ClusterIdentity(founder, version, 0, false);
  }

  /** Whether both belong to one cluster. */
  public boolean isSameCluster(ClusterIdentity other) {
    return founder.equals(other.founder);
  }

  /** The name of the cluster's leased writes in vector clocks; positive. */
  public int leaseName() {
    return 1 + (int) Long.remainderUnsigned(founder.actor(), Integer.MAX_VALUE);
  }

  /** This identity with at least this version. */
  public ClusterIdentity upgradedTo(int newVersion) {
    return new ClusterIdentity(
        founder, Math.max(version, newVersion), bootstrapMillis, isProvisional, substitutions);
  }

  /** This identity once a majority of the cluster's seeds has joined. */
  public ClusterIdentity confirmed() {
    return new ClusterIdentity(founder, version, bootstrapMillis, false, substitutions);
  }

  /** This identity with every step that either of two rings of the cluster has taken. */
  public ClusterIdentity merged(ClusterIdentity other) {
    return (other.isProvisional ? this : confirmed())
        .upgradedTo(other.version)
        .with(other.substitutions);
  }

  /** This identity with further substitutions. */
  public ClusterIdentity with(List<Substitution> more) {
    return new ClusterIdentity(
        founder,
        version,
        bootstrapMillis,
        isProvisional,
        Stream.concat(substitutions.stream(), more.stream()).toList());
  }

  /** Whether another node has taken a node's place. */
  public boolean hasReplaced(NodeId node) {
    return !substitutions.isEmpty()
        && substitutions.stream().anyMatch(each -> each.lost().equals(node));
  }

  /** Whether a node has taken another's place. */
  public boolean isSubstitute(NodeId node) {
    return substitutions.stream().anyMatch(each -> each.fresh().equals(node));
  }
}
