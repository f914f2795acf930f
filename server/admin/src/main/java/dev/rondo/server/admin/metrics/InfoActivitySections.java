package dev.rondo.server.admin.metrics;

import dev.rondo.server.acl.AccessLog.Reason;
import dev.rondo.server.admin.metrics.NodeStats.Database;
import dev.rondo.server.config.Percentiles;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.store.StoreStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The sections of INFO that say what a node did: persistence, statistics, keyspace. */
final class InfoActivitySections {
  private InfoActivitySections() {}

  static InfoSection persistence(NodeStats stats) {
    StoreStatistics store = stats.store();
    NodeStats.Saves saves = stats.saves();
    return new InfoSection("Persistence")
        .add("loading", 0)
        .add("async_loading", 0)
        .add("current_cow_peak", 0)
        .add("current_cow_size", 0)
        .add("current_cow_size_age", 0)
        .add("current_fork_perc", "%.2f", 0.0)
        .add("current_save_keys_processed", 0)
        .add("current_save_keys_total", 0)
        .add("rdb_changes_since_last_save", saves.unsavedChanges())
        .add("rdb_bgsave_in_progress", saves.inProgress() ? 1 : 0)
        .add("rdb_last_save_time", saves.lastSavedMillis() / 1000)
        .addText("rdb_last_bgsave_status", status(saves.lastSucceeded()))
        .add("rdb_last_bgsave_time_sec", seconds(saves.lastTookMillis()))
        .add(
            "rdb_current_bgsave_time_sec",
            saves.inProgress() ? seconds(stats.nowMicros() / 1000 - saves.startedMillis()) : -1)
        .add("rdb_saves", saves.count())
        .add("rdb_last_cow_size", 0)
        .add("rdb_last_load_keys_expired", 0)
        .add("rdb_last_load_keys_loaded", 0)
        .add("aof_enabled", 1)
        .add("aof_rewrite_in_progress", saves.isRewritingLog() ? 1 : 0)
        .add("aof_rewrite_scheduled", 0)
        .add("aof_last_rewrite_time_sec", -1)
        .add("aof_current_rewrite_time_sec", -1)
        .addText("aof_last_bgrewrite_status", status(saves.logRewriteFailuresInARow() == 0))
        .add("aof_rewrites", saves.logRewrites())
        .add("aof_rewrites_consecutive_failures", saves.logRewriteFailuresInARow())
        .addText("aof_last_write_status", status(store.writable()))
        .add("aof_last_cow_size", 0)
        .add("module_fork_in_progress", 0)
        .add("module_fork_last_cow_size", 0)
        .add("aof_current_size", store.diskBytes())
        .add("aof_base_size", 0)
        .add("aof_pending_rewrite", 0)
        .add("aof_buffer_length", 0)
        .add("aof_pending_bio_fsync", 0)
        .add("aof_delayed_fsync", 0)
        .add("unreadable_keys", store.unreadableRows())
        .add("rdb_saves_consecutive_failures", saves.failuresInARow());
  }

  private static String status(boolean good) {
    return good ? "ok" : "err";
  }

  private static long seconds(long millis) {
    return millis < 0 ? -1 : millis / 1000;
  }

  static InfoSection stats(NodeStats stats) {
    InfoSection section = new InfoSection("Stats");
    addTraffic(section, stats.server());
    addKeys(section, stats);
    addTracking(section, stats);
    ServerStats server = stats.server();
    return section
        .add("evicted_scripts", server.evictedScripts())
        .add("client_query_buffer_limit_disconnections", server.queryLimitDisconnections())
        .add("client_output_buffer_limit_disconnections", server.outputLimitDisconnections())
        .add("expired_subkeys", server.expiredFields())
        .add("io_threaded_total_prefetch_batches", 0)
        .add("io_threaded_total_prefetch_entries", 0);
  }

  private static void addTraffic(InfoSection section, ServerStats server) {
    section
        .add("total_connections_received", server.connectionsReceived())
        .add("total_commands_processed", server.commandsProcessed())
        .add("instantaneous_ops_per_sec", Math.round(server.commandsPerSecond()))
        .add("total_net_input_bytes", server.inputBytes())
        .add("total_net_output_bytes", server.outputBytes())
        .add("total_net_repl_input_bytes", 0)
        .add("total_net_repl_output_bytes", 0)
        .add("instantaneous_input_kbps", "%.2f", server.inputBytesPerSecond() / 1024)
        .add("instantaneous_output_kbps", "%.2f", server.outputBytesPerSecond() / 1024)
        .add("instantaneous_input_repl_kbps", "%.2f", 0.0)
        .add("instantaneous_output_repl_kbps", "%.2f", 0.0)
        .add("rejected_connections", server.connectionsRejected())
        .add("sync_full", 0)
        .add("sync_partial_ok", 0)
        .add("sync_partial_err", 0);
  }

  private static void addKeys(InfoSection section, NodeStats stats) {
    section
        .add("expired_keys", stats.store().expiredRows() - stats.server().expiredKeysBeforeReset())
        .add("expired_stale_perc", "%.2f", 0.0)
        .add("expired_time_cap_reached_count", 0)
        .add("expire_cycle_cpu_milliseconds", 0)
        .add("evicted_keys", stats.server().evictedKeys())
        .add("evicted_clients", stats.server().evictedClients())
        .add("total_eviction_exceeded_time", stats.data().exceededMillis())
        .add("current_eviction_exceeded_time", stats.data().exceededNowMillis())
        .add("keyspace_hits", stats.server().keyspaceHits())
        .add("keyspace_misses", stats.server().keyspaceMisses())
        .add("pubsub_channels", stats.clients().pubsubChannels())
        .add("pubsub_patterns", stats.clients().pubsubPatterns())
        .add("pubsubshard_channels", stats.clients().pubsubShardChannels())
        .add("latest_fork_usec", 0)
        .add("total_forks", 0)
        .add("migrate_cached_sockets", 0)
        .add("slave_expires_tracked_keys", 0)
        .add("active_defrag_hits", 0)
        .add("active_defrag_misses", 0)
        .add("active_defrag_key_hits", 0)
        .add("active_defrag_key_misses", 0)
        .add("total_active_defrag_time", 0)
        .add("current_active_defrag_time", 0);
  }

  private static void addTracking(InfoSection section, NodeStats stats) {
    section
        .add("tracking_total_keys", stats.clients().trackedKeys())
        .add("tracking_total_items", stats.clients().trackedItems())
        .add("tracking_total_prefixes", stats.clients().trackedPrefixes())
        .add("unexpected_error_replies", 0)
        .add("total_error_replies", stats.server().errorReplies())
        .add("dump_payload_sanitizations", 0)
        .add("total_reads_processed", stats.server().reads())
        .add("total_writes_processed", stats.server().writes())
        .add("io_threaded_reads_processed", 0)
        .add("io_threaded_writes_processed", 0)
        .add("reply_buffer_shrinks", 0)
        .add("reply_buffer_expands", 0)
        .add("eventloop_cycles", 0)
        .add("eventloop_duration_sum", 0)
        .add("eventloop_duration_cmd_sum", 0)
        .add("instantaneous_eventloop_cycles_per_sec", 0)
        .add("instantaneous_eventloop_duration_usec", 0)
        .add("acl_access_denied_auth", refused(stats, Reason.AUTH))
        .add("acl_access_denied_cmd", refused(stats, Reason.COMMAND))
        .add("acl_access_denied_key", refused(stats, Reason.KEY))
        .add("acl_access_denied_channel", refused(stats, Reason.CHANNEL))
        .add("acl_access_denied_tls_cert", refused(stats, Reason.CERTIFICATE));
  }

  static InfoSection commandStatistics(NodeStats stats) {
    InfoSection section = new InfoSection("Commandstats");
    stats
        .commands()
        .forEach((name, command) ->
            section.add(
                "cmdstat_" + name,
                "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
                command.calls(),
                command.totalMicros(),
                command.calls() == 0 ? 0.0 : (double) command.totalMicros() / command.calls(),
                command.rejectedCalls(),
                command.failedCalls()));
    return section;
  }

  static InfoSection errorStatistics(NodeStats stats) {
    InfoSection section = new InfoSection("Errorstats");
    stats
        .errors()
        .forEach((prefix, count) -> section.add("errorstat_" + prefix, "count=%d", count));
    return section;
  }

  static InfoSection latencyStatistics(NodeStats stats) {
    InfoSection section = new InfoSection("Latencystats");
    Percentiles percentiles = stats.percentiles();
    if (percentiles != null) {
      stats
          .commands()
          .forEach((name, command) -> {
            if (command.calls() > 0) {
              section.addText(
                  "latency_percentiles_usec_" + name, latencies(command.latency(), percentiles));
            }
          });
    }
    return section;
  }

  private static String latencies(LatencyDistribution latency, Percentiles percentiles) {
    return percentiles.values().stream()
        .map(percentile ->
            String.format(
                Locale.ROOT,
                "p%s=%.3f",
                Percentiles.name(percentile),
                latency.percentileNanos(percentile) / 1000.0))
        .collect(Collectors.joining(","));
  }

  static InfoSection keyspace(NodeStats stats) {
    InfoSection section = new InfoSection("Keyspace");
    for (Database database : stats.databases()) {
      if (database.keys() > 0) {
        section.add(
            "db" + database.index(),
            "keys=%d,expires=%d,avg_ttl=%d,subexpiry=%d",
            database.keys(),
            database.expires(),
            database.averageTtlMillis(),
            database.sample().withExpiringFields(database.keys()));
      }
    }
    return section;
  }

  static InfoSection keySizes(NodeStats stats) {
    InfoSection section = new InfoSection("Keysizes");
    for (Database database : stats.databases()) {
      addSizes(section, database, DataType.STRING, "strings_sizes");
      addSizes(section, database, DataType.LIST, "lists_items");
      addSizes(section, database, DataType.SET, "sets_items");
      addSizes(section, database, DataType.SORTED_SET, "zsets_items");
      addSizes(section, database, DataType.HASH, "hashes_items");
    }
    return section;
  }

  private static void addSizes(InfoSection section, Database database, DataType type, String name) {
    String counts =
        database.sample().sizes(type, database.keys()).entrySet().stream()
            .map(each -> powerOfTwo(each.getKey()) + "=" + each.getValue())
            .collect(Collectors.joining(","));
    if (!counts.isEmpty()) {
      section.addText("db" + database.index() + "_distrib_" + name, counts);
    }
  }

  /** 512, 1K, 2K and so on. */
  private static String powerOfTwo(long number) {
    int unit = number == 0 ? 0 : Long.numberOfTrailingZeros(number) / 10;
    return (number >> (10 * unit)) + List.of("", "K", "M", "G", "T", "P", "E").get(unit);
  }

  static InfoSection threads(NodeStats stats) {
    InfoSection section = new InfoSection("Threads");
    for (int i = 0; i < stats.eventLoops().size(); i++) {
      NodeStats.EventLoop loop = stats.eventLoops().get(i);
      section.add(
          "io_thread_" + i,
          "clients=%d,reads=%d,writes=%d",
          loop.clients(),
          loop.reads(),
          loop.writes());
    }
    return section;
  }

  private static long refused(NodeStats stats, Reason reason) {
    return stats.refusals().getOrDefault(reason, 0L);
  }
}
