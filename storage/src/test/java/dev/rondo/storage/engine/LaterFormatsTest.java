package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.key.Key;
import dev.rondo.storage.table.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Directories of on-disk formats 4 (commit 4be53934), 5 (commit b394c238) and 6 (commit d3c526c4):
 * a checkpoint, and the same node after more changes and {@code kill -9}. Sessions have no heads in
 * format 4, their bodies in the table in format 5, and deltas in the log in format 6. Of formats 7
 * (commit 6e2e7f4b) and 8 (commit 8998c8b5) there is the killed node. Release 0.2.0 wrote both
 * directories of format 9, and release 0.3.0 the killed node of format 10.
 */
class LaterFormatsTest {
  private static final long FAR_AWAY_MILLIS = 4_102_444_800_000L;
  private static final String DATA = "d".repeat(2000);
  private static final int KEYS = 7;

  @TempDir Path directory;

  private Path unpack(String name) throws IOException {
    PackedDirectory.unpack("/" + name + ".zip", directory.resolve("data"));
    return directory.resolve("data");
  }

  @Test
  void replacedSessionLeavesNoBodyInTheTable() throws IOException {
    try (TestStore store = TestStore.open(unpack("format5/node"))) {
      store.writeTable();
      int bodies = store.table().rows(Family.BODIES);

      store.set("untouched", DATA);
      store.store.parts().collector.collectAll();
      store.evict();

      assertThat(store.table().rows(Family.BODIES)).isEqualTo(bodies - 1);
      assertWhole(store);
    }
  }

  private static long expiry(TestStore store, String key) {
    return Objects.requireNonNull(store.read(key(key))).expireAtMillis();
  }

  private static void assertWhole(TestStore store) {
    assertThat(store.get("touched")).isEqualTo(DATA);
    assertThat(expiry(store, "touched")).isEqualTo(FAR_AWAY_MILLIS + 1);
    assertThat(store.fields(key("hash"))).isEqualTo(Map.of("data", DATA, "seen", "2"));
    assertThat(store.get("untouched")).isEqualTo(DATA);
    assertThat(store.get("large")).isEqualTo("l".repeat(300_000));
    assertThat(store.get("short")).isEqualTo("s");
    assertThat(store.get("onlyinlog")).isEqualTo(DATA);
    assertThat(store.get("deleted")).isNull();
    assertThat(store.fields(key("tree"))).hasSize(601).containsEntry("more", "1");
    assertThat(store.store.size(0)).isEqualTo(KEYS).isEqualTo(store.scan(0, 3).size());
  }

  @ParameterizedTest
  @CsvSource({
    "format4/node",
    "format5/node",
    "format6/node",
    "format7/node",
    "format8/node",
    "format9/node",
    "format10/node"
  })
  void killedNodeOpensWithTheChangesInItsLog(String name) throws IOException {
    Path data = unpack(name);
    try (TestStore store = TestStore.open(data)) {
      assertWhole(store);
    }
    try (TestStore store = TestStore.open(data)) {
      assertWhole(store);
      assertThat(store.store.unreadable()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "format4/node",
    "format5/node",
    "format6/node",
    "format7/node",
    "format8/node",
    "format9/node",
    "format10/node"
  })
  void touchThatBorrowsKeepsTheContents(String name) throws IOException {
    try (TestStore store = TestStore.open(unpack(name))) {
      store.writeTable();
      store.evict();
      assertThat(store.get("untouched")).isEqualTo(DATA);

      var _ = store.touchBorrowing(key("untouched"), FAR_AWAY_MILLIS + 5);
      store.writeTable();
      store.evict();

      assertThat(expiry(store, "untouched")).isEqualTo(FAR_AWAY_MILLIS + 5);
      assertWhole(store);
    }
  }

  @Test
  void firstTouchGivesARowItsHead() throws IOException {
    Path data = unpack("format4/node");
    try (TestStore store = TestStore.open(data)) {
      store.writeTable();
      int bodies = store.table().rows(Family.BODIES);
      for (String key : List.of("untouched", "large", "tree")) {
        store.mutate(key(key), store.touching(FAR_AWAY_MILLIS + 5));
      }
      store.writeTable();
      store.evict();

      assertThat(store.table().rows(Family.BODIES)).isEqualTo(bodies + 1);
      assertThat(store.store.parts().bodies.diskBytes()).isBetween(2000L, 2100L);
      assertThat(expiry(store, "untouched")).isEqualTo(FAR_AWAY_MILLIS + 5);
      assertWhole(store);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "format4/node, 2",
    "format4/checkpoint, 1",
    "format5/node, 2",
    "format5/checkpoint, 1",
    "format6/node, 2",
    "format6/checkpoint, 1",
    "format7/node, 2",
    "format8/node, 2",
    "format9/node, 2",
    "format9/checkpoint, 1",
    "format10/node, 2"
  })
  void isReadWithoutBeingChanged(String name, String seen) throws IOException {
    Path data = unpack(name);
    Map<Key, Map<String, String>> rows = new HashMap<>();
    try (CheckpointReader reader =
        CheckpointReader.open(data, Files.createDirectory(directory.resolve("logs")))) {
      while (reader.next()) {
        rows.put(reader.key(), TestStore.fieldsOf(reader.entry()));
      }
      assertThat(reader.unreadable()).isZero();
    }
    assertThat(rows).hasSize(KEYS).containsEntry(key("hash"), Map.of("data", DATA, "seen", seen));
  }
}
