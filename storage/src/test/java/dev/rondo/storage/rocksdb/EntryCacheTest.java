package dev.rondo.storage.rocksdb;

import static dev.rondo.storage.rocksdb.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.ManualClock;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.VectorClock;
import org.junit.jupiter.api.Test;

class EntryCacheTest {
  private final ManualClock clock = new ManualClock(1_000_000);
  private final EntryCache cache = new EntryCache(160_000, clock);

  private static StoredRow row(int counter, int bytes) {
    VectorClock seen = VectorClock.of(new long[] {1}, new long[] {counter});
    return StoredRow.of(
        new Entry(
            DataType.STRING,
            seen,
            Entry.NO_EXPIRY,
            0,
            SingleElement.of(new Dot(1, counter, counter), new byte[bytes])));
  }

  @Test
  void aRowThatOutgrowsItsShareKeepsItsVersionOnly() {
    StoredRow small = row(1, 100);
    cache.loaded(key("k"), small);
    assertThat(cache.get(key("k"), true)).isSameAs(small);
    cache.put(key("k"), row(2, 20_000), 1000);
    assertThat(cache.get(key("k"), true)).isEqualTo(row(2, 20_000).unloaded());
    cache.loaded(key("big"), row(1, 20_000));
    assertThat(cache.get(key("big"), true)).isEqualTo(row(1, 20_000).unloaded());
  }

  @Test
  void staysWithinItsBound() {
    for (int i = 0; i < 1000; i++) {
      cache.loaded(key("k" + i), row(1, 1000));
      cache.put(key("k" + i / 2), row(2, 1500), 1000);
    }
    assertThat(cache.weightBytes()).isPositive().isLessThanOrEqualTo(160_000);
  }

  @Test
  void keepsARowInUseWhileOthersPassThrough() {
    cache.loaded(key("hot"), row(1, 1000));
    for (int i = 0; i < 2000; i++) {
      cache.loaded(key("k" + i), row(1, 1000));
      assertThat(cache.get(key("hot"), true)).isNotNull();
    }
    cache.resize(16_000);
    assertThat(cache.weightBytes()).isBetween(14_000L, 16_000L);
  }

  @Test
  void forgets() {
    cache.loaded(key("a"), row(1, 10));
    cache.loaded(key("b"), row(1, 10));
    cache.remove(key("a"));
    assertThat(cache.get(key("a"), true)).isNull();
    cache.clear();
    assertThat(cache.get(key("b"), true)).isNull();
    assertThat(cache.weightBytes()).isZero();
  }

  @Test
  void reportsIdleTime() {
    assertThat(cache.idleMillis(key("k"))).isEqualTo(-1);
    cache.loaded(key("k"), row(1, 10));
    clock.advance(5000);
    assertThat(cache.idleMillis(key("k"))).isEqualTo(5000);
    assertThat(cache.idleMillis(key("k"))).as("asking is no use").isEqualTo(5000);
    cache.get(key("k"), false);
    assertThat(cache.idleMillis(key("k"))).as("nor is a look at the version").isEqualTo(5000);
    cache.get(key("k"), true);
    assertThat(cache.idleMillis(key("k"))).isZero();
  }
}
