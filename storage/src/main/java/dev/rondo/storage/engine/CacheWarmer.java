package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.threads.StoreThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the cache across restarts. It first loads the rows that were in memory before the start,
 * the most recently used first, and then saves the list of such rows regularly. Loading never
 * evicts a row, and waits while a client reads from the disk. Close it before its store.
 */
public final class CacheWarmer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CacheWarmer.class);

  static final String FILE = "RECENT";
  static final int STEP_ROWS = 128;

  /** The pause while a client reads from the disk. */
  private static final long PAUSE_MILLIS = 20;

  /** After this time, clients have loaded what they use, and the list is stale. */
  static final Duration MAX_TIME = Duration.ofMinutes(15);

  private static final long SAVE_MILLIS = 60_000;
  private static final int MAX_ROWS = 1 << 21;

  /** Keeps the list small in a small heap. */
  private static final int CACHE_BYTES_PER_ROW = 256;

  /** A key has the same position in all databases. */
  private static final int MAX_ROWS_AT_POSITION = 16;

  private final StoreParts parts;
  private final Path file;
  private final StoreThreads.Serial loader;

  /**
   * Saving locks the index for long, so it must not share the loader's priority, which may be low.
   */
  private final StoreThreads.Serial saver;

  private final Instant staleAt;

  // Used by the loader, then by the saver, and after their end.
  private int next;
  private boolean hasLoaded;
  private long savedActivity = -1;

  CacheWarmer(
      StoreParts parts, Path directory, StoreThreads.Serial loader, StoreThreads.Serial saver) {
    this.parts = parts;
    this.file = directory.resolve(FILE);
    this.loader = loader;
    this.saver = saver;
    this.staleAt = parts.clock.instant().plus(MAX_TIME);
  }

  /** Starts on threads of its own, with the list in a data directory. */
  public static CacheWarmer start(DiskStore store, Path directory) {
    StoreParts parts = store.parts();
    StoreThreads.Serial saver = parts.threads.serial("rondo-cache-saver");
    saver.executeAfter(0, () -> {}); // a thread inherits the priority of the one that starts it
    return new CacheWarmer(parts, directory, parts.threads.serial("rondo-cache-warmer"), saver)
        .start();
  }

  CacheWarmer start() {
    loader.executeAfter(0, () -> load(readList()));
    return this;
  }

  private RecentRows readList() {
    try {
      if (Files.exists(file)) {
        return RecentRows.decode(Files.readAllBytes(file));
      }
    } catch (IOException | StoreException e) {
      LOG.warn("the cache starts empty, because {} is unreadable: {}", file, e.toString());
    }
    return new RecentRows(0);
  }

  private void load(RecentRows list) {
    try {
      if (mayContinue(list) && parts.clock.instant().isBefore(staleAt)) {
        JobAccount account = parts.budget.of(BackgroundJob.WARMING);
        account.charge(() ->
            parts.table.walk(Family.ROWS, rows -> step(list, new RowWalk(rows, parts.unreadable))));
        long pauseMillis = parts.lookup.isReadingDisk() ? PAUSE_MILLIS : 0;
        account.whenDue(() -> loader.executeAfter(pauseMillis, () -> load(list)));
        return;
      }
    } catch (StoreException e) {
      LOG.warn("cache warming failed: {}", e.getMessage());
    }
    if (list.size() > 0) {
      LOG.info("cache warming ended after {} of {} recently used keys", next, list.size());
    }
    hasLoaded = true;
    saveLater();
  }

  private boolean mayContinue(RecentRows list) {
    return next < list.size() && parts.memory.limiter().hasRoom();
  }

  private int step(RecentRows list, RowWalk rows) {
    int end = next + STEP_ROWS;
    for (; next < end && mayContinue(list) && !parts.lookup.isReadingDisk(); next++) {
      long position = list.position(next);
      boolean isAtRow = rows.seek(RowKey.firstAt(position));
      for (int i = 0;
          i < MAX_ROWS_AT_POSITION && isAtRow && RowKey.position(rows.rowKey()) == position;
          i++, isAtRow = rows.next()) {
        Key physical = rows.key();
        if (physical != null) {
          parts.lookup.preload(physical, list.idleSeconds(next));
        }
      }
    }
    return next;
  }

  private void saveLater() {
    saver.executeAfter(
        SAVE_MILLIS,
        () -> {
          saveLater();
          save(parts.budget.of(BackgroundJob.WARMING).steps());
        });
  }

  private void save(JobSteps steps) {
    long activity = parts.lookup.hits() + parts.lookup.misses();
    if (activity == savedActivity || parts.guard.isFull()) {
      return;
    }
    long fitting = 1 + parts.shares.ofRows().allBytes() / CACHE_BYTES_PER_ROW;
    RecentRows list = new RecentRows((int) Math.min(MAX_ROWS, fitting));
    parts
        .memory
        .idleTimes()
        .forEachCached((position, idleSeconds) -> {
          list.add(position, idleSeconds);
          steps.pause();
        });
    try {
      DurableFiles.write(file, list.encode());
      savedActivity = activity;
    } catch (IOException e) {
      LOG.warn("cannot save the list of recently used keys: {}", e.toString());
    }
  }

  /** Saves the list, unless the previous one is still being loaded. */
  @Override
  public void close() {
    loader.close();
    saver.close();
    if (hasLoaded) {
      save(JobSteps.UNLIMITED);
    }
  }
}
