package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.ignored;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.number;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.util.List;

/**
 * Settings that Redis up to 8.8 and Valkey up to 9.1 have added to those of Redis 7.2, and that
 * have no effect. They are declared so that the config files of these servers can be read.
 */
final class NewerSettings {
  private static final String NO_FEATURE = "Rondo does not have this feature";
  private static final String NO_TUNING = "Rondo manages its memory and event loops itself";
  private static final String NO_REPLICAS = "nodes do not replicate as Redis does";
  private static final String OWN_CLUSTER = "nodes join and rebalance slots automatically";
  private static final String OWN_FILES = "Rondo has its own file formats";
  private static final String ONE_FORMAT = "the log has one format";
  private static final String SHORTENED = "the slow log has the default limits of Redis";

  static final List<Setting<?>> ALL =
      List.of(
          count("array-slice-size", 4096, NO_FEATURE),
          count("array-sparse-kmax", 10, NO_FEATURE),
          count("array-sparse-kmin", 5, NO_FEATURE),
          count("stream-idmp-duration", 100, NO_FEATURE),
          count("stream-idmp-maxsize", 100, NO_FEATURE),
          ignored("vset-force-single-threaded-execution", yesNo(), false, NO_FEATURE),
          ignored("key-memory-histograms", yesNo(), false, NO_FEATURE),
          ignored("cluster-slot-stats-enabled", yesNo(), false, NO_FEATURE),
          count("cluster-compatibility-sample-ratio", 0, NO_FEATURE),
          count("commandlog-large-reply-max-len", 128, NO_FEATURE),
          count("commandlog-large-request-max-len", 128, NO_FEATURE),
          count("commandlog-reply-larger-than", 1_048_576, NO_FEATURE),
          count("commandlog-request-larger-than", 1_048_576, NO_FEATURE),
          ignored("mptcp", yesNo(), false, NO_FEATURE),
          ignored("rdma-bind", text(), "", NO_FEATURE),
          ignored("rdma-completion-vector", text(), "-1", NO_FEATURE),
          bytes("rdma-rx-size", 1_048_576, NO_FEATURE),
          count("active-defrag-cycle-us", 500, NO_TUNING),
          ignored("hash-seed", text(), "", NO_TUNING),
          count("lookahead", 16, NO_TUNING),
          count("max-new-connections-per-cycle", 10, NO_TUNING),
          count("max-new-tls-connections-per-cycle", 1, NO_TUNING),
          bytes("prefetch-batch-max-size", 16, NO_TUNING),
          ignored("dual-channel-replication-enabled", yesNo(), false, NO_REPLICAS),
          ignored("repl-mptcp", yesNo(), false, NO_REPLICAS),
          bytes("replica-full-sync-buffer-limit", 0, NO_REPLICAS),
          count("cluster-blacklist-ttl", 60, OWN_CLUSTER),
          ignored("cluster-config-save-behavior", text(), "sync", OWN_CLUSTER),
          count("cluster-manual-failover-timeout", 5000, OWN_CLUSTER),
          bytes("cluster-slot-migration-handoff-max-lag-bytes", 1_048_576, OWN_CLUSTER),
          count("cluster-slot-migration-log-max-len", 1000, OWN_CLUSTER),
          count("cluster-slot-migration-write-pause-timeout", 10_000, OWN_CLUSTER),
          bytes("slot-migration-max-failover-repl-bytes", 0, OWN_CLUSTER),
          bytes("aof-load-corrupt-tail-max-size", 0, OWN_FILES),
          ignored("rdb-version-check", text(), "strict", OWN_FILES),
          ignored("log-format", text(), "legacy", ONE_FORMAT),
          ignored("log-timestamp-format", text(), "legacy", ONE_FORMAT),
          count("slowlog-entry-max-argc", 32, SHORTENED),
          count("slowlog-entry-max-string-len", 128, SHORTENED),
          ignored(
              "availability-zone", text(), "", "rack and data-centre describe a node's location"),
          count("cluster-databases", 1, "the setting databases also applies in a cluster"),
          ignored(
              "extended-redis-compatibility", yesNo(), false, "Rondo always answers as Redis does"),
          count("tls-auto-reload-interval", 0, "the files are checked every 5 seconds"));

  private NewerSettings() {}

  private static Setting<Long> count(String name, long defaultValue, String why) {
    return ignored(name, number(-1, Long.MAX_VALUE), defaultValue, why);
  }

  private static Setting<Long> bytes(String name, long defaultValue, String why) {
    return ignored(name, memory(0, Long.MAX_VALUE), defaultValue, why);
  }
}
