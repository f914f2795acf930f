/**
 * The store on disk. Every change is written to the commit log first; changed rows are written to
 * the table, which is RocksDB, later. No other package may use RocksDB. Only {@link
 * dev.rondo.storage.rocksdb.RocksStore} and the types needed to open it are public.
 *
 * <p><b>A change</b> takes its key's lock ({@code StripedLocks}) and finds the row ({@code
 * RowLookup}: changed rows, cache, RocksDB). The {@code RowChange} is appended to the {@code
 * OpenBatch} and becomes visible to readers in {@code ChangedRows}. When an event loop commits,
 * {@code CommitQueue} writes the open batch to the log ({@code LogSink}). Operations that must read
 * from the disk run on the store's own threads ({@code StoreThreads}).
 *
 * <p><b>The table:</b> when enough changed rows are in memory, {@code TableWriter} writes them to
 * RocksDB and deletes the log files that are no longer needed. After a crash {@code LogReplay}
 * reads the remaining log.
 *
 * <p><b>In the background</b> {@code ExpirySweeper} purges expired keys, {@code DatabasePurger}
 * flushed databases, {@code LogSyncer} forces the log to disk once a second, and {@code DiskGuard}
 * watches the free space.
 *
 * <p><b>Hints</b> are in {@code HintLog}, with one {@code TargetHints} for each node. They go
 * through the open batch, too.
 *
 * <p><b>Lock order:</b> the table writer's lock, the commit lock, key locks in ascending order, the
 * lock of a target's hints, the lock of the open batch. No thread waits for a commit while it holds
 * a key lock.
 *
 * <p>In this module it may use {@code bytes}, {@code entry}, {@code files}, {@code hint}, {@code
 * key}, {@code log}, {@code store}, {@code tree} and {@code version}.
 */
@NullMarked
package dev.rondo.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
