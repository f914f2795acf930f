package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.threads.StoreThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheWarmerTest {
  private static final int SESSIONS = 2000;
  private static final int RECENT = 100;
  private static final long HOUR = 3_600_000;
  private static final String VALUE = "v".repeat(2000);

  @TempDir Path directory;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  private TestStore open(int cacheMegabytes) {
    return TestStore.open(
        TestStore.settings(directory, Fsync.NO, cacheMegabytes << 20), ExpiryRules.NONE);
  }

  private CacheWarmer warmer(TestStore store) {
    tasks.clear();
    StoreThreads.Serial manual =
        new StoreThreads.Serial() {
          @Override
          public void executeAfter(long millis, Runnable task) {
            tasks.add(task);
          }

          @Override
          public void close() {
            tasks.clear();
          }
        };
    return new CacheWarmer(store.store.parts(), directory, manual, manual).start();
  }

  private void run(int steps) {
    for (int i = 0; i < steps; i++) {
      tasks.remove().run();
    }
  }

  /** As in a crash, the warmer is not closed. */
  private void useSessions() {
    try (TestStore store = open(64)) {
      for (int i = 0; i < SESSIONS; i++) {
        store.set("s" + i, VALUE);
        store.store.setIdleMillis(key("s" + i), i < RECENT ? 0 : HOUR);
      }
      store.commit();
      var _ = warmer(store);
      run(2);
    }
  }

  private static long cached(TestStore store, int first) {
    return IntStream.range(0, first).filter(i -> isCached(store, key("s" + i))).count();
  }

  private static boolean isCached(TestStore store, Key key) {
    StoreParts parts = store.store.parts();
    StoredRow row = parts.memory.peek(parts.databases.physical(key));
    return row != null && !row.isAbsent() && row.serves(true);
  }

  @Test
  void loadsInStepsWithRecentSessionsFirstAndKeepsIdleTimes() {
    useSessions();
    try (TestStore store = open(64)) {
      var _ = warmer(store);
      run(1);
      assertThat(cached(store, RECENT)).isEqualTo(RECENT);
      assertThat(cached(store, SESSIONS)).isEqualTo(CacheWarmer.STEP_ROWS);
      run(20);
      assertThat(cached(store, SESSIONS)).isEqualTo(SESSIONS);
      assertThat(store.store.idleMillis(key("s" + RECENT))).isEqualTo(HOUR);
      assertThat(store.store.diskReads()).isZero();
    }
  }

  @Test
  void stopsBeforeTheCacheIsFull() {
    useSessions();
    try (TestStore store = open(2)) {
      var _ = warmer(store);
      run(20);
      assertThat(cached(store, RECENT)).isEqualTo(RECENT);
      assertThat(cached(store, SESSIONS)).isLessThan(SESSIONS / 2);
    }
  }

  @Test
  void doesNotUndoLaterChanges() {
    useSessions();
    try (TestStore store = open(64)) {
      store.set("s1", "new");
      store.mutate(key("s2"), TestStore.purging());
      var _ = warmer(store);
      run(20);
      assertThat(store.get("s1")).isEqualTo("new");
      assertThat(store.get("s2")).isNull();
      assertThat(store.get("s3")).isEqualTo(VALUE);
    }
  }

  @Test
  void keepsTheListUntilItIsLoadedOrStale() throws IOException {
    useSessions();
    try (TestStore store = open(64)) {
      for (Duration passed : List.of(Duration.ZERO, CacheWarmer.MAX_TIME)) {
        assertThat(saved().size()).isEqualTo(SESSIONS);
        CacheWarmer warmer = warmer(store);
        store.clock.advance(passed.toMillis());
        run(1);
        warmer.close();
      }
      assertThat(saved().size()).isEqualTo(CacheWarmer.STEP_ROWS);
    }
  }

  @Test
  void replacesACorruptList() throws IOException {
    useSessions();
    byte[] bytes = saved().encode();
    bytes[20] ^= 1;
    Files.write(directory.resolve(CacheWarmer.FILE), bytes);
    try (TestStore store = open(64)) {
      store.set("s1", VALUE);
      var _ = warmer(store);
      run(2);
      assertThat(saved().size()).isEqualTo(1);
    }
  }

  private RecentRows saved() throws IOException {
    return RecentRows.decode(Files.readAllBytes(directory.resolve(CacheWarmer.FILE)));
  }

  @Test
  void aFullListKeepsTheMostRecentRows() {
    RecentRows list = new RecentRows(8);
    IntStream.range(0, 100).map(i -> i * 37 % 100).forEach(i -> list.add(i, i * 60));
    RecentRows read = RecentRows.decode(list.encode());
    assertThat(IntStream.range(0, read.size()).mapToLong(read::position))
        .startsWith(0L, 1L, 2L, 3L, 4L, 5L)
        .hasSizeLessThanOrEqualTo(8);
  }

  @Test
  void theBytesAreFixed() {
    RecentRows list = new RecentRows(8);
    list.add(0x3fff_8000_0001L, 125);
    assertThat(HexFormat.of().formatHex(list.encode())).isEqualTo("0100023fff800000013cc901e5");
  }
}
