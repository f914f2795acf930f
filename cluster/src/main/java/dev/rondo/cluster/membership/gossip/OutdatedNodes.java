package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes that are refused because they are too old: older than the previous release, or of that
 * release after the upgrade is complete. Their reports are ignored, and they get no heartbeats, so
 * each side treats the other as unreachable. Changed by one thread at a time, and read by any.
 */
public final class OutdatedNodes {
  private static final Logger LOG = LoggerFactory.getLogger(OutdatedNodes.class);

  /** What a node reports about itself. */
  public interface Node {
    NodeId id();

    NodeAddress busAddress();

    int protocolVersion();
  }

  private final Map<NodeId, NodeAddress> addresses = new ConcurrentHashMap<>();
  private final int maxNodes;
  private final IntSupplier clusterVersion;

  public OutdatedNodes(int maxNodes, IntSupplier clusterVersion) {
    this.clusterVersion = clusterVersion;
    this.maxNodes = maxNodes;
  }

  /**
   * Whether a report may be used. Only a node's own word changes whether it is refused: others may
   * still spread what it reported before an upgrade.
   */
  public boolean admits(NodeId from, Node member) {
    boolean isOutdated = member.protocolVersion() < lowestVersion();
    if (member.id().equals(from) && isOutdated) {
      refuse(member);
    } else if (member.id().equals(from)) {
      addresses.remove(from);
      addresses.values().remove(member.busAddress()); // a new node in the place of an old one
    }
    return !isOutdated;
  }

  /** Refuses a node if the report of its present run is too old. */
  public void refuseIfOutdated(Node member) {
    if (member.protocolVersion() < lowestVersion()) {
      refuse(member);
    }
  }

  private int lowestVersion() {
    return Math.max(ClusterVersion.PREVIOUS, clusterVersion.getAsInt());
  }

  private void refuse(Node member) {
    if (addresses.size() < maxNodes && addresses.put(member.id(), member.busAddress()) == null) {
      LOG.error(
          "refused node {} at {}: it speaks protocol version {}, and this node needs {} at least. {}",
          member.id(),
          member.busAddress(),
          member.protocolVersion(),
          lowestVersion(),
          lowestVersion() > ClusterVersion.PREVIOUS
              ? "The upgrade of this cluster is complete: start that node with this version"
              : "Upgrade all nodes to release 0.4.0 first, or stop the whole cluster and start"
                  + " all nodes with this version");
    }
  }

  public boolean contains(NodeId node) {
    return addresses.containsKey(node);
  }

  public boolean isAt(NodeAddress address) {
    return addresses.containsValue(address);
  }
}
