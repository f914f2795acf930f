package dev.rondo.server.command.cluster;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.cluster.ClusterReport.KnownNode;
import dev.rondo.server.command.cluster.SlotMap.Endpoint;
import dev.rondo.server.command.replies.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The replies of CLUSTER SLOTS, SHARDS, LINKS, RANGES and MEMBERS (Redis command pages CLUSTER
 * SLOTS, CLUSTER SHARDS and CLUSTER LINKS; the last two are Rondo's own).
 */
final class TopologyReplies {
  private TopologyReplies() {}

  /**
   * Each range's bounds, master and reachable replicas. If most are unreachable, this node may be
   * the one that is cut off. It lists them all then, because clients forget the nodes that a map
   * omits.
   */
  static Reply slots(SlotMap map, boolean listsReplicas) {
    List<ServedRange> ranges = ServedRange.of(map.report());
    return out -> {
      out.array(ranges.size());
      for (ServedRange range : ranges) {
        boolean listsAll = range.isMostlyUnreachable();
        List<Endpoint> replicas =
            map.replicasOf(List.of(range)).stream()
                .filter(replica -> listsReplicas && (listsAll || replica.node().isLive()))
                .toList();
        out.array(3 + replicas.size());
        out.integer(range.first());
        out.integer(range.last());
        slotNode(map.master(range.master()), out);
        replicas.forEach(replica -> slotNode(replica, out));
      }
    };
  }

  private static void slotNode(Endpoint node, ReplyWriter out) {
    out.array(4);
    out.bulk(node.address().host());
    out.integer(node.address().port());
    out.bulk(node.id());
    out.map(0);
  }

  /**
   * A shard for each master, because clients such as rueidis keep only one; and one without slots
   * for each node of this data centre that has no place in the ring. A node answers for any slot,
   * so a shard lists the replicas of all its ranges.
   */
  static Reply shards(SlotMap map, boolean listsReplicas) {
    ClusterReport report = map.report();
    Map<NodeId, List<ServedRange>> shards = new LinkedHashMap<>();
    for (ServedRange range : ServedRange.of(report)) {
      shards.computeIfAbsent(range.master().id(), _ -> new ArrayList<>()).add(range);
    }
    List<KnownNode> idle = withoutSlots(report);
    return out -> {
      out.array(shards.size() + idle.size());
      for (List<ServedRange> shard : shards.values()) {
        List<Endpoint> replicas = listsReplicas ? map.replicasOf(shard) : List.of();
        KnownNode master = shard.getFirst().master();
        shardHead(shard, 1 + replicas.size(), out);
        // clients drop the slots of a master that is not online
        shardNode(
            map.master(master), "master", master.isLive() ? "online" : health(master), report, out);
        replicas.forEach(
            replica -> shardNode(replica, "replica", health(replica.node()), report, out));
      }
      for (KnownNode node : idle) {
        shardHead(List.of(), 1, out);
        shardNode(map.master(node), "master", health(node), report, out);
      }
    };
  }

  /** Each range with exactly its nodes, in the form of a shard. */
  static Reply ranges(ClusterReport report) {
    List<ServedRange> ranges = ServedRange.of(report);
    return out -> {
      out.array(ranges.size());
      for (ServedRange range : ranges) {
        shardHead(List.of(range), 1 + range.replicas().size(), out);
        shardNode(Endpoint.of(range.master()), "master", health(range.master()), report, out);
        range
            .replicas()
            .forEach(each -> shardNode(Endpoint.of(each), "replica", health(each), report, out));
      }
    };
  }

  private static List<KnownNode> withoutSlots(ClusterReport report) {
    return report.present().stream()
        .filter(node -> node.dataCentre().equals(report.dataCentre()))
        .filter(node -> report.ranges().stream().noneMatch(it -> it.replicas().contains(node.id())))
        .toList();
  }

  private static void shardHead(List<ServedRange> shard, int nodes, ReplyWriter out) {
    out.map(2);
    out.bulk("slots");
    out.array(2 * shard.size());
    for (ServedRange range : shard) {
      out.integer(range.first());
      out.integer(range.last());
    }
    out.bulk("nodes");
    out.array(nodes);
  }

  /**
   * There is no replication offset. Clients treat a replica with offset 0 as empty, so every node
   * reports the ring's epoch instead.
   */
  private static void shardNode(
      Endpoint node, String role, String health, ClusterReport report, ReplyWriter out) {
    out.map(7);
    out.bulk("id");
    out.bulk(node.id());
    out.bulk("port");
    out.integer(node.address().port());
    out.bulk("ip");
    out.bulk(node.address().host());
    out.bulk("endpoint");
    out.bulk(node.address().host());
    out.bulk("role");
    out.bulk(role);
    out.bulk("replication-offset");
    out.integer(report.epoch());
    out.bulk("health");
    out.bulk(health);
  }

  private static String health(KnownNode node) {
    if (!node.isLive()) {
      return "fail";
    }
    MemberState state = node.member().state();
    boolean fetches = state == MemberState.JOINING || state == MemberState.CATCHING_UP;
    return fetches ? "loading" : "online";
  }

  /** One link in each direction for each reachable node. */
  static Reply links(ClusterReport report) {
    List<KnownNode> peers =
        report.present().stream()
            .filter(node -> node.isLive() && !node.id().equals(report.self()))
            .toList();
    return out -> {
      out.array(2 * peers.size());
      for (KnownNode peer : peers) {
        link("to", peer, out);
        link("from", peer, out);
      }
    };
  }

  private static void link(String direction, KnownNode peer, ReplyWriter out) {
    out.map(2);
    out.bulk("direction");
    out.bulk(direction);
    out.bulk("node");
    out.bulk(ClusterIds.of(peer.id()));
  }

  /** The full state of each member, including members that have left. */
  static Reply members(ClusterReport report) {
    return out -> {
      out.array(report.nodes().size());
      report.nodes().forEach(node -> member(node, report, out));
    };
  }

  private static void member(KnownNode node, ClusterReport report, ReplyWriter out) {
    Member member = node.member();
    long primary = 0;
    long held = 0;
    for (SlotRange range : report.ranges()) {
      int slots = range.last() - range.first() + 1;
      primary += range.replicas().getFirst().equals(node.id()) ? slots : 0;
      held += range.replicas().contains(node.id()) ? slots : 0;
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", ClusterIds.of(node.id()));
    fields.put("ip", member.clientAddress().host());
    fields.put("port", (long) member.clientAddress().port());
    fields.put("bus-ip", member.busAddress().host());
    fields.put("bus-port", (long) member.busAddress().port());
    fields.put("state", word(member.state()));
    fields.put("status", word(node.status()));
    fields.put("rack", member.rack());
    fields.put("data-centre", member.dataCentre());
    fields.put("weight", (long) member.weight());
    fields.put("incarnation", member.incarnation());
    fields.put("primary-slots", primary);
    fields.put("replica-slots", held - primary);
    Long clockOffsetMillis = node.clockOffsetMillis();
    if (clockOffsetMillis != null) {
      fields.put("clock-offset-ms", clockOffsetMillis);
    }
    report.mayReplace(node.id()).ifPresent(lost -> fields.put("may-replace", ClusterIds.of(lost)));
    out.map(fields.size());
    fields.forEach((name, value) -> {
      out.bulk(name);
      if (value instanceof Long number) {
        out.integer(number);
      } else {
        out.bulk(value.toString());
      }
    });
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
