package dev.rondo.storage.table;

import java.util.ArrayList;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;

/**
 * The configuration of RocksDB: level compaction, LZ4, 64 MB write buffers, and a common memory
 * limit for blocks, indexes, filters and write buffers. A column family that is only read in order
 * has no filters. Owns the native objects that the options refer to.
 */
final class RocksOptions implements AutoCloseable {
  private static final long MB = 1L << 20;
  private static final long MEMTABLE_BYTES = 64 * MB;
  private static final long LOG_MEMTABLE_BYTES = 8 * MB;

  private static final int MAX_OPEN_FILES = 512;
  private static final int BLOOM_BITS = 10;
  private static final int LEVEL_0_FILES = 16;
  private static final int LEVEL_0_FILES_OF_HEADS = 12;

  /**
   * The most that the first level of bodies holds. A file of level 0 has only some hundred
   * kilobytes of references, and each compaction of these files rewrites the first level.
   */
  private static final long LEVEL_1_BYTES = 32 * MB;

  /**
   * A file is compacted at once if nearly all rows in a window of this size are deletions: a scan
   * would step over each of them.
   */
  private static final int DELETION_WINDOW = 10_000;

  /** Four sessions of 2 KB: with one or two in a block, compaction mostly handles blocks. */
  private static final long BLOCK_BYTES = 8 << 10;

  private static final long REFERENCE_BLOCK_BYTES = 4 << 10;

  /** The allocator reuses blocks of this size; larger ones come from the system page by page. */
  private static final long ARENA_BLOCK_BYTES = 256 << 10;

  private final List<AutoCloseable> natives = new ArrayList<>();
  private final Cache blockCache;
  private final DBOptions database;
  private final ColumnFamilyOptions columnFamily;
  private final ColumnFamilyOptions entryFamily;
  private final ColumnFamilyOptions bodyFamily;
  private final ColumnFamilyOptions pageFamily;
  private final ColumnFamilyOptions indexFamily;
  private final ColumnFamilyOptions logFamily;

  RocksOptions(long memoryBytes) {
    blockCache = own(new LRUCache(memoryBytes, -1, false, 0.2));
    long memtables = Math.clamp(memoryBytes / 4, MB, MEMTABLE_BYTES);
    database = own(databaseOptions(memoryBytes, memtables));
    columnFamily = own(columnFamilyOptions(memtables));
    entryFamily = own(entryFamilyOptions());
    bodyFamily = own(bodyFamilyOptions(memtables));
    // a page that is looked up exists, so the last level needs no filters
    pageFamily = own(new ColumnFamilyOptions(columnFamily).setOptimizeFiltersForHits(true));
    indexFamily = own(unfilteredOptions(memtables));
    logFamily = own(unfilteredOptions(Math.min(LOG_MEMTABLE_BYTES, memtables)));
  }

  private DBOptions databaseOptions(long memoryBytes, long memtableBytes) {
    WriteBufferManager writeBuffers =
        own(new WriteBufferManager(Math.max(2 * memtableBytes, memoryBytes / 2), blockCache));
    return new DBOptions()
        .setCreateMissingColumnFamilies(true)
        .setMaxBackgroundJobs(Math.max(2, Runtime.getRuntime().availableProcessors() / 2))
        .setBytesPerSync(MB)
        .setWriteBufferManager(writeBuffers)
        // rows, their pages and their places in the expiry index reach the disk together
        .setAtomicFlush(true)
        // a directory of format 1 has its latest writes in RocksDB's own log
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setMaxOpenFiles(MAX_OPEN_FILES)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(4 * MB)
        .setKeepLogFileNum(4)
        .setStatsDumpPeriodSec(0);
  }

  private ColumnFamilyOptions columnFamilyOptions(long memtableBytes) {
    return commonOptions(memtableBytes)
        // most look-ups in a write buffer are for keys that are not in it
        .setMemtablePrefixBloomSizeRatio(0.02)
        .setMemtableWholeKeyFiltering(true)
        .setTableFormatConfig(filteredTable());
  }

  /** RocksDB's Java interface has this setting only in the options of a whole database. */
  private ColumnFamilyOptions entryFamilyOptions() {
    Options all = own(new Options(database, columnFamily));
    all.setTablePropertiesCollectorFactory(
        List.of(
            own(
                TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    DELETION_WINDOW, DELETION_WINDOW / 100 * 98, 0))));
    return new ColumnFamilyOptions(all)
        // each file of level 0 may have a head of every session, over which a scan has to step
        .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES_OF_HEADS)
        // the upper levels have the heads of touched sessions, which are soon replaced
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
  }

  /** Bodies are in blob files, which compaction copies only as {@link BlobGarbage} decides. */
  private ColumnFamilyOptions bodyFamilyOptions(long memtableBytes) {
    return new ColumnFamilyOptions(columnFamily)
        .setOptimizeFiltersForHits(true)
        .setMaxBytesForLevelBase(LEVEL_1_BYTES)
        // the blocks have only references, which compress little, and a cold read needs one of them
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setTableFormatConfig(filteredTable().setBlockSize(REFERENCE_BLOCK_BYTES))
        .setEnableBlobFiles(true)
        .setMinBlobSize(0)
        .setBlobFileSize(2 * memtableBytes)
        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
        .setBlobGarbageCollectionForceThreshold(BlobGarbage.MAX_SHARE);
  }

  private ColumnFamilyOptions unfilteredOptions(long memtableBytes) {
    return commonOptions(memtableBytes).setTableFormatConfig(table());
  }

  private static ColumnFamilyOptions commonOptions(long memtableBytes) {
    return new ColumnFamilyOptions()
        .setCompactionStyle(CompactionStyle.LEVEL)
        .setLevelCompactionDynamicLevelBytes(true)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        // a generation of changed rows fills several files, of which a read needs one
        .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES)
        .setLevel0SlowdownWritesTrigger(LEVEL_0_FILES + 12)
        .setLevel0StopWritesTrigger(LEVEL_0_FILES + 28)
        .setMaxBytesForLevelBase(LEVEL_0_FILES * memtableBytes)
        .setWriteBufferSize(memtableBytes)
        .setMaxWriteBufferNumber(4)
        .setArenaBlockSize(Math.min(ARENA_BLOCK_BYTES, memtableBytes / 8))
        // a test suite flushes its databases thousands of times, each with a range deletion
        .setMemtableMaxRangeDeletions(1000);
  }

  private BlockBasedTableConfig filteredTable() {
    return table().setFilterPolicy(own(new BloomFilter(BLOOM_BITS)));
  }

  private BlockBasedTableConfig table() {
    return new BlockBasedTableConfig()
        .setBlockCache(blockCache)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinL0FilterAndIndexBlocksInCache(true)
        // the whole index of a file of well compressed rows does not fit the cache, and would be
        // read again for each row
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setPinTopLevelIndexAndFilter(true)
        .setBlockSize(BLOCK_BYTES)
        .setFormatVersion(5);
  }

  private <T extends AutoCloseable> T own(T nativeObject) {
    natives.add(nativeObject);
    return nativeObject;
  }

  DBOptions database() {
    return database;
  }

  ColumnFamilyOptions of(Family family) {
    return switch (family) {
      case ROWS -> entryFamily;
      case BODIES -> bodyFamily;
      case PAGES -> pageFamily;
      case HINTS -> logFamily;
      case EXPIRY -> indexFamily;
      case META -> columnFamily;
    };
  }

  Cache blockCache() {
    return blockCache;
  }

  /** Frees the native objects, those that refer to others first. */
  @Override
  public void close() {
    for (int i = natives.size() - 1; i >= 0; i--) {
      try {
        natives.get(i).close();
      } catch (Exception e) {
        throw new IllegalStateException("closing a native object does not fail", e);
      }
    }
  }
}
