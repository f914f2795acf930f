package dev.rondo.cluster.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.NodeAddress;

/**
 * This node's identity.
 *
 * @param address where others reach it
 * @param clusterName at most 255 bytes of UTF-8
 * @param secret proves that it belongs to the cluster
 * @param admission what else it proves and demands
 */
public record Identity(
    NodeId node,
    NodeAddress address,
    String clusterName,
    ClusterSecret secret,
    PeerAdmission admission) {
  public Identity {
    if (clusterName.getBytes(UTF_8).length > Hello.MAX_TEXT_BYTES
        || address.host().getBytes(UTF_8).length > Hello.MAX_TEXT_BYTES) {
      throw new IllegalArgumentException("a cluster's name and a host have 255 bytes at most");
    }
  }

  /** A node that admits others by the secret alone. */
  public Identity(NodeId node, NodeAddress address, String clusterName, ClusterSecret secret) {
    this(node, address, clusterName, secret, PeerAdmission.BY_SECRET);
  }
}
