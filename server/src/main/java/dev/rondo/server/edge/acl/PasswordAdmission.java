package dev.rondo.server.edge.acl;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.netty.ClusterSecret;
import dev.rondo.cluster.netty.PeerAdmission;
import java.util.List;
import java.util.function.Predicate;

/**
 * Admission to a cluster without {@code cluster-secret}: a new node needs what a client needs to
 * log in as {@code default}. Members need nothing, so that a changed password does not split the
 * cluster.
 */
public final class PasswordAdmission implements PeerAdmission {
  private final Account defaultAccount;
  private final Predicate<NodeId> isMember;

  public PasswordAdmission(Account defaultAccount, Predicate<NodeId> isMember) {
    this.defaultAccount = defaultAccount;
    this.isMember = isMember;
  }

  @Override
  public Demand demandOf(NodeId node) {
    if (defaultAccount.needsNoPassword() || isMember.test(node)) {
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
}
