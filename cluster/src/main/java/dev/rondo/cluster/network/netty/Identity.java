package dev.rondo.cluster.network.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.List;

/**
 * This node's identity.
 *
 * @param address where others reach it
 * @param clusterName at most 255 bytes of UTF-8
 * @param secrets each proves that a node belongs to the cluster: the current one, and during a
 *     rotation the previous one
 */
public record Identity(
    NodeId node, NodeAddress address, String clusterName, List<ClusterSecret> secrets) {
  public Identity {
    secrets = List.copyOf(secrets);
    if (clusterName.getBytes(UTF_8).length > Hello.MAX_TEXT_BYTES
        || address.host().getBytes(UTF_8).length > Hello.MAX_TEXT_BYTES) {
      throw new IllegalArgumentException("a cluster's name and a host have 255 bytes at most");
    }
  }
}
