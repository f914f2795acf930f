package dev.rondo.server.acl;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.netty.ClusterSecret;
import dev.rondo.cluster.network.netty.PeerAdmission;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Admission to a cluster without {@code cluster-secret}: a new node needs what a client needs to
 * log in as {@code default}. Members need nothing, so that a changed password does not split the
 * cluster.
 */
public final class PasswordAdmission implements PeerAdmission {
  private final Account defaultAccount;
  private final Predicate<NodeId> isMember;
  private final BooleanSupplier protectedMode;

  public PasswordAdmission(
      Account defaultAccount, Predicate<NodeId> isMember, BooleanSupplier protectedMode) {
    this.protectedMode = protectedMode;
    this.defaultAccount = defaultAccount;
    this.isMember = isMember;
  }

  @Override
  public Demand demandOf(Applicant applicant) {
    if (isMember.test(applicant.node())) {
      return Demand.NOTHING;
    }
    User user = defaultAccount.user();
    if (user.needsNoPassword()) {
      return protectedMode.getAsBoolean() && !applicant.isExpected()
          ? Demand.SECRET
          : Demand.NOTHING;
    }
    if (user.enabled() && !user.passwords().isEmpty()) {
      return Demand.PASSWORD;
    }
    return applicant.isCertified() ? Demand.NOTHING : Demand.CERTIFICATE;
  }

  /** Their hashes, because a node with an ACL file knows nothing else. */
  @Override
  public List<ClusterSecret> passwords() {
    return defaultAccount.user().passwords().stream().map(ClusterSecret::new).toList();
  }
}
