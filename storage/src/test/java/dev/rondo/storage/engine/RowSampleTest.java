package dev.rondo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.rows.RowSample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowSampleTest {
  @TempDir Path directory;
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(TestStore.settings(directory), ExpiryRules.NONE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private List<Entry> sample() {
    List<Entry> entries = new ArrayList<>();
    CompletableFuture<Done> end = new CompletableFuture<>();
    store.store.sample(0, entries::add, TestStore.completing(end));
    TestStore.await(end);
    return entries;
  }

  private void set(String name, String value) {
    store.set(TestStore.key(name), value, Entry.NO_EXPIRY);
  }

  @Test
  void readsAllOfASmallDatabaseButLongStrings() {
    set("short", "abc");
    set("long", "x".repeat(1 << 20));
    set("deleted", "abc");
    store.mutate(TestStore.key("deleted"), store.deleting());

    assertThat(sample()).extracting(Entry::isLoaded).containsExactlyInAnyOrder(true, false);
  }

  @Test
  void readsABoundedPartOfALargeDatabase() {
    for (int i = 0; i < 3 * RowSample.ROWS; i++) {
      set("key" + i, "v");
    }

    assertThat(sample()).hasSizeBetween(RowSample.ROWS, RowSample.ROWS + 16);
  }

  @Test
  void usesNoKey() {
    set("idle", "v");
    store.clock.advance(5_000);

    assertThat(sample()).hasSize(1);
    assertThat(store.store.idleMillis(TestStore.key("idle"))).isEqualTo(5_000);
  }

  @Test
  void cachesNoRow() throws IOException {
    set("cold", "v");
    store = TestStore.reopenCold(store, TestStore.settings(directory));

    assertThat(sample()).extracting(TestStore::text).containsExactly("v");
    assertThat(store.store.idleMillis(TestStore.key("cold"))).isEqualTo(-1);
  }
}
