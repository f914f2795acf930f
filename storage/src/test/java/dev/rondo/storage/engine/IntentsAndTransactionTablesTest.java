package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.WriteIntent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a store does for the transactions of a cluster. */
class IntentsAndTransactionTablesTest implements ExpiryRules.ExpiryListener {
  private static final long LEASE = LeaseActors.ofCluster(1);
  private static final Key KEY = key("k");
  private static final Key TABLE = key(Key.HIDDEN_DATABASE, "l");

  @TempDir Path directory;
  private final List<String> reports = new ArrayList<>();

  @Override
  public void expired(Key key, Entry entry) {
    reports.add("expired");
  }

  @Override
  public void needsWrite(Key key) {
    reports.add("needs a write");
  }

  private static void setIntent(TestStore store, long ballot, @Nullable WriteIntent intent) {
    store.mutate(
        KEY,
        row ->
            Mutation.Outcome.put(
                true,
                row.with(
                    row.version()
                        .withIntent(
                            LEASE,
                            ballot,
                            intent,
                            region -> region == LeaseActors.regionOf(LEASE)))));
  }

  private static void sweepAfter(TestStore store, long millis) {
    store.clock.advance(millis);
    store.sweep();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "5000, false", "5000, true"})
  void rowOutlivesItsExpiryUntilItsIntentEnds(int bytes, boolean isCold) {
    ExpiryRules rules = new ExpiryRules((_, _) -> false, this);
    try (TestStore store = TestStore.open(TestStore.settings(directory), rules)) {
      store.set(KEY, "v".repeat(bytes), TestStore.START_MILLIS + 10);
      setIntent(store, 1, new WriteIntent(1, 1));
      if (isCold) {
        store.writeTable();
        store.evict();
      }

      sweepAfter(store, 20);
      assertThat(store.get(KEY)).hasSize(bytes);
      setIntent(store, 2, null);
      sweepAfter(store, 2000);

      assertThat(store.read(KEY).isTombstone()).isTrue();
      assertThat(reports).containsExactly("needs a write", "expired");
    }
  }

  @Test
  void fullDiskLetsATransactionEnd() {
    try (TestStore store = TestStore.open(directory)) {
      store.set(KEY, "old");
    }
    StoreSettings settings =
        new StoreSettings(directory, 16, Fsync.NO, 1 << 20, 16 << 20, Long.MAX_VALUE, 1);
    try (TestStore full = TestStore.open(settings, ExpiryRules.NONE)) {
      assertThatThrownBy(() -> full.set(KEY, "new")).isInstanceOf(StoreException.class);
      setIntent(full, 1, new WriteIntent(1, 1));
      full.set(TABLE, "committed");
      full.set(KEY, "new");

      assertThat(full.get(KEY)).isEqualTo("new");
    }
  }

  @Test
  void tableOutlastsAFlushAndARestartAndIsFoundOnlyByItsName(@TempDir Path copies) {
    try (TestStore store = TestStore.open(directory)) {
      store.set(KEY, "v");
      store.set(TABLE, "committed");
      store.flushAll();
    }
    try (TestStore store = TestStore.open(directory)) {
      assertThat(store.get(TABLE)).isEqualTo("committed");
      store.store.checkpoint(copies.resolve("copy"));
    }
    try (CheckpointReader reader = CheckpointReader.open(copies.resolve("copy"), copies)) {
      assertThat(reader.next()).isFalse();
      assertThat(reader.find(TABLE).stringValue()).asString().isEqualTo("committed");
      assertThat(reader.find(KEY)).isNull();
    }
  }
}
