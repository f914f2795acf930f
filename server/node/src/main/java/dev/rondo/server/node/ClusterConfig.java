package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Affiliation;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipConfig;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.placement.share.ShareSettings;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.edge.net.NodeAddresses;
import dev.rondo.server.routing.peer.RoutingSettings;
import java.util.List;

/** Converts the settings to the parameters of the cluster's components. */
final class ClusterConfig {
  /** A tombstone must outlast late messages and the retries of a command. */
  private static final long MIN_SETTLE_TIMEOUTS = 5;

  /** The limits on messages shrink with a small heap, which they could otherwise fill. */
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  private ClusterConfig() {}

  static RoutingSettings routing(Config config) {
    return new RoutingSettings(
        config.get(ClusterSettings.REQUEST_TIMEOUT),
        RoutingSettings.DEFAULT.firstBackoffMillis(),
        RoutingSettings.DEFAULT.maxAttempts(),
        config.get(ClusterSettings.RETRIES),
        (int) Math.min(RoutingSettings.DEFAULT.maxReplyBytes(), HEAP_BYTES / 6));
  }

  /** What this node first reports about itself by gossip. */
  static Member member(Config config, NodeId self, NodeAddresses addresses, long nowMillis) {
    return new Member(
        self,
        nowMillis,
        0,
        MemberState.JOINING,
        addresses.bus(),
        addresses.client(),
        config.get(ClusterSettings.RACK),
        config.get(ClusterSettings.DATA_CENTRE),
        config.get(ClusterSettings.WEIGHT),
        0,
        ClusterVersion.CURRENT,
        ClusterSettings.announced(
            config, ClusterSettings.ANNOUNCE_TLS_PORT, config.get(TlsSettings.PORT)),
        0,
        false,
        LeaseShare.FULL,
        directPort(config),
        Affiliation.NONE,
        LeaseClaim.NONE);
  }

  /** The direct port as clients reach it; 0 for none. */
  static int directPort(Config config) {
    return ClusterSettings.announced(
        config, ClusterSettings.ANNOUNCE_DIRECT_PORT, ClusterSettings.directPort(config));
  }

  static NodeSettings node(Config config, NodeAddresses addresses) {
    List<NodeAddress> seeds = config.get(ClusterSettings.SEEDS);
    boolean mayFound = seeds.isEmpty() || addresses.isAmong(seeds);
    return new NodeSettings(
        config.get(ClusterSettings.REPLICAS),
        config.get(StorageSettings.DATABASES),
        mayFound,
        config.get(ClusterSettings.BOOTSTRAP_QUORUM),
        NodeSettings.FOUNDING_DELAY_MILLIS,
        NodeSettings.CATCH_UP_MILLIS,
        config.get(ClusterSettings.JOIN_PATIENCE) * 1000,
        config.get(ClusterSettings.MOVE_BANDWIDTH),
        MembershipConfig.DEFAULTS.withAcceptablePause(
            () -> config.get(ClusterSettings.ACCEPTABLE_PAUSE)),
        new RequestSettings(
            config.get(ClusterSettings.REQUEST_TIMEOUT),
            config.get(ClusterSettings.SLOPPY_QUORUM),
            config.get(ClusterSettings.HEDGED_READS),
            config.get(ClusterSettings.RETRIES),
            new InFlightLimits(
                config.get(ClusterSettings.MAX_REQUESTS_PER_NODE),
                Math.min(config.get(ClusterSettings.MAX_REQUEST_BYTES_PER_NODE), HEAP_BYTES / 8),
                config.get(ClusterSettings.MAX_REQUESTS),
                Math.min(config.get(ClusterSettings.MAX_REQUEST_BYTES), HEAP_BYTES / 4)),
            RequestSettings.BUSY_WRITES),
        repairSettings(config),
        new ShareSettings(
            config.get(ClusterSettings.WARM_UP_TIME) * 1000,
            config.get(ClusterSettings.SLOW_NODE_DELAY)));
  }

  private static RepairSettings repairSettings(Config config) {
    RepairSettings usual = RepairSettings.DEFAULT;
    long passMillis = config.get(ClusterSettings.REPAIR_INTERVAL) * 1000L;
    return new RepairSettings(
        () -> config.get(ClusterSettings.REPAIR_BANDWIDTH),
        passMillis,
        Math.min(passMillis, usual.firstPassMillis()),
        usual.recheckMillis(),
        Math.max(
            config.get(ClusterSettings.SETTLE_AGE) * 1000L,
            MIN_SETTLE_TIMEOUTS * config.get(ClusterSettings.REQUEST_TIMEOUT)),
        usual.timeoutMillis());
  }
}
