package dev.rondo.server.admin.metrics;

import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.config.Percentiles;
import dev.rondo.server.edge.tls.TlsReport;
import dev.rondo.storage.store.StoreStatistics;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything INFO reports about a node, taken at one moment.
 *
 * @param node which node this is
 * @param nowMicros the time, microseconds since 1970
 * @param clients the client counts
 * @param limits settings that INFO repeats
 * @param data what is stored, and its limit
 * @param process the process's resource usage
 * @param server totals and rates
 * @param store the store's statistics
 * @param saves the copies of the data that SAVE and BGSAVE wrote
 * @param scripts the cached scripts and the libraries of functions
 * @param commands by command
 * @param errors by the first word of the error
 * @param refusals ACL denials, by kind
 * @param percentiles which percentiles of latency to show; null when latencies are not tracked
 * @param databases those that hold keys, ordered by number
 * @param eventLoops those that serve clients
 * @param certificates for TLS; null when it is not used
 */
public record NodeStats(
    Node node,
    long nowMicros,
    Clients clients,
    Limits limits,
    StoredData data,
    ProcessStats process,
    ServerStats server,
    StoreStatistics store,
    Saves saves,
    Scripts scripts,
    SortedMap<String, CommandStats> commands,
    SortedMap<String, Long> errors,
    Map<AccessLog.Reason, Long> refusals,
    @Nullable Percentiles percentiles,
    List<Database> databases,
    List<EventLoop> eventLoops,
    @Nullable TlsReport certificates) {

  /**
   * What does not change while a node runs.
   *
   * @param version this program's version
   * @param os the operating system's name, version and architecture
   * @param runId 40 hexadecimal digits, new at each start
   * @param pid the process's number
   * @param port the port clients reach; 0 when it listens on a Unix socket alone
   * @param tlsPort that of clients that use TLS; 0 for none
   * @param bindAddresses where it listens, as configured
   * @param unixSocket the path of a socket it listens on as well, or empty
   * @param startedMillis when it started, milliseconds since 1970
   * @param transport the network layer in use: epoll, nio
   * @param eventLoops threads that serve clients
   * @param executable what was started
   * @param configFile the config file's path, or empty
   * @param clusterEnabled whether its client port reports that it is one of a cluster
   * @param isMember whether it is one, even if it presents the cluster as one server
   */
  public record Node(
      String version,
      String os,
      String runId,
      long pid,
      int port,
      int tlsPort,
      List<String> bindAddresses,
      String unixSocket,
      long startedMillis,
      String transport,
      int eventLoops,
      String executable,
      String configFile,
      boolean clusterEnabled,
      boolean isMember) {}

  /**
   * The numbers of clients.
   *
   * @param connected clients
   * @param blocked clients waiting in a blocking command
   * @param blockingKeys keys that are waited for
   * @param tracking clients with client-side caching
   * @param pubsubChannels channels with subscribers
   * @param pubsubPatterns patterns with subscribers
   * @param pubsubShardChannels shard channels with subscribers
   * @param trackedKeys keys that those clients have read
   * @param trackedItems tracked (key, client) pairs
   * @param trackedPrefixes prefixes of keys that clients track
   * @param subscribers clients with a subscription
   * @param watching clients that watch a key
   * @param watchedKeys different keys that they watch
   * @param memoryBytes all that clients make this node hold
   */
  public record Clients(
      long connected,
      long blocked,
      long blockingKeys,
      long tracking,
      long pubsubChannels,
      long pubsubPatterns,
      long pubsubShardChannels,
      long trackedKeys,
      long trackedItems,
      long trackedPrefixes,
      long subscribers,
      long watching,
      long watchedKeys,
      long memoryBytes) {}

  /** Settings that INFO repeats; names as in the config. */
  public record Limits(int maxclients, int hz, String redisVersion) {}

  /**
   * What is stored, and its limit.
   *
   * @param bytes the size of the keys and values in all databases
   * @param maxmemory the setting; 0 for no limit
   * @param maxmemoryPolicy the setting
   * @param isLimitInForce false while an older store waits for {@code maxmemory} to be confirmed
   * @param exceededMillis for how long the data was above a limit since start
   * @param exceededNowMillis for how long they have been now; 0 when they are not
   */
  public record StoredData(
      long bytes,
      long maxmemory,
      String maxmemoryPolicy,
      boolean isLimitInForce,
      long exceededMillis,
      long exceededNowMillis) {}

  /**
   * What SAVE, BGSAVE and BGREWRITEAOF did.
   *
   * @param inProgress whether a copy is being written
   * @param lastSavedMillis when the last one was complete, milliseconds since 1970; when the node
   *     started if there is none
   * @param lastSucceeded false when the last attempt failed
   * @param lastTookMillis how long the last attempt took, -1 for none
   * @param startedMillis when the one in progress was begun, -1 for none
   * @param count how many were completed since the node started
   * @param failuresInARow how many attempts have failed since the last success
   * @param unsavedChanges rows that were written since the last copy was begun
   * @param isRewritingLog whether BGREWRITEAOF is running
   * @param logRewrites how often it was started
   * @param logRewriteFailuresInARow how often it has failed since its last success
   */
  public record Saves(
      boolean inProgress,
      long lastSavedMillis,
      boolean lastSucceeded,
      long lastTookMillis,
      long startedMillis,
      long count,
      long failuresInARow,
      long unsavedChanges,
      boolean isRewritingLog,
      long logRewrites,
      long logRewriteFailuresInARow) {}

  /** The cached scripts, and the libraries of functions. The sizes are those of their texts. */
  public record Scripts(
      long cached, long cachedBytes, long libraries, long functions, long libraryBytes) {}

  /**
   * One logical database.
   *
   * @param index its number
   * @param keys keys it holds
   * @param expires keys of those that expire
   * @param averageTtlMillis how long those have left on average, 0 when unknown
   * @param sample a recent one of its keys
   */
  public record Database(
      int index, long keys, long expires, long averageTtlMillis, KeySample sample) {}

  /** The clients of one event loop, and how often it has read from and written to clients. */
  public record EventLoop(long clients, long reads, long writes) {}

  public NodeStats {
    databases = List.copyOf(databases);
    eventLoops = List.copyOf(eventLoops);
  }

  /** Memory in use: the heap, direct buffers, and RocksDB's caches and buffers. */
  public long usedMemoryBytes() {

    return process.heapUsedBytes() + process.directBytes() + rocksBytes(store);
  }

  /** The memory of RocksDB's caches and buffers. */
  public static long rocksBytes(StoreStatistics store) {
    return store.memtableBytes() + store.blockCacheBytes() + store.tableReaderBytes();
  }
}
