package dev.rondo.cluster.netty;

import dev.rondo.cluster.NodeId;
import java.util.List;

/**
 * Decides which nodes may connect where neither the cluster's secret nor a certificate does. Called
 * on event loops.
 */
public interface PeerAdmission {
  /** Admits every node that has the cluster's secret. */
  PeerAdmission BY_SECRET =
      new PeerAdmission() {
        @Override
        public Demand demandOf(NodeId node) {
          return Demand.NOTHING;
        }

        @Override
        public List<ClusterSecret> passwords() {
          return List.of();
        }
      };

  /** What a node without a certificate has to prove. */
  enum Demand {
    NOTHING,
    /** One of {@link #passwords}. */
    PASSWORD,
    /** No password admits it. */
    CERTIFICATE
  }

  /** What a node has to prove, besides the cluster's secret. */
  Demand demandOf(NodeId node);

  /** The passwords that this node proves, and accepts. */
  List<ClusterSecret> passwords();
}
