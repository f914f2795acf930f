package dev.rondo.cluster.simulation;

import dev.rondo.storage.commit.DiskGuard;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.StoreLimits;
import dev.rondo.storage.engine.StoreResources;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.log.DiskReserve;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.threads.PlatformThreads;
import dev.rondo.storage.writebehind.TableLimits;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Random;

/**
 * Real stores, with real threads, whose table and logs are on the heap. They are for tests that do
 * not look at files: opening RocksDB takes longer than most of these tests.
 */
public final class HeapStores {
  private static final int DATABASES = 16;

  /** Short, because each append copies the file. */
  private static final long BODY_FILE_BYTES = 64 << 10;

  private HeapStores() {}

  /**
   * Opens an empty store.
   *
   * @param seed decides the store's actor
   */
  public static DiskStore open(long cacheBytes, InstantSource clock, long seed) {
    Random random = new Random(seed);
    Path unused = Path.of("");
    return DiskStore.open(
        new StoreSettings(unused, DATABASES, StoreSettings.Fsync.NO, cacheBytes, 1, 0, 1),
        new StoreResources(
            random.nextLong(),
            random.nextLong(),
            clock,
            new SimTable(() -> false),
            format -> format,
            new SimLog(),
            new SimBodyFiles(),
            new DiskGuard(0, () -> Long.MAX_VALUE, new DiskReserve(unused, 0)),
            (_, _) -> {},
            new PlatformThreads(1),
            new StoreLimits(
                TableLimits.of(cacheBytes),
                BODY_FILE_BYTES,
                TreeElements.MIN_ELEMENTS,
                StoreLimits.MIN_SAMPLES),
            () -> "the only boot"),
        ExpiryRules.NONE,
        sink -> sink);
  }
}
