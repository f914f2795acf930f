package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.ignored;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.number;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.util.List;

/**
 * Redis's settings for masters and replicas. They have no effect, because the nodes of a cluster
 * are equal; see {@link ClusterSettings}.
 */
final class ReplicationSettings {
  private static final String NO_REPLICAS = "nodes do not replicate as Redis does";
  private static final String EQUALS = "each node is the primary of some slots";

  private static final String REPLACED_BY_LEVELS =
      "consistency-read and consistency-write replace it";
  private static final long NO_LIMIT = Long.MAX_VALUE;

  static final List<Setting<?>> ALL =
      List.of(
          // masters and replicas
          ignored("masterauth", text(), "", NO_REPLICAS).alias("primaryauth").secret(),
          ignored("masteruser", text(), "", NO_REPLICAS).alias("primaryuser"),
          flag("replica-serve-stale-data", true, NO_REPLICAS).alias("slave-serve-stale-data"),
          flag("replica-read-only", true, NO_REPLICAS).alias("slave-read-only"),
          flag("replica-lazy-flush", false, NO_REPLICAS).alias("slave-lazy-flush"),
          flag("replica-ignore-maxmemory", true, NO_REPLICAS).alias("slave-ignore-maxmemory"),
          flag("replica-ignore-disk-write-errors", false, NO_REPLICAS),
          flag("replica-announced", true, NO_REPLICAS),
          ignored("replica-announce-ip", text(), "", NO_REPLICAS).alias("slave-announce-ip"),
          ignored("replica-announce-port", integer(0, 65535), 0, NO_REPLICAS)
              .alias("slave-announce-port"),
          count("replica-priority", 100, NO_REPLICAS).alias("slave-priority"),
          ignored(
              "propagation-error-behavior",
              choice("ignore", "panic", "panic-on-replicas"),
              "ignore",
              NO_REPLICAS),
          flag("repl-diskless-sync", true, NO_REPLICAS),
          count("repl-diskless-sync-delay", 5, NO_REPLICAS),
          count("repl-diskless-sync-max-replicas", 0, NO_REPLICAS),
          ignored(
              "repl-diskless-load",
              choice("disabled", "on-empty-db", "swapdb", "flushdb", "flush-before-load"),
              "disabled",
              NO_REPLICAS),
          flag("repl-disable-tcp-nodelay", false, NO_REPLICAS),
          ignored("repl-ping-replica-period", integer(1, Integer.MAX_VALUE), 10, NO_REPLICAS)
              .alias("repl-ping-slave-period"),
          ignored("repl-timeout", integer(1, Integer.MAX_VALUE), 60, NO_REPLICAS),
          ignored("repl-backlog-size", memory(1, NO_LIMIT), 1L << 20, NO_REPLICAS),
          ignored("repl-backlog-ttl", number(0, NO_LIMIT), 3600L, NO_REPLICAS),
          ignored(
              "bind-source-addr", text(), "", "the operating system chooses the source address"),
          // Redis Cluster
          ignored(
                  "cluster-config-file",
                  text(),
                  "nodes.conf",
                  "the cluster's state is in the data directory")
              .immutable(),
          ignored(
              "cluster-node-timeout",
              number(0, NO_LIMIT),
              15_000L,
              "the failure detector suspects a node that is silent for longer than usual"),
          count("cluster-replica-validity-factor", 10, EQUALS)
              .alias("cluster-slave-validity-factor"),
          flag("cluster-replica-no-failover", false, EQUALS).alias("cluster-slave-no-failover"),
          count("cluster-migration-barrier", 1, EQUALS),
          flag("cluster-allow-replica-migration", true, EQUALS),
          flag(
              "cluster-require-full-coverage",
              true,
              "each slot is available independently of the others"),
          flag("cluster-allow-reads-when-down", false, REPLACED_BY_LEVELS),
          flag("cluster-allow-pubsubshard-when-down", true, "Pub/Sub messages need no quorum"),
          ignored(
              "cluster-link-sendbuf-limit",
              memory(0, NO_LIMIT),
              0L,
              "cluster-max-request-bytes-per-node limits the send buffer"),
          ignored("cluster-announce-human-nodename", text(), "", "node-name names a node"));

  private ReplicationSettings() {}

  private static Setting<Boolean> flag(String name, boolean defaultValue, String why) {
    return ignored(name, yesNo(), defaultValue, why);
  }

  private static Setting<Integer> count(String name, int defaultValue, String why) {
    return ignored(name, integer(0, Integer.MAX_VALUE), defaultValue, why);
  }
}
