package dev.rondo.server.node;

import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.ring.TopologyCodec;
import dev.rondo.server.command.scripting.functions.Libraries;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.ThreadPlan;
import dev.rondo.server.keyspace.expiry.ExpiredKeys;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.MetadataFiles;
import dev.rondo.server.metadata.MetadataMigration;
import dev.rondo.server.process.Resources;
import dev.rondo.server.process.WholeFile;
import dev.rondo.storage.engine.CacheWarmer;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.OnLoss;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.store.Compression;
import dev.rondo.storage.store.HintLimits;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.version.HybridClock;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * What a node keeps in its data directory.
 *
 * @param replica the keys in the store, with their versions
 * @param expired reports the keys that the store's sweeper removes
 * @param libraries the Lua functions
 */
record NodeData(
    DiskStore store, Replica replica, ExpiredKeys expired, Metadata metadata, Libraries libraries) {
  /**
   * Opens the directory.
   *
   * @throws dev.rondo.storage.StoreException when it cannot be used
   */
  static NodeData open(Config config, MemoryPlan memory, InstantSource clock, Resources resources) {
    // in a cluster, deleted and expired keys stay as tombstones until all replicas have these
    boolean alone = !ClusterSettings.isCluster(config);
    ExpiredKeys expired = new ExpiredKeys();
    ExpiryRules extras = new ExpiryRules((_, _) -> alone, expired);
    DiskStore store =
        resources.add(
            DiskStore.open(
                settings(config, memory), clock, new SecureRandom(), extras, onLoss(config)),
            DiskStore::close);
    store.pauseExpiry(!alone); // until the nodes agree on the time
    config.onChange(StorageSettings.APPENDFSYNC, store::setFsync);
    configureCompression(store.compression(), config);
    Replica replica =
        new Replica(
            store,
            clock,
            new HybridClock(clock),
            alone ? Deletions.PURGE : Deletions.KEEP_TOMBSTONE,
            new ClockPruning(
                config.get(ClusterSettings.CLOCK_MAX_ACTORS),
                config.get(ClusterSettings.CLOCK_PRUNE_AGE) * 1000L));
    MetadataMigration.run(config.get(StorageSettings.DIR));
    MetadataFiles files = new MetadataFiles(config.get(StorageSettings.DIR));
    Metadata metadata = new Metadata(files, replica::nextHybridTime, store.actor());
    Libraries libraries = new Libraries(metadata);

    resources.add(CacheWarmer.start(store, config.get(StorageSettings.DIR)), CacheWarmer::close);
    return new NodeData(store, replica, expired, metadata, libraries);
  }

  /** From now on, flushes can be undone for the configured time. */
  void retainFlushes(Config config) {
    Consumer<Integer> retain = seconds -> store.flushedRows().retainFor(seconds * 1000L);
    retain.accept(config.get(StorageSettings.FLUSH_UNDO_TIME));
    config.onChange(StorageSettings.FLUSH_UNDO_TIME, retain);
  }

  private static void configureCompression(Compression compression, Config config) {
    Runnable apply =
        () -> {
          if (config.get(StorageSettings.COMPRESSION)) {
            compression.enable(
                Duration.ofSeconds(config.get(StorageSettings.COMPRESSION_DICTIONARY_LIFETIME)));
          } else {
            compression.disable();
          }
        };
    apply.run();
    config.onChange(StorageSettings.COMPRESSION, _ -> apply.run());
    config.onChange(StorageSettings.COMPRESSION_DICTIONARY_LIFETIME, _ -> apply.run());
  }

  private static OnLoss onLoss(Config config) {
    boolean isCluster = ClusterSettings.isCluster(config);
    boolean heals = isCluster && hasOtherReplicas(config);
    return new OnLoss(heals || config.get(StorageSettings.ACCEPT_LOST_DATA), isCluster);
  }

  /** If the ring itself is lost, only the settings are left to go by. */
  private static boolean hasOtherReplicas(Config config) {
    byte[] ring = WholeFile.ring(config.get(StorageSettings.DIR)).load();
    boolean hasOtherNodes =
        ring == null
            ? !config.get(ClusterSettings.SEEDS).isEmpty()
            : TopologyCodec.decode(ring).ring().nodes().size() > 1;
    return hasOtherNodes && config.get(ClusterSettings.REPLICAS) > 1;
  }

  private static StoreSettings settings(Config config, MemoryPlan memory) {
    return new StoreSettings(
        config.get(StorageSettings.DIR).toAbsolutePath(),
        config.get(StorageSettings.DATABASES),
        config.get(StorageSettings.APPENDFSYNC),
        memory.keptRowBytes(),
        memory.lentRowBytes(),
        memory.blockCacheBytes(),
        StorageSettings.minFreeDisk(config),
        ThreadPlan.readThreads(config, Runtime.getRuntime().availableProcessors(), memory),
        HintLimits.DEFAULT);
  }
}
