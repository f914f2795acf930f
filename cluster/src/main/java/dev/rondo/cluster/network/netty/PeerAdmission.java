package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.NodeId;
import java.util.List;

/** Decides which nodes may connect where the cluster has no secret. Called on event loops. */
public interface PeerAdmission {
  /** Admits every node that has the cluster's secret. */
  PeerAdmission BY_SECRET =
      new PeerAdmission() {
        @Override
        public Demand demandOf(Applicant applicant) {
          return Demand.NOTHING;
        }

        @Override
        public List<ClusterSecret> passwords() {
          return List.of();
        }
      };

  /**
   * The other side of a handshake.
   *
   * @param node the id that it claims
   * @param isCertified whether it has a certificate of a trusted authority, as clients may have too
   * @param isExpected whether it is on the loopback interface, or at an address that this node
   *     connects to by itself, such as that of a seed
   */
  record Applicant(NodeId node, boolean isCertified, boolean isExpected) {}

  /** What a node still has to prove. */
  enum Demand {
    NOTHING,
    /** One of {@link #passwords}. */
    PASSWORD,
    /** A certificate, because no password admits the node. */
    CERTIFICATE,
    /** The cluster's secret, because protected mode refuses the node otherwise. */
    SECRET
  }

  /** What a node has to prove, besides the cluster's secret. */
  Demand demandOf(Applicant applicant);

  /** The passwords that this node proves, and accepts. */
  List<ClusterSecret> passwords();
}
