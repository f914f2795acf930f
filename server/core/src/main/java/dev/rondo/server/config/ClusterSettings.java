package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.yesNo;

import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipConfig;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.placement.share.ShareSettings;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.request.quorum.RequestSettings;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The settings of a cluster and of this node in it. */
public final class ClusterSettings {
  /** The difference between the ports for other nodes and for clients, as in Redis Cluster. */
  public static final int BUS_OFFSET = 10_000;

  private static final int DIRECT_OFFSET = 20_000;

  /** The value of {@code direct-port} that derives it from the client port. */
  private static final int DERIVED = -1;

  public static final Setting<Boolean> ENABLED =
      fixed(
          "cluster-enabled",
          yesNo(),
          false,
          "Whether the node is a member of a cluster. Setting seeds implies yes.");

  public static final Setting<List<NodeAddress>> SEEDS =
      fixed(
          "seeds",
          SeedList.TYPE,
          List.of(),
          "Addresses and client ports of some nodes of the cluster. The list may include"
              + " this node.");

  public static final Setting<Boolean> BOOTSTRAP_QUORUM =
      fixed(
          "cluster-bootstrap-quorum",
          yesNo(),
          true,
          "Whether a seed that has no ring waits for a majority of the seeds before it"
              + " bootstraps a cluster. With no, it does so alone after ten seconds, also if it has only"
              + " lost its disk.");

  public static final Setting<Integer> BUS_PORT =
      fixed(
          "cluster-port",
          integer(0, 65535),
          0,
          "TCP port of the cluster bus, which connects the nodes; 0 uses the client port"
              + " plus 10000.");

  public static final Setting<Integer> DIRECT_PORT =
      fixed(
          "direct-port",
          integer(DERIVED, 65535),
          DERIVED,
          "Port for cluster clients, which redirects them with MOVED, and uses TLS if tls-port is"
              + " set; 0 for none. -1 uses the client port plus 20000 in a cluster, or plus 30000 if that"
              + " is sentinel-port. CONFIG GET returns the port in use.");

  public static final Setting<String> ANNOUNCE_IP =
      fixed(
          "cluster-announce-ip",
          text(),
          "",
          "Address or host name at which other nodes and cluster clients reach this node; empty"
              + " to use a bind address.");

  public static final Setting<String> ANNOUNCE_HOSTNAME =
      changeable(
          "cluster-announce-hostname",
          text(),
          "",
          "Host name that clients are given if cluster-preferred-endpoint-type is hostname. A"
              + " change takes effect at the next start.");

  public static final Setting<String> PREFERRED_ENDPOINT =
      changeable(
          "cluster-preferred-endpoint-type",
          choice("ip", "hostname", "unknown-endpoint"),
          "ip",
          "With hostname, clients are given cluster-announce-hostname; otherwise the announced"
              + " address. A change takes effect at the next start.");

  public static final Setting<Integer> ANNOUNCE_PORT = announcing("cluster-announce-port", "port");

  public static final Setting<Integer> ANNOUNCE_TLS_PORT =
      announcing("cluster-announce-tls-port", "tls-port");

  public static final Setting<Integer> ANNOUNCE_DIRECT_PORT =
      announcing("cluster-announce-direct-port", "direct-port");

  public static final Setting<Integer> ANNOUNCE_BUS_PORT =
      announcing("cluster-announce-bus-port", "the cluster bus port");

  public static final Setting<Integer> ANNOUNCE_SENTINEL_PORT =
      announcing("sentinel-announce-port", "sentinel-port");

  public static final Setting<String> NAME =
      fixed(
          "cluster-name",
          text(),
          "rondo",
          "Name of the cluster. Nodes with a different cluster name are rejected.");

  public static final Setting<String> SECRET =
      fixed(
              "cluster-secret",
              text(),
              "",
              "Shared secret that authenticates the nodes. It is required unless the cluster bus"
                  + " listens only on loopback, and clients need no password or certificate.")
          .secret()
          .fileOnly();

  public static final Setting<String> PREVIOUS_SECRET =
      fixed(
              "cluster-previous-secret",
              text(),
              "",
              "The old secret, which stays valid while cluster-secret is rotated. Use the"
                  + " word none if the cluster had no secret.")
          .secret()
          .fileOnly();

  public static final Setting<Integer> REPLICAS =
      fixed(
          "cluster-replicas",
          integer(1, 16),
          3,
          "Replication factor (N): the number of replicas of each key. It is fixed when the cluster"
              + " is bootstrapped.");

  public static final Setting<String> NODE_NAME =
      fixed(
          "node-name",
          text(),
          "",
          "Name of this node, unique in its cluster. A node that starts with an empty"
              + " data directory replaces the lost node of the same name.");

  public static final Setting<Boolean> STATEFUL_SET =
      fixed(
          "kubernetes-statefulset",
          yesNo(),
          false,
          "Whether this node is a pod of a StatefulSet, with node-name as the pod's name."
              + " The ring then follows the number of pods. Requires shutdown-wait-time.");

  public static final Setting<String> RACK =
      fixed(
          "rack", text(), "", "Rack of this node. The replicas of a key are spread across racks.");

  public static final Setting<String> DATA_CENTRE =
      fixed(
          "data-centre",
          text(),
          "",
          "Data centre of this node. Each data centre stores cluster-replicas replicas of"
              + " a key.");

  public static final Setting<Integer> WEIGHT =
      fixed(
          "weight",
          integer(1, 1000),
          100,
          "Capacity of this node relative to the others, which determines its share of"
              + " the data.");

  public static final Setting<Boolean> SLOPPY_QUORUM =
      fixed(
          "sloppy-quorum",
          yesNo(),
          false,
          "Whether fallback nodes may accept a write at a level that needs a majority, such as"
              + " QUORUM, when that majority is unreachable. Both sides of a network partition can then"
              + " change the same key.");

  public static final Setting<Boolean> ALLOW_CROSS_SLOT =
      changeable(
          "cluster-allow-cross-slot",
          yesNo(),
          true,
          "Whether transactions and scripts may be cross-slot. With no, those that use"
              + " several slots fail with CROSSSLOT, as in Redis Cluster.");

  public static final Setting<Integer> REQUEST_TIMEOUT =
      fixed(
          "cluster-request-timeout",
          integer(10, 60_000),
          2000,
          "Timeout of a request that waits for other nodes, in milliseconds.");

  public static final Setting<Integer> HEDGED_READS =
      fixed(
          "cluster-hedged-reads",
          integer(0, 100),
          RequestSettings.DEFAULT.hedgePercent(),
          "Percentage of reads that may be hedged: sent to one more replica because a"
              + " replica is slower than usual.");

  public static final Setting<Integer> RETRIES =
      fixed(
          "cluster-retries",
          integer(0, 1000),
          RequestSettings.DEFAULT.retryPercent(),
          "Retry budget: the maximum number of retries per 100 requests to other nodes.");

  public static final Setting<Integer> MAX_REQUESTS_PER_NODE =
      fixed(
          "cluster-max-requests-per-node",
          integer(1, 10_000_000),
          InFlightLimits.DEFAULT.requestsPerNode(),
          "Maximum number of requests in flight to one other node. Above it, new requests"
              + " avoid that node.");

  public static final Setting<Long> MAX_REQUEST_BYTES_PER_NODE =
      fixed(
          "cluster-max-request-bytes-per-node",
          memory(1 << 10, Long.MAX_VALUE),
          InFlightLimits.DEFAULT.bytesPerNode(),
          "Maximum size of the requests in flight to one other node, up to an eighth of the heap."
              + " Above it, new requests avoid that node.");

  public static final Setting<Integer> MAX_REQUESTS =
      fixed(
          "cluster-max-requests",
          integer(1, 10_000_000),
          InFlightLimits.DEFAULT.requests(),
          "Maximum number of requests in flight to all other nodes. Above it, commands"
              + " fail with BUSY.");

  public static final Setting<Long> MAX_REQUEST_BYTES =
      fixed(
          "cluster-max-request-bytes",
          memory(1 << 10, Long.MAX_VALUE),
          InFlightLimits.DEFAULT.bytes(),
          "Maximum size of the requests in flight to all other nodes, up to a quarter of the heap."
              + " Above it, commands fail with BUSY.");

  public static final Setting<Integer> CLOCK_MAX_ACTORS =
      fixed(
          "clock-max-actors",
          integer(1, 1000),
          ClockPruning.DEFAULT.maxActors(),
          "Number of entries in a key's vector clock at which old nodes are pruned from it.");

  public static final Setting<Integer> CLOCK_PRUNE_AGE =
      fixed(
          "clock-prune-age",
          integer(60, Integer.MAX_VALUE),
          Math.toIntExact(ClockPruning.DEFAULT.minAgeMillis() / 1000),
          "Age in seconds at which a node's entry may be pruned from a vector clock. A"
              + " node that was unreachable for longer must not rejoin with its data.");

  public static final Setting<Long> MOVE_BANDWIDTH =
      fixed(
          "move-bandwidth",
          memory(1 << 10, Long.MAX_VALUE),
          NodeSettings.MOVE_BYTES_PER_SECOND,
          "Bandwidth limit, in bytes per second, for the data that this node fetches when"
              + " slots move to it.");

  public static final Setting<Integer> MOVE_FILL_LIMIT =
      changeable(
          "move-fill-limit",
          integer(0, 100),
          90,
          "Percentage of a node's maxmemory or disk that leave, weigh and forget may fill; 0 disables the check.");

  public static final Setting<Integer> JOIN_PATIENCE =
      fixed(
          "join-patience",
          integer(1, 1_000_000),
          60,
          "Time in seconds for which a joining node may be unreachable before its join is"
              + " cancelled.");

  public static final Setting<Integer> WARM_UP_TIME =
      fixed(
          "warm-up-time",
          integer(0, 600),
          ShareSettings.DEFAULT.warmUpMillis() / 1000,
          "Minimum time in seconds over which a restarted node takes its leases back. It"
              + " takes longer under load; 0 moves all leases at once.");

  public static final Setting<Integer> SLOW_NODE_DELAY =
      fixed(
          "slow-node-delay",
          integer(0, Member.MAX_DELAY_MILLIS),
          ShareSettings.DEFAULT.slowMillis(),
          "Queueing delay in milliseconds at which a node sheds its leases, if the delay"
              + " is also four times that of the other nodes; 0 disables shedding.");

  public static final Setting<Integer> ACCEPTABLE_PAUSE =
      changeable(
          "cluster-acceptable-pause",
          integer(0, 60_000),
          MembershipConfig.DEFAULTS.acceptablePauseMillis().getAsInt(),
          "Milliseconds for which another node may stand still, on top of the usual gaps"
              + " between its heartbeats, before this one suspects it. A higher value suits an"
              + " overloaded machine, but delays the failover from a node that hangs.");

  public static final Setting<Integer> POLL_INTERVAL =
      changeable(
          "cluster-poll-interval",
          integer(0, 2000),
          0,
          "Minimum interval in microseconds at which a busy event loop polls its sockets."
              + " Batching saves CPU time but adds latency; 0 handles each packet immediately.");

  public static final Setting<String> PIPELINE_ORDER =
      changeable(
          "cluster-pipeline-order",
          ValueTypes.choice("connection", "slot"),
          "connection",
          "Which commands of a connection take effect in order. With slot, only those that share a"
              + " slot, as in Redis Cluster. That is faster with more nodes than replicas.");

  public static final Setting<Long> REPAIR_BANDWIDTH =
      changeable(
          "repair-bandwidth",
          memory(0, Long.MAX_VALUE),
          RepairSettings.DEFAULT.bytesPerSecond().getAsLong(),
          "Bandwidth limit for anti-entropy repair, in bytes per second; 0 stops repair.");

  public static final Setting<Integer> REPAIR_INTERVAL =
      fixed(
          "repair-interval",
          integer(1, Integer.MAX_VALUE),
          Math.toIntExact(RepairSettings.DEFAULT.passMillis() / 1000),
          "Time in seconds over which anti-entropy repair compares all replicas once.");

  public static final Setting<Integer> SETTLE_AGE =
      fixed(
          "repair-settle-age",
          integer(10, Integer.MAX_VALUE),
          Math.toIntExact(RepairSettings.DEFAULT.settleAgeMillis() / 1000),
          "Minimum age in seconds at which a tombstone is purged. It must exceed the"
              + " clock skew. If five times cluster-request-timeout is longer, that applies"
              + " instead.");

  /** Which subscribers PUBSUB counts. */
  public enum PubSubCounts {
    CLUSTER,
    NODE
  }

  public static final Setting<PubSubCounts> PUBSUB_COUNTS =
      changeable(
          "pubsub-counts",
          choice(List.of(PubSubCounts.CLUSTER, PubSubCounts.NODE)),
          PubSubCounts.CLUSTER,
          "Whether PUBSUB counts the subscribers of the cluster or of this node. Use node"
              + " for clients that query every node and add up the replies.");

  public static final Setting<Boolean> AS_ONE_SERVER =
      fixed(
          "cluster-as-one-server",
          yesNo(),
          true,
          "Present the cluster as a standalone server on the client port. Cluster clients other"
              + " than Jedis and Lettuce must then connect to direct-port.");

  public static final Setting<Boolean> SLOTS_REPLICAS =
      fixed(
          "cluster-slots-replicas",
          yesNo(),
          true,
          "List replicas in CLUSTER SLOTS and CLUSTER SHARDS. Without direct-port, use no for"
              + " clients that allow only one role per address, such as valkey-glide.");

  public static final Setting<Boolean> NODES_REPLICAS =
      fixed(
          "cluster-nodes-replicas",
          yesNo(),
          false,
          "List replicas in CLUSTER NODES too, as Lettuce's ReadFrom.REPLICA requires. Needs"
              + " direct-port and cluster-slots-replicas. Redisson must then use ReadMode.MASTER.");

  static final List<Setting<?>> ALL =
      List.of(
          ENABLED,
          SEEDS,
          BOOTSTRAP_QUORUM,
          BUS_PORT,
          DIRECT_PORT,
          ANNOUNCE_IP,
          ANNOUNCE_HOSTNAME,
          PREFERRED_ENDPOINT,
          ANNOUNCE_PORT,
          ANNOUNCE_TLS_PORT,
          ANNOUNCE_DIRECT_PORT,
          ANNOUNCE_BUS_PORT,
          ANNOUNCE_SENTINEL_PORT,
          NAME,
          SECRET,
          PREVIOUS_SECRET,
          REPLICAS,
          NODE_NAME,
          STATEFUL_SET,
          RACK,
          DATA_CENTRE,
          WEIGHT,
          SLOPPY_QUORUM,
          ALLOW_CROSS_SLOT,
          REQUEST_TIMEOUT,
          HEDGED_READS,
          RETRIES,
          MAX_REQUESTS_PER_NODE,
          MAX_REQUEST_BYTES_PER_NODE,
          MAX_REQUESTS,
          MAX_REQUEST_BYTES,
          CLOCK_MAX_ACTORS,
          CLOCK_PRUNE_AGE,
          MOVE_BANDWIDTH,
          MOVE_FILL_LIMIT,
          JOIN_PATIENCE,
          WARM_UP_TIME,
          SLOW_NODE_DELAY,
          ACCEPTABLE_PAUSE,
          POLL_INTERVAL,
          PIPELINE_ORDER,
          REPAIR_BANDWIDTH,
          REPAIR_INTERVAL,
          SETTLE_AGE,
          PUBSUB_COUNTS,
          AS_ONE_SERVER,
          SLOTS_REPLICAS,
          NODES_REPLICAS);

  private ClusterSettings() {}

  /** Whether a node with this config is a member of a cluster. */
  public static boolean isCluster(Config config) {
    return config.get(ENABLED) || !config.get(SEEDS).isEmpty();
  }

  /** Whether the client port reports that the node is in a cluster. A direct port always does. */
  public static boolean showsCluster(Config config) {
    return isCluster(config) && !config.get(AS_ONE_SERVER);
  }

  /** The port on which this node listens for cluster clients; 0 for none. */
  public static int directPort(Config config) {
    if (!isDirectPortDerived(config)) {
      return config.get(DIRECT_PORT);
    }
    int plain = config.get(NetworkSettings.PORT);
    int port = (plain == 0 ? config.get(TlsSettings.PORT) : plain) + DIRECT_OFFSET;
    // 6379 gives 26379, which is the usual port of a Sentinel
    IntPredicate isTaken =
        candidate ->
            Stream.of(
                    FailoverSettings.SENTINEL_PORT,
                    TlsSettings.PORT,
                    BUS_PORT,
                    MonitoringSettings.ADMIN_PORT)
                .anyMatch(other -> config.get(other) == candidate);
    return IntStream.iterate(port, next -> next <= 65535, next -> next + BUS_OFFSET)
        .filter(isTaken.negate())
        .filter(_ -> isCluster(config))
        .findFirst()
        .orElse(0);
  }

  /** Whether nobody has chosen the direct port, so that a firewall may still block it. */
  public static boolean isDirectPortDerived(Config config) {
    return config.get(DIRECT_PORT) == DERIVED;
  }

  private static Setting<Integer> announcing(String name, String listening) {
    return fixed(
        name,
        integer(0, 65535),
        0,
        "Port to announce instead of "
            + listening
            + ", behind NAT or a port mapping; 0 announces the actual port.");
  }

  /**
   * The port under which others reach one of this node.
   *
   * @param listening 0 if the node does not listen there; then none is announced
   */
  public static int announced(Config config, Setting<Integer> mapped, int listening) {
    return listening == 0 || config.get(mapped) == 0 ? listening : config.get(mapped);
  }

  /** The valid secrets, the current one first. An empty one admits nodes without a secret. */
  public static List<String> secrets(Config config) {
    String previous = config.get(PREVIOUS_SECRET);
    return previous.isEmpty()
        ? List.of(config.get(SECRET))
        : List.of(config.get(SECRET), previous.equals("none") ? "" : previous);
  }

  /** Whether this is a member of a cluster that admits other nodes without a secret. */
  public static boolean isBusOpen(Config config) {
    return isCluster(config) && secrets(config).contains("");
  }
}
