package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BulkReadsTest {
  private static final int KEYS = 100;
  private static final String DATA = "d".repeat(2000);

  @TempDir Path data;
  private TestStore store;
  private final BitSet slots = new BitSet();

  @BeforeEach
  void open() {
    store = TestStore.open(TestStore.settings(data), new ControlledSink());
    slots.set(0, Slots.COUNT);
    for (int i = 0; i < KEYS; i++) {
      store.set("k" + i, i + DATA);
      if (i == KEYS / 2) {
        store.commit();
        var _ = store.store.parts().bodies.segments();
      }
    }
    store.writeTable();
    store.evict();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Map<Key, Entry> scan(long from) {
    Map<Key, Entry> found = new HashMap<>();
    long cursor = from;
    do {
      cursor =
          store
              .store
              .bulkReads()
              .scanBodies(
                  slots, cursor, 5000, (key, entry) -> assertThat(found.put(key, entry)).isNull());
    } while (cursor != ScanChunk.END);
    return found;
  }

  @Test
  void findsEachLiveBodyOnceWithItsPresentHead() {
    long later = TestStore.START_MILLIS + 100_000;
    store.set("k0", "new" + DATA);
    store.mutate(key("k1"), TestStore.purging());
    store.mutate(key("k2"), store.touching(later));
    store.commit();
    slots.clear(key("k3").slot());

    Map<Key, Entry> found = scan(ScanChunk.END);

    assertThat(found).hasSize(KEYS - 2).doesNotContainKeys(key("k1"), key("k3"));
    assertThat(TestStore.text(found.get(key("k0")))).isEqualTo("new" + DATA);
    assertThat(found.get(key("k2")).expireAtMillis()).isEqualTo(later);
    assertThat(store.store.idleMillis(key("k9"))).as("not cached").isEqualTo(-1);
  }

  @Test
  void skipsAFlushedDatabase() {
    store.flush(0);
    assertThat(scan(ScanChunk.END)).isEmpty();
  }

  @Test
  void continuesWithTheNextFileWhereNoRecordBegins() {
    for (long cursor = 2; cursor < 100; cursor++) {
      assertThat(scan(cursor)).hasSize(KEYS / 2 - 1);
    }
  }

  @Test
  void scanIsCheaperOnlyForMuchOfTheLog() {
    assertThat(store.store.bulkReads().isBodyScanCheaper(0.5)).isTrue();
    assertThat(store.store.bulkReads().isBodyScanCheaper(0.2)).isFalse();
  }
}
