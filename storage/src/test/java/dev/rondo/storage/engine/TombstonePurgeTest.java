package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.PurgedChunk;
import dev.rondo.storage.store.ScanChunk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TombstonePurgeTest {
  private static final int LAST = Slots.COUNT - 1;

  @TempDir Path directory;
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(directory);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void bury(Key key) {
    store.set(key, "v");
    var _ = store.mutate(key, store.deleting());
  }

  private PurgedChunk purgeChunk(BiPredicate<Key, Entry> mayGo) {
    CompletableFuture<PurgedChunk> answer = new CompletableFuture<>();
    store.store.purgeTombstones(0, LAST, ScanChunk.END, mayGo, TestStore.completing(answer));
    return TestStore.await(answer);
  }

  private List<Key> keys() {
    return store.scanSlots(0, LAST, 100).stream().map(ScanChunk.Row::key).toList();
  }

  @Test
  void purgesTheChosenTombstonesOfAChunkWithOneCommit() {
    store.flush(1); // its physical id is not its number any more
    IntStream.range(0, 300).forEach(i -> bury(key(1, "written" + i)));
    store.writeTable();
    store.evict();
    IntStream.range(0, 200).forEach(i -> bury(key(1, "changed" + i)));
    bury(key(0, "kept"));
    store.set(key(1, "live"), "v");
    store.commit();
    Key any = key(1, "written7");
    assertThat(store.leaves(any.slot(), any.slot()).getFirst().tombstones()).isPositive();
    assertThat(store.store.tombstones(1)).isEqualTo(500);
    long commits = store.store.statistics().commits();

    PurgedChunk chunk = purgeChunk((key, _) -> key.database() == 1);

    assertThat(chunk.purged()).isEqualTo(500);
    assertThat(chunk.scanned().rows()).extracting(ScanChunk.Row::key).hasSize(502).contains(any);
    // the regular forcing of the log may commit a part
    assertThat(store.store.statistics().commits() - commits).isBetween(1L, 50L);
    assertThat(store.store.statistics().tombstones()).isOne();
    assertThat(store.leaves(any.slot(), any.slot()))
        .containsExactly(store.countedLeaves(any.slot()));
    store.writeTable();
    store.evict();
    assertThat(keys()).containsExactlyInAnyOrder(key(0, "kept"), key(1, "live"));
  }

  /** One key in two databases has one stripe, so the first purge must not hide the write. */
  @Test
  void keepsAKeyThatWasWrittenAfterTheScan() {
    bury(key(0, "k"));
    bury(key(1, "k"));
    AtomicBoolean isWritten = new AtomicBoolean();

    PurgedChunk chunk =
        purgeChunk((_, _) -> {
          if (!isWritten.getAndSet(true)) {
            store.set(key(1, "k"), "again");
          }
          return true;
        });

    assertThat(chunk.purged()).isOne();
    assertThat(keys()).containsExactly(key(1, "k"));
  }
}
