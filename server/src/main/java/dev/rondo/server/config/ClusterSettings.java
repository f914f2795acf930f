package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.yesNo;

import dev.rondo.cluster.antientropy.RepairSettings;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.peer.InFlightLimits;
import dev.rondo.cluster.quorum.RequestSettings;
import dev.rondo.cluster.share.ShareSettings;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.vectorclock.ClockPruning;
import java.util.List;

/** The settings of a cluster and of this node in it. */
public final class ClusterSettings {
  /** The difference between the ports for other nodes and for clients, as in Redis Cluster. */
  public static final int BUS_OFFSET = 10_000;

  public static final Setting<Boolean> ENABLED =
      fixed(
          "cluster-enabled",
          yesNo(),
          false,
          "Whether the node is a member of a cluster; yes if there are seeds.");

  public static final Setting<List<NodeAddress>> SEEDS =
      fixed(
          "seeds",
          SeedList.TYPE,
          List.of(),
          "Addresses of some nodes of the cluster, with their ports for clients; may include"
              + " this node.");

  public static final Setting<Boolean> BOOTSTRAP_QUORUM =
      fixed(
          "cluster-bootstrap-quorum",
          yesNo(),
          false,
          "Whether a seed without a ring waits for a majority of the seeds before it bootstraps a"
              + " cluster. If not, it bootstraps a provisional one after ten seconds.");

  public static final Setting<Integer> BUS_PORT =
      fixed(
          "cluster-port",
          integer(0, 65535),
          0,
          "TCP port for other nodes; 0 for 10000 above the port for clients.");

  public static final Setting<Integer> DIRECT_PORT =
      fixed(
          "direct-port",
          integer(0, 65535),
          0,
          "Second client port, which the slot map announces to cluster clients. It redirects them with"
              + " MOVED, and uses TLS if tls-port is set; 0 for none.");

  public static final Setting<String> ANNOUNCE_IP =
      fixed(
          "cluster-announce-ip",
          text(),
          "",
          "Address at which other nodes and cluster clients reach this node; empty for the one"
              + " it is bound to.");

  public static final Setting<Integer> ANNOUNCE_PORT = announcing("cluster-announce-port", "port");

  public static final Setting<Integer> ANNOUNCE_TLS_PORT =
      announcing("cluster-announce-tls-port", "tls-port");

  public static final Setting<Integer> ANNOUNCE_DIRECT_PORT =
      announcing("cluster-announce-direct-port", "direct-port");

  public static final Setting<Integer> ANNOUNCE_BUS_PORT =
      announcing("cluster-announce-bus-port", "the port for other nodes");

  public static final Setting<Integer> ANNOUNCE_SENTINEL_PORT =
      announcing("sentinel-announce-port", "sentinel-port");

  public static final Setting<String> NAME =
      fixed(
          "cluster-name",
          text(),
          "rondo",
          "Name of the cluster; nodes of other clusters are refused.");

  public static final Setting<String> SECRET =
      fixed(
              "cluster-secret",
              text(),
              "",
              "Secret of the cluster; nodes with another one are refused.")
          .secret();

  public static final Setting<String> PREVIOUS_SECRET =
      fixed(
              "cluster-previous-secret",
              text(),
              "",
              "During a rotation of cluster-secret: the old secret, which stays valid; none if there was no secret.")
          .secret();

  public static final Setting<Integer> REPLICAS =
      fixed("cluster-replicas", integer(1, 16), 3, "Number of replicas of each key: N.");

  public static final Setting<String> NODE_NAME =
      fixed(
          "node-name",
          text(),
          "",
          "Name of this node, unique in its cluster. A node with an empty directory replaces the lost node of its name.");

  public static final Setting<Boolean> STATEFUL_SET =
      fixed(
          "kubernetes-statefulset",
          yesNo(),
          false,
          "Whether this node is the pod node-name of a StatefulSet, whose number of pods the ring follows. Needs shutdown-wait-time.");

  public static final Setting<String> RACK =
      fixed("rack", text(), "", "Rack of this node; replicas of a key are spread over racks.");

  public static final Setting<String> DATA_CENTRE =
      fixed(
          "data-centre",
          text(),
          "",
          "Data centre of this node; each data centre has N replicas of a key.");

  public static final Setting<Integer> WEIGHT =
      fixed("weight", integer(1, 1000), 100, "Capacity of this node in comparison to the others.");

  public static final Setting<Boolean> SLOPPY_QUORUM =
      fixed(
          "sloppy-quorum",
          yesNo(),
          true,
          "Whether a fallback node may take a write for a replica that is down.");

  public static final Setting<Boolean> KEEP_TOGETHER =
      changeable(
          "cluster-keep-together",
          yesNo(),
          false,
          "Whether one node coordinates all keys, which makes transactions and scripts faster. CONFIG SET"
              + " changes it for the whole cluster; the file counts when a cluster is founded.");

  public static final Setting<Boolean> ALLOW_CROSS_SLOT =
      changeable(
          "cluster-allow-cross-slot",
          yesNo(),
          true,
          "Whether transactions and scripts may use keys of several slots. If not, they get CROSSSLOT,"
              + " as in Redis Cluster.");

  public static final Setting<Integer> REQUEST_TIMEOUT =
      fixed(
          "cluster-request-timeout",
          integer(10, 60_000),
          2000,
          "How long a request may wait for other nodes, in milliseconds.");

  public static final Setting<Integer> HEDGED_READS =
      fixed(
          "cluster-hedged-reads",
          integer(0, 100),
          RequestSettings.DEFAULT.hedgePercent(),
          "How many of 100 reads may ask one more replica because one is slower than usual.");

  public static final Setting<Integer> RETRIES =
      fixed(
          "cluster-retries",
          integer(0, 1000),
          RequestSettings.DEFAULT.retryPercent(),
          "How many of 100 requests to other nodes may be repeated after a failure.");

  public static final Setting<Integer> MAX_REQUESTS_PER_NODE =
      fixed(
          "cluster-max-requests-per-node",
          integer(1, 10_000_000),
          InFlightLimits.DEFAULT.requestsPerNode(),
          "How many requests may wait for one other node; beyond that, new ones avoid it.");

  public static final Setting<Long> MAX_REQUEST_BYTES_PER_NODE =
      fixed(
          "cluster-max-request-bytes-per-node",
          memory(1 << 10, Long.MAX_VALUE),
          InFlightLimits.DEFAULT.bytesPerNode(),
          "How many bytes of requests may wait for one other node; beyond that, new ones "
              + "avoid it.");

  public static final Setting<Integer> MAX_REQUESTS =
      fixed(
          "cluster-max-requests",
          integer(1, 10_000_000),
          InFlightLimits.DEFAULT.requests(),
          "How many requests may wait for all other nodes; beyond that, commands get BUSY.");

  public static final Setting<Long> MAX_REQUEST_BYTES =
      fixed(
          "cluster-max-request-bytes",
          memory(1 << 10, Long.MAX_VALUE),
          InFlightLimits.DEFAULT.bytes(),
          "How many bytes of requests may wait for all other nodes; beyond that, commands get BUSY.");

  public static final Setting<Integer> CLOCK_MAX_ACTORS =
      fixed(
          "clock-max-actors",
          integer(1, 1000),
          ClockPruning.DEFAULT.maxActors(),
          "Size of a key's vector clock at which old nodes are pruned from it.");

  public static final Setting<Integer> CLOCK_PRUNE_AGE =
      fixed(
          "clock-prune-age",
          integer(60, Integer.MAX_VALUE),
          Math.toIntExact(ClockPruning.DEFAULT.minAgeMillis() / 1000),
          "Age in seconds at which a node may be pruned from a vector clock: a node that "
              + "was unreachable for longer must not return with its data.");

  public static final Setting<Long> MOVE_BANDWIDTH =
      fixed(
          "move-bandwidth",
          memory(1 << 10, Long.MAX_VALUE),
          NodeSettings.MOVE_BYTES_PER_SECOND,
          "How many bytes a second this node may fetch when slots move to it.");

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
          "How many seconds a joining node may be unreachable before its plan is cancelled.");

  public static final Setting<Integer> WARM_UP_TIME =
      fixed(
          "warm-up-time",
          integer(0, 600),
          ShareSettings.DEFAULT.warmUpMillis() / 1000,
          "The shortest time, in seconds, in which a restarted node takes its leases back; under load it takes longer. 0 moves all leases at once.");

  public static final Setting<Integer> SLOW_NODE_DELAY =
      fixed(
          "slow-node-delay",
          integer(0, Member.MAX_DELAY_MILLIS),
          ShareSettings.DEFAULT.slowMillis(),
          "A node sheds its leases while work waits in it for so many milliseconds, and four times as long as in the other nodes; 0 for never.");

  public static final Setting<Integer> POLL_INTERVAL =
      changeable(
          "cluster-poll-interval",
          integer(0, 2000),
          1000,
          "A busy event loop polls its sockets only once in so many microseconds, which saves CPU time and adds latency; 0 serves each packet at once.");

  public static final Setting<Long> REPAIR_BANDWIDTH =
      changeable(
          "repair-bandwidth",
          memory(0, Long.MAX_VALUE),
          RepairSettings.DEFAULT.bytesPerSecond().getAsLong(),
          "How many bytes a second comparing and repairing replicas may use; 0 stops it.");

  public static final Setting<Integer> REPAIR_INTERVAL =
      fixed(
          "repair-interval",
          integer(1, Integer.MAX_VALUE),
          Math.toIntExact(RepairSettings.DEFAULT.passMillis() / 1000),
          "How many seconds one comparison of all replicas takes.");

  public static final Setting<Integer> SETTLE_AGE =
      fixed(
          "repair-settle-age",
          integer(10, Integer.MAX_VALUE),
          Math.toIntExact(RepairSettings.DEFAULT.settleAgeMillis() / 1000),
          "Minimum age in seconds at which a tombstone is purged; must exceed the clock skew. Five times cluster-request-timeout applies if that is longer.");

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
          "Which subscribers PUBSUB counts: node is for clients that ask every node and add up"
              + " the answers.");

  public static final Setting<Boolean> AS_ONE_SERVER =
      fixed(
          "cluster-as-one-server",
          yesNo(),
          false,
          "Present the cluster as a single server, for clients that become cluster clients by"
              + " themselves. Cluster clients cannot connect then.");

  public static final Setting<Boolean> SLOTS_REPLICAS =
      fixed(
          "cluster-slots-replicas",
          yesNo(),
          true,
          "List replicas in CLUSTER SLOTS and SHARDS: no is for clients that allow a node only one role, such as"
              + " valkey-glide.");

  static final List<Setting<?>> ALL =
      List.of(
          ENABLED,
          SEEDS,
          BOOTSTRAP_QUORUM,
          BUS_PORT,
          DIRECT_PORT,
          ANNOUNCE_IP,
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
          KEEP_TOGETHER,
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
          POLL_INTERVAL,
          REPAIR_BANDWIDTH,
          REPAIR_INTERVAL,
          SETTLE_AGE,
          PUBSUB_COUNTS,
          AS_ONE_SERVER,
          SLOTS_REPLICAS);

  private ClusterSettings() {}

  /** Whether a node with this config is a member of a cluster. */
  public static boolean isCluster(Config config) {
    return config.get(ENABLED) || !config.get(SEEDS).isEmpty();
  }

  /** Whether a node with this config reports to clients that it is a member of a cluster. */
  public static boolean showsCluster(Config config) {
    return isCluster(config) && !config.get(AS_ONE_SERVER);
  }

  private static Setting<Integer> announcing(String name, String listening) {
    return fixed(
        name,
        integer(0, 65535),
        0,
        "Announced instead of " + listening + ", behind a port mapping; 0 for the same.");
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

  /** Whether other nodes must prove a secret. */
  public static boolean requiresSecret(Config config) {
    return !secrets(config).contains("");
  }
}
