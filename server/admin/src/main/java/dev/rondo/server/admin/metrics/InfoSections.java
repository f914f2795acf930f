package dev.rondo.server.admin.metrics;

import dev.rondo.server.admin.metrics.NodeStats.Node;
import dev.rondo.server.edge.tls.TlsReport;
import dev.rondo.storage.store.Compression;
import java.util.stream.Collectors;

/**
 * The sections of INFO on a node's identity and resources: server, clients, memory, replication,
 * cpu.
 */
final class InfoSections {
  private static final long MICROS_A_SECOND = 1_000_000L;
  private static final long SECONDS_A_DAY = 86_400;

  private InfoSections() {}

  static InfoSection server(NodeStats stats, boolean showsCluster) {
    Node node = stats.node();
    long upSeconds = stats.nowMicros() / MICROS_A_SECOND - node.startedMillis() / 1000;
    int hz = stats.limits().hz();
    InfoSection section = new InfoSection("Server");
    section
        .addText("redis_version", stats.limits().redisVersion())
        .addText("redis_git_sha1", "00000000")
        .add("redis_git_dirty", 0)
        .add("redis_build_id", 0)
        .addText("redis_mode", showsCluster ? "cluster" : "standalone")
        .addText("rondo_version", node.version())
        .addText("os", node.os())
        .add("arch_bits", 64)
        .addText("monotonic_clock", "POSIX clock_gettime")
        .addText("multiplexing_api", node.transport())
        .addText("atomicvar_api", "java")
        .addText("gcc_version", "0.0.0")
        .add("process_id", node.pid())
        .addText("process_supervised", "no")
        .addText("run_id", node.runId())
        .add("tcp_port", node.port())
        .add("server_time_usec", stats.nowMicros())
        .add("uptime_in_seconds", upSeconds)
        .add("uptime_in_days", upSeconds / SECONDS_A_DAY)
        .add("hz", hz)
        .add("configured_hz", hz)
        .add("lru_clock", stats.nowMicros() / MICROS_A_SECOND & 0xffffff)
        .addText("executable", node.executable())
        .addText("config_file", node.configFile())
        .add("io_threads_active", node.eventLoops() > 1 ? 1 : 0);
    if (node.port() != 0) {
      section.addText("listener0", listener("tcp", node, node.port()));
    }
    if (!node.unixSocket().isEmpty()) {
      section.addText("listener1", "name=unix,bind=" + node.unixSocket());
    }
    if (node.tlsPort() != 0) {
      section.addText("listener2", listener("tls", node, node.tlsPort()));
    }
    return section;
  }

  private static String listener(String name, Node node, int port) {
    String addresses =
        node.bindAddresses().stream()
            .map(address -> "bind=" + address + ",")
            .collect(Collectors.joining());
    return "name=" + name + "," + addresses + "port=" + port;
  }

  /** The fields are those of Valkey; Redis has none. */
  static InfoSection tls(NodeStats stats) {
    InfoSection section = new InfoSection("TLS");
    TlsReport certificates = stats.certificates();
    if (certificates != null) {
      addCertificate(section, "server", certificates.server(), stats);
      addCertificate(section, "client", certificates.client(), stats);
      if (certificates.authority() != null) {
        addCertificate(section, "ca", certificates.authority(), stats);
      }
    }
    return section;
  }

  private static void addCertificate(
      InfoSection section, String role, TlsReport.Certificate certificate, NodeStats stats) {
    long nowSeconds = stats.nowMicros() / MICROS_A_SECOND;
    section
        .addText("tls_" + role + "_cert_serial", certificate.serial())
        .add(
            "tls_" + role + "_cert_expires_in_seconds",
            Math.max(0, certificate.expiry().getEpochSecond() - nowSeconds));
  }

  static InfoSection cluster(NodeStats stats, boolean showsCluster) {
    InfoSection section = new InfoSection("Cluster").add("cluster_enabled", showsCluster ? 1 : 0);
    return stats.node().isMember() && !showsCluster
        ? section.add("rondo_as_one_server", 1)
        : section;
  }

  static InfoSection clients(NodeStats stats) {
    return new InfoSection("Clients")
        .add("connected_clients", stats.clients().connected())
        .add("cluster_connections", 0)
        .add("maxclients", stats.limits().maxclients())
        .add("client_recent_max_input_buffer", 0)
        .add("client_recent_max_output_buffer", 0)
        .add("blocked_clients", stats.clients().blocked())
        .add("tracking_clients", stats.clients().tracking())
        .add("clients_in_timeout_table", 0)
        .add("total_blocking_keys", stats.clients().blockingKeys())
        .add("total_blocking_keys_on_nokey", 0)
        .add("pubsub_clients", stats.clients().subscribers())
        .add("watching_clients", stats.clients().watching())
        .add("total_watched_keys", stats.clients().watchedKeys());
  }

  static InfoSection memory(NodeStats stats) {
    InfoSection section = new InfoSection("Memory");
    addUse(section, stats);
    addScripts(section, stats.scripts());
    addRatios(section, stats);
    addCompression(section, stats.store().compression());
    return section
        .add("mem_not_counted_for_evict", 0)
        .add("mem_replication_backlog", 0)
        .add("mem_total_replication_buffers", 0)
        .add("mem_clients_slaves", 0)
        .add("mem_clients_normal", stats.clients().memoryBytes())
        .add("mem_cluster_links", 0)
        .add("mem_aof_buffer", 0)
        .addText("mem_allocator", "java")
        .add("active_defrag_running", 0)
        .add("lazyfree_pending_objects", 0)
        .add("lazyfreed_objects", 0)
        .add("allocator_muzzy", 0)
        .add("mem_overhead_db_hashtable_rehashing", 0)
        .add("mem_replica_full_sync_buffer", 0)
        .add("used_memory_peak_time", peakMillis(stats) / 1000)
        .add("mem_cluster_slot_migration_output_buffer", 0)
        .add("mem_cluster_slot_migration_input_buffer", 0)
        .add("mem_cluster_slot_migration_input_buffer_peak", 0);
  }

  private static void addCompression(InfoSection section, Compression.Stats compression) {
    section
        .add("rondo_compression_ratio", "%.2f", compression.ratio())
        .add("rondo_compression_saved_bytes", compression.savedBytes())
        .add("rondo_compression_dictionaries", compression.dictionaries())
        .add("rondo_compression_current_dictionary", compression.currentDictionary())
        .add("rondo_compression_rewrite_in_progress", compression.isRewriting() ? 1 : 0);
  }

  private static long peakMillis(NodeStats stats) {
    return stats.usedMemoryBytes() > stats.server().peakMemoryBytes()
        ? stats.nowMicros() / 1000
        : stats.server().peakMemoryMillis();
  }

  private static void addUse(InfoSection section, NodeStats stats) {
    long used = stats.usedMemoryBytes();
    long peak = Math.max(used, stats.server().peakMemoryBytes());
    long data =
        stats.store().cacheBytes()
            + stats.store().memtableBytes()
            + stats.store().blockCacheBytes();
    // alerts divide used_memory by maxmemory, which limits the stored data
    long limited = stats.data().maxmemory() > 0 ? stats.data().bytes() : used;
    section
        .addMemory("used_memory", limited)
        .addMemory("used_memory_rss", stats.process().residentBytes())
        .addMemory("used_memory_peak", peak)
        .add("used_memory_peak_perc", "%.2f%%", 100.0 * ratio(used, peak))
        .add("used_memory_overhead", Math.max(0, used - data))
        .add("used_memory_startup", 0)
        .add("used_memory_dataset", Math.min(used, data))
        .add("used_memory_dataset_perc", "%.2f%%", 100.0 * ratio(Math.min(used, data), used))
        .add("allocator_allocated", used)
        .add("allocator_active", activeBytes(stats))
        .add("allocator_resident", stats.process().residentBytes())
        .addMemory("total_system_memory", stats.process().machineBytes());
  }

  private static void addScripts(InfoSection section, NodeStats.Scripts scripts) {
    section
        .add("used_memory_lua", 0)
        .add("used_memory_vm_eval", 0)
        .addText("used_memory_lua_human", "0B")
        .add("used_memory_scripts_eval", scripts.cachedBytes())
        .add("number_of_cached_scripts", scripts.cached())
        .add("number_of_functions", scripts.functions())
        .add("number_of_libraries", scripts.libraries())
        .add("used_memory_vm_functions", 0)
        .addMemory("used_memory_vm_total", 0)
        .add("used_memory_functions", scripts.libraryBytes())
        .addMemory("used_memory_scripts", scripts.cachedBytes() + scripts.libraryBytes());
  }

  private static void addRatios(InfoSection section, NodeStats stats) {
    long used = stats.usedMemoryBytes();
    long active = activeBytes(stats);
    long resident = stats.process().residentBytes();
    section
        .addMemory("maxmemory", stats.data().maxmemory())
        .addText("maxmemory_policy", stats.data().maxmemoryPolicy())
        .add("maxmemory_used", stats.data().bytes())
        .add("maxmemory_in_force", stats.data().isLimitInForce() ? 1 : 0)
        .add("allocator_frag_ratio", "%.2f", ratio(active, used))
        .add("allocator_frag_bytes", active - used)
        .add("allocator_rss_ratio", "%.2f", ratio(resident, active))
        .add("allocator_rss_bytes", resident - active)
        .add("rss_overhead_ratio", "%.2f", 1.0)
        .add("rss_overhead_bytes", 0)
        .add("mem_fragmentation_ratio", "%.2f", ratio(resident, used))
        .add("mem_fragmentation_bytes", resident - used);
  }

  /** Committed memory: the heap including its unused part, direct buffers, and RocksDB. */
  private static long activeBytes(NodeStats stats) {
    return stats.process().heapCommittedBytes()
        + stats.process().directBytes()
        + NodeStats.rocksBytes(stats.store());
  }

  private static double ratio(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }

  static InfoSection replication(NodeStats stats) {
    return new InfoSection("Replication")
        .addText("role", "master")
        .add("connected_slaves", 0)
        .addText("master_failover_state", "no-failover")
        .addText("master_replid", stats.node().runId())
        .addText("master_replid2", "0".repeat(40))
        .add("master_repl_offset", 0)
        .add("second_repl_offset", -1)
        .add("repl_backlog_active", 0)
        .add("repl_backlog_size", 0)
        .add("repl_backlog_first_byte_offset", 0)
        .add("repl_backlog_histlen", 0);
  }

  static InfoSection cpu(NodeStats stats) {
    return new InfoSection("CPU")
        .add("used_cpu_sys", "%.6f", stats.process().systemCpuSeconds())
        .add("used_cpu_user", "%.6f", stats.process().userCpuSeconds())
        .add("used_cpu_sys_children", "%.6f", 0.0)
        .add("used_cpu_user_children", "%.6f", 0.0)
        .add("used_cpu_sys_main_thread", "%.6f", 0.0)
        .add("used_cpu_user_main_thread", "%.6f", 0.0);
  }
}
