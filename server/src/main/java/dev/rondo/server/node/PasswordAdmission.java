package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.netty.Admission;
import dev.rondo.cluster.netty.ClusterSecret;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Admission to a cluster without {@code cluster-secret}: a new node needs what a client needs to
 * log in as {@code default}. Members need nothing, so that a changed password or an upgrade does
 * not split the cluster.
 */
final class PasswordAdmission implements Admission {
  private static final int MAX_OLDER_SEEDS = 256;

  private final Account defaultAccount;
  private final Predicate<NodeId> isMember;
  private final BooleanSupplier hasRing;
  private final Set<NodeId> olderSeeds = ConcurrentHashMap.newKeySet();

  PasswordAdmission(Account defaultAccount, Predicate<NodeId> isMember, BooleanSupplier hasRing) {
    this.defaultAccount = defaultAccount;
    this.isMember = isMember;
    this.hasRing = hasRing;
  }

  @Override
  public Demand demandOf(NodeId node) {
    if (defaultAccount.needsNoPassword() || isMember.test(node) || olderSeeds.contains(node)) {
      return Demand.NOTHING;
    }
    User user = defaultAccount.user();
    return user.enabled() && !user.passwords().isEmpty() ? Demand.PASSWORD : Demand.CERTIFICATE;
  }

  /** Their hashes, because a node with an ACL file knows nothing else. */
  @Override
  public List<ClusterSecret> passwords() {
    return defaultAccount.user().passwords().stream().map(ClusterSecret::new).toList();
  }

  /**
   * A node without a ring has no data to protect, and may join a cluster that is being upgraded.
   */
  @Override
  public boolean admitsOlderSeed(NodeId node) {
    if (hasRing.getAsBoolean() || olderSeeds.size() >= MAX_OLDER_SEEDS) {
      return false;
    }
    olderSeeds.add(node);
    return true;
  }
}
