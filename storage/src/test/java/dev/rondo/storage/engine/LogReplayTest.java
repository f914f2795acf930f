package dev.rondo.storage.engine;

import static dev.rondo.storage.Patience.await;
import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.table.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows that replay copies from the log, among records of other kinds. */
class LogReplayTest {
  private static final long SOON = TestStore.START_MILLIS + 1000;
  private static final String DATA = "d".repeat(2000);

  @TempDir Path data;
  @TempDir Path copy;
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(data);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private TestStore afterCrash() throws IOException {
    store.commit();
    return TestStore.open(CrashedFiles.copy(store, data, copy));
  }

  @Test
  void touchesCostLessThanOtherRecords() {
    store.set("k", DATA);
    store.writeTable();
    for (int i = 0; i < 1000; i++) {
      store.mutate(key("k"), store.touching(SOON + i));
    }
    store.commit();
    assertThat(store.store.parts().memory.generations().current().replayCost())
        .isBetween(20_000L, 50_000L);
  }

  @Test
  void longLogIsFreedWhenTheDiskIsFull() {
    store.set("k", DATA);
    store.close();
    StoreSettings full = new StoreSettings(data, 16, Fsync.NO, 16 << 20, 32 << 20, 1L << 60, 3);
    store = TestStore.open(full, ExpiryRules.NONE);
    store.mutate(key("k"), TestStore.purging());
    store.commit();
    RowMemory memory = store.store.parts().memory;
    assertThat(memory.isChanged(key("k"))).isTrue();

    memory.generations().current().addReplayCost(16 << 20);

    await().atMost(Duration.ofSeconds(60)).until(() -> !memory.isChanged(key("k")));
  }

  @Test
  void restoredRowsExpire() throws IOException {
    store.set(key("touched"), DATA, SOON + 500_000);
    store.writeTable();
    store.mutate(key("touched"), store.touching(SOON));
    store.set(key("new"), DATA, SOON);
    store.set(key("short"), "s", SOON);
    try (TestStore reopened = afterCrash()) {
      reopened.writeTable();
      assertThat(reopened.table().rows(Family.EXPIRY)).isEqualTo(3);
      reopened.clock.advance(60_000);
      reopened.sweep();
      reopened.writeTable();
      assertThat(reopened.table().rows(Family.ROWS)).isZero();
      assertThat(reopened.table().rows(Family.EXPIRY)).isZero();
    }
  }

  @Test
  void rowReplacesEarlierDeltasAndTheBodyInTheTable() throws IOException {
    store.set("k", "l".repeat(100_000));
    store.writeTable();
    store.mutate(key("k"), store.touching(SOON));
    store.set("k", "short");
    try (TestStore reopened = afterCrash()) {
      assertThat(reopened.get("k")).isEqualTo("short");
      reopened.writeTable();
      assertThat(reopened.table().rows(Family.BODIES)).isZero();
    }
  }

  @Test
  void laterRecordsFollowARow() throws IOException {
    store.set("removed", DATA);
    store.mutate(key("removed"), TestStore.purging());
    store.mutate(key("grown"), store.settingFields(Map.of("a", "1", "b", "2", "c", "3")));
    store.mutate(key("grown"), store.settingFields(Map.of("d", "l".repeat(100_000))));
    try (TestStore reopened = afterCrash()) {
      assertThat(reopened.get("removed")).isNull();
      assertThat(reopened.fields(key("grown"))).containsOnlyKeys("a", "b", "c", "d");
    }
  }

  @Test
  void damagedBodyOfATouchedRowDoesNotEndTheLog() throws IOException {
    store.set("k", DATA);
    store.writeTable();
    store.mutate(key("k"), store.touching(SOON));
    store.set("later", "v");
    store.commit();
    Path crashed = CrashedFiles.copy(store, data, copy);
    try (Stream<Path> files = Files.list(crashed.resolve("bodies"))) {
      Files.write(files.findAny().orElseThrow(), new byte[3000]);
    }
    try (TestStore reopened = TestStore.open(crashed)) {
      assertThat(reopened.get("later")).isEqualTo("v");
    }
  }
}
