package dev.rondo.server.admin.backup;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.ring.Ring;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes a backup needs, as one node's ring says; the reply of BACKUP RING. Unlike gossip, the
 * ring also names the nodes that a restarted node has not met.
 *
 * @param node the id of that node
 * @param keys how many it stores
 * @param replicas the distinct replica sets of the slots; empty if it has no ring yet
 * @param dataCentres of the ring's nodes, by id
 * @param donors the nodes with rows that no replica has yet
 * @param allowsRegional false for a single node
 */
public record BackupRing(
    String node,
    long keys,
    List<List<String>> replicas,
    Map<String, String> dataCentres,
    List<String> donors,
    boolean allowsRegional) {
  public static BackupRing single(String node, long keys) {
    return new BackupRing(node, keys, List.of(List.of(node)), Map.of(node, ""), List.of(), false);
  }

  public static BackupRing of(ClusterState state, @Nullable Ring ring, long keys) {
    Map<String, String> dataCentres = new TreeMap<>();
    Set<List<String>> replicas = new LinkedHashSet<>();
    if (ring != null) {
      ring.nodes().forEach(each -> dataCentres.put(each.id().toString(), each.dataCentre()));
      ring.ranges().forEach(range -> replicas.add(ids(range.replicas())));
    }
    return new BackupRing(
        state.self().toString(),
        keys,
        List.copyOf(replicas),
        dataCentres,
        ids(state.donors()),
        true);
  }

  private static List<String> ids(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).sorted().toList();
  }

  /**
   * Why the parts of some nodes may lack acknowledged writes; empty if they cannot.
   *
   * @param region the data centre whose replicas count; null for all
   */
  public Optional<String> gap(Collection<String> parts, @Nullable String region) {
    if (region != null && !allowsRegional) {
      return Optional.of("a backup of one data centre needs a cluster");
    }
    if (!parts.containsAll(donors)) {
      return Optional.of("it needs the nodes that are still handing over their keys: " + donors);
    }
    Predicate<String> counts = id -> region == null || region.equals(dataCentres.get(id));
    List<String> missing =
        dataCentres.keySet().stream().filter(counts).filter(id -> !parts.contains(id)).toList();
    List<String> present =
        parts.stream().map(dataCentres::get).filter(Objects::nonNull).distinct().toList();
    String advice =
        region == null && present.size() == 1 && Set.copyOf(dataCentres.values()).size() > 1
            ? "; --data-centre %s backs up that data centre alone".formatted(present.getFirst())
            : "";
    for (List<String> ofSlots : replicas) {
      if (2 * ofSlots.stream().filter(missing::contains).count()
          >= ofSlots.stream().filter(counts).count()) {
        return Optional.of(
            "some slots lack a majority of their replicas, because these nodes have no part: "
                + String.join(" ", missing)
                + advice);
      }
    }
    return Optional.empty();
  }
}
