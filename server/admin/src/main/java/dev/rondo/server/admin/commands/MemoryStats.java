package dev.rondo.server.admin.commands;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.admin.metrics.NodeStats.Database;
import dev.rondo.server.admin.metrics.ProcessStats;
import dev.rondo.storage.store.StoreStatistics;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The statistics of MEMORY STATS under Redis's names, in its order. Fields that do not apply to
 * Rondo are 0. Values are {@link Long}, {@link Double}, or a map of the same.
 */
record MemoryStats(Map<String, Object> stats) {
  private static final double PERCENT = 100;

  static MemoryStats of(NodeStats node) {
    Map<String, Object> all = new LinkedHashMap<>();
    addUse(all, node);
    addDataset(all, node);
    addRatios(all, node);
    return new MemoryStats(all);
  }

  private static void addUse(Map<String, Object> all, NodeStats node) {
    long used = node.usedMemoryBytes();
    all.put("peak.allocated", Math.max(used, node.server().peakMemoryBytes()));
    all.put("total.allocated", used);
    for (String absent :
        new String[] {
          "startup.allocated",
          "replication.backlog",
          "clients.slaves",
          "clients.normal",
          "cluster.links",
          "aof.buffer",
          "lua.caches",
          "functions.caches"
        }) {
      all.put(absent, 0L);
    }
    for (Database database : node.databases()) {
      if (database.keys() > 0) {
        Map<String, Object> overhead = new LinkedHashMap<>();
        overhead.put("overhead.hashtable.main", 0L);
        overhead.put("overhead.hashtable.expires", 0L);
        overhead.put("overhead.hashtable.slot-to-keys", 0L);
        all.put("db." + database.index(), overhead);
      }
    }
  }

  private static void addDataset(Map<String, Object> all, NodeStats node) {
    long used = node.usedMemoryBytes();
    long dataset = Math.min(used, datasetBytes(node.store()));
    long keys = node.databases().stream().mapToLong(Database::keys).sum();
    all.put("overhead.total", used - dataset);
    all.put("keys.count", keys);
    all.put("keys.bytes-per-key", keys == 0 ? 0 : used / keys);
    all.put("dataset.bytes", dataset);
    all.put("dataset.percentage", PERCENT * ratio(dataset, used));
    all.put(
        "peak.percentage", PERCENT * ratio(used, Math.max(used, node.server().peakMemoryBytes())));
  }

  private static void addRatios(Map<String, Object> all, NodeStats node) {
    ProcessStats process = node.process();
    long used = node.usedMemoryBytes();
    long active = used - process.heapUsedBytes() + process.heapCommittedBytes();
    long resident = process.residentBytes();
    all.put("allocator.allocated", used);
    all.put("allocator.active", active);
    all.put("allocator.resident", resident);
    all.put("allocator-fragmentation.ratio", ratio(active, used));
    all.put("allocator-fragmentation.bytes", active - used);
    all.put("allocator-rss.ratio", ratio(resident, active));
    all.put("allocator-rss.bytes", resident - active);
    all.put("rss-overhead.ratio", 1.0);
    all.put("rss-overhead.bytes", 0L);
    all.put("fragmentation", ratio(resident, used));
    all.put("fragmentation.bytes", resident - used);
  }

  /** Copies of data in memory: caches and write buffers. */
  private static long datasetBytes(StoreStatistics store) {
    return store.cacheBytes() + store.memtableBytes() + store.blockCacheBytes();
  }

  private static double ratio(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }

  void writeTo(ReplyWriter out) {
    write(stats, out);
  }

  private static void write(Map<?, ?> stats, ReplyWriter out) {
    out.map(stats.size());
    stats.forEach((name, value) -> {
      out.bulk(name.toString());
      switch (value) {
        case Long integer -> out.integer(integer);
        case Double real -> out.real(real);
        case Map<?, ?> nested -> write(nested, out);
        default -> throw new IllegalStateException(name + " is not a statistic: " + value);
      }
    });
  }
}
