package dev.rondo.server.command.cluster;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.command.cluster.ClusterReport.KnownNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses and ids under which cluster clients see the nodes.
 *
 * <p>A node is the master of some slots and a replica of others, but clients keep one role per
 * address. One that takes a direct port for a replica omits it from its scans. So a node is a
 * master at its direct port, and a replica at its client port, which answers for all keys. Without
 * direct ports every address answers for all keys, so the roles do not matter.
 */
final class SlotMap {
  /** A node in one of its roles. */
  record Endpoint(KnownNode node, String id, NodeAddress address) {
    static Endpoint of(KnownNode node) {
      return new Endpoint(node, ClusterIds.of(node.id()), node.member().clientAddress());
    }
  }

  private final ClusterReport report;
  private final boolean isEncrypted;
  private final boolean hasDirectPorts;
  private final boolean hasOneMaster;

  /**
   * @param isEncrypted whether the client uses TLS
   */
  SlotMap(ClusterReport report, boolean isEncrypted) {
    this(report, isEncrypted, false);
  }

  private SlotMap(ClusterReport report, boolean isEncrypted, boolean hasOneMaster) {
    this.hasOneMaster = hasOneMaster;
    this.report = isEncrypted ? report.forEncryptedClients() : report;
    this.isEncrypted = isEncrypted;
    this.hasDirectPorts = this.report.present().stream().anyMatch(this::hasDirectPort);
  }

  /**
   * A map of client ports in which one node is the master of all slots. The other nodes of the data
   * centre are its replicas, so that a client knows whom to ask when the master fails.
   */
  SlotMap withOneMaster(NodeId master) {
    return new SlotMap(report.asOneRange(master), isEncrypted, true);
  }

  /** Whether the map was made by {@link #withOneMaster}. */
  boolean hasOneMaster() {
    return hasOneMaster;
  }

  boolean hasOneRangePerMaster() {
    List<ServedRange> ranges = ServedRange.of(report);
    return ranges.stream().map(ServedRange::master).distinct().count() == ranges.size();
  }

  /** The cluster, with the client ports. */
  ClusterReport report() {
    return report;
  }

  boolean isEncrypted() {
    return isEncrypted;
  }

  boolean hasDirectPort(KnownNode node) {
    return !master(node).address().equals(node.member().clientAddress());
  }

  Endpoint master(KnownNode node) {
    NodeAddress address = node.member().forClusterClients(isEncrypted).clientAddress();
    return new Endpoint(node, ClusterIds.of(node.id()), address);
  }

  /** Omits a node whose only port is already listed as a master beside direct ports. */
  List<Endpoint> replicas(Stream<KnownNode> nodes) {
    if (!hasDirectPorts) {
      return nodes.map(Endpoint::of).toList();
    }
    return nodes
        .filter(this::hasDirectPort)
        .map(node ->
            new Endpoint(node, ClusterIds.ofReplica(node.id()), node.member().clientAddress()))
        .toList();
  }

  /**
   * The replicas of some ranges, each once. Those outside their master's data centre are omitted,
   * because clients read from any listed node, and refresh their slot map from it.
   */
  List<Endpoint> replicasOf(List<ServedRange> ranges) {
    return replicas(ranges.stream().flatMap(ServedRange::nearReplicas).distinct());
  }
}
