package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.ignored;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.clamped;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.memoryOrPercent;
import static dev.rondo.server.config.ValueTypes.number;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.words;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.util.List;

/**
 * Settings of Redis that have no effect, because Rondo does not have their features. They are
 * declared so that a redis.conf can be read and CONFIG GET answers. Those of replication are in
 * {@link ReplicationSettings}; those that would be dangerous to ignore are in {@link
 * RefusedSettings}.
 */
final class CompatibilitySettings {
  private static final String NO_FORK =
      "data is persisted as it changes, without snapshots or rewrites";
  private static final String ALWAYS_LAZY = "memory is always freed in the background";
  private static final String NO_TUNING =
      "the Java runtime and RocksDB manage memory and timers themselves";
  private static final String SUPERVISOR = "run it under a service manager or in a container";
  private static final String ALWAYS_SAVED = "a graceful shutdown always persists all data";
  private static final String SHUTDOWN = "default, save, nosave, now, force";
  private static final long NO_LIMIT = Long.MAX_VALUE;

  static final List<Setting<?>> ALL =
      List.of(
          // earlier releases of Rondo
          flag(
              "pipeline-overlap", true, "the commands of a connection always take effect in order"),
          flag(
              "cluster-keep-together",
              false,
              "one node holds all leases wherever every node has every key"),
          // process
          flag("always-show-logo", false, "there is no logo").immutable(),
          flag("set-proc-title", true, NO_TUNING).immutable(),
          ignored("proc-title-template", text(), "{title} {listen-addr} {server-mode}", NO_TUNING),
          flag("syslog-enabled", false, "the log goes to logfile or standard error").immutable(),
          ignored("syslog-ident", text(), "redis", "the log goes to logfile or standard error")
              .immutable(),
          ignored("syslog-facility", text(), "local0", "the log goes to logfile or standard error")
              .immutable(),
          flag("crash-log-enabled", true, NO_TUNING),
          flag("crash-memcheck-enabled", true, NO_TUNING),
          ignored(
              "shutdown-timeout",
              integer(0, Integer.MAX_VALUE),
              10,
              "shutdown does not wait for replicas"),
          ignored("shutdown-on-sigint", words(4, SHUTDOWN), List.of("default"), ALWAYS_SAVED),
          ignored("shutdown-on-sigterm", words(4, SHUTDOWN), List.of("default"), ALWAYS_SAVED),
          ignored("oom-score-adj", choice("no", "yes", "relative", "absolute"), "no", SUPERVISOR),
          ignored(
              "oom-score-adj-values",
              words(3, "three numbers"),
              List.of("0", "200", "800"),
              SUPERVISOR),
          flag("disable-thp", true, NO_TUNING).immutable(),
          ignored(
                  "enable-protected-configs",
                  choice("no", "yes", "local"),
                  "no",
                  "settings that are read at startup cannot be changed at runtime")
              .immutable(),
          ignored(
                  "enable-module-command",
                  choice("no", "yes", "local"),
                  "no",
                  "modules are not supported")
              .immutable(),
          ignored("ignore-warnings", text(), "", "there is no such warning"),
          ignored("locale-collate", text(), "", "SORT ALPHA compares bytes"),
          ignored("server_cpulist", text(), "", SUPERVISOR).alias("server-cpulist").immutable(),
          ignored("bio_cpulist", text(), "", SUPERVISOR).alias("bio-cpulist").immutable(),
          ignored("aof_rewrite_cpulist", text(), "", SUPERVISOR)
              .alias("aof-rewrite-cpulist")
              .immutable(),
          ignored("bgsave_cpulist", text(), "", SUPERVISOR).alias("bgsave-cpulist").immutable(),
          // timers and memory
          ignored("hz", clamped(1, 500), 10, NO_TUNING),
          flag("dynamic-hz", true, NO_TUNING),
          flag("activerehashing", true, NO_TUNING),
          flag("activedefrag", false, NO_TUNING),
          ignored("active-defrag-ignore-bytes", memory(1, NO_LIMIT), 100L << 20, NO_TUNING),
          ignored("active-defrag-threshold-lower", integer(0, 1000), 10, NO_TUNING),
          ignored("active-defrag-threshold-upper", integer(0, 1000), 100, NO_TUNING),
          ignored("active-defrag-cycle-min", integer(1, 99), 1, NO_TUNING),
          ignored("active-defrag-cycle-max", integer(1, 99), 25, NO_TUNING),
          ignored("active-defrag-max-scan-fields", number(1, NO_LIMIT), 1000L, NO_TUNING),
          flag("jemalloc-bg-thread", true, NO_TUNING),
          ignored("active-expire-effort", integer(1, 10), 1, NO_TUNING),
          ignored(
              "maxmemory-eviction-tenacity",
              integer(0, 100),
              10,
              "eviction runs concurrently with commands, not before them"),
          ignored(
              "maxmemory-clients",
              memoryOrPercent(),
              "0",
              "client-output-buffer-limit limits the memory of clients"),
          flag("io-threads-do-reads", false, "every event loop reads and writes").immutable(),
          flag("lazyfree-lazy-eviction", false, ALWAYS_LAZY),
          flag("lazyfree-lazy-expire", false, ALWAYS_LAZY),
          flag("lazyfree-lazy-server-del", false, ALWAYS_LAZY),
          flag("lazyfree-lazy-user-del", false, ALWAYS_LAZY),
          flag("lazyfree-lazy-user-flush", false, ALWAYS_LAZY),
          // encodings this server has no counterpart of
          ignored("list-compress-depth", integer(0, Integer.MAX_VALUE), 0, NO_TUNING),
          ignored("stream-node-max-bytes", memory(0, NO_LIMIT), 4096L, NO_TUNING),
          ignored("stream-node-max-entries", number(0, NO_LIMIT), 100L, NO_TUNING),
          // snapshots and the append-only file

          flag("rdbcompression", true, NO_FORK),
          flag("rdbchecksum", true, NO_FORK).immutable(),
          flag("rdb-del-sync-files", false, NO_FORK),
          flag("rdb-save-incremental-fsync", true, NO_FORK),
          flag("stop-writes-on-bgsave-error", true, NO_FORK),
          ignored(
              "sanitize-dump-payload",
              choice("no", "yes", "clients"),
              "no",
              "dumps are always checked"),
          flag("no-appendfsync-on-rewrite", false, NO_FORK),
          ignored("auto-aof-rewrite-percentage", integer(0, Integer.MAX_VALUE), 100, NO_FORK),
          ignored("auto-aof-rewrite-min-size", memory(0, NO_LIMIT), 64L << 20, NO_FORK),
          flag("aof-load-truncated", true, NO_FORK),
          flag("aof-use-rdb-preamble", true, NO_FORK),
          flag("aof-timestamp-enabled", false, NO_FORK),
          flag("aof-rewrite-incremental-fsync", true, NO_FORK),
          flag("aof-disable-auto-gc", false, NO_FORK),
          // for Redis's own tests, and what Redis ignores itself
          forTests("rdb-key-save-delay"),
          forTests("key-load-delay"),
          forTests("watchdog-period"),
          forTests("use-exit-on-panic"),
          forTests("loading-process-events-interval-bytes"),
          forTests("lua-enable-deprecated-api"),
          forTests("lua-replicate-commands"),
          forTests("list-max-ziplist-entries"),
          forTests("list-max-ziplist-value"));

  private CompatibilitySettings() {}

  private static Setting<Boolean> flag(String name, boolean defaultValue, String why) {
    return ignored(name, yesNo(), defaultValue, why);
  }

  private static Setting<String> forTests(String name) {
    return ignored(name, text(), "", "it has no use in production, even in Redis").fileOnly();
  }
}
