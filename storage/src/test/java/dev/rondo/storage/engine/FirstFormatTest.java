package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Directories that the first release has written (on-disk format 1, commit f181f16): of a single
 * node and of one of three, both killed while RocksDB's log had the latest writes, and a
 * checkpoint.
 */
class FirstFormatTest {
  private static final long FAR_AWAY_MILLIS = 4_102_444_801_000L;

  @TempDir Path directory;
  private Path data;

  @BeforeEach
  void makeRoom() {
    data = directory.resolve("data");
  }

  private void unpack(String name) throws IOException {
    PackedDirectory.unpack("/format1/" + name + ".zip", data);
  }

  private static int elements(TestStore store, Key key, DataType type) {
    return store.transact(
        List.of(key),
        rows -> {
          Entry entry = Objects.requireNonNull(rows.read(key));
          assertThat(entry.type()).isEqualTo(type);
          return ((MapElements) entry.elements()).size();
        });
  }

  private static String field(TestStore store, Key key, String field) {
    return store.transact(
        List.of(key),
        rows -> {
          MapElements fields = (MapElements) Objects.requireNonNull(rows.read(key)).elements();
          byte[] value = Objects.requireNonNull(fields.get(TestStore.bytes(field)));
          return new String(HashFields.value(value), StandardCharsets.US_ASCII);
        });
  }

  private static void assertWhole(TestStore store) {
    assertThat(store.get("plain")).isEqualTo("later");
    Entry session = Objects.requireNonNull(store.read(key("session")));
    assertThat(TestStore.text(session)).isEqualTo("{\"user\":\"ada\"}");
    assertThat(session.expireAtMillis()).isEqualTo(FAR_AWAY_MILLIS);
    assertThat(elements(store, key("small"), DataType.HASH)).isEqualTo(2);
    assertThat(elements(store, key("list"), DataType.LIST)).isEqualTo(2);
    assertThat(elements(store, key("scores"), DataType.SORTED_SET)).isEqualTo(2);
    assertThat(elements(store, key("stream"), DataType.STREAM)).isPositive();
    assertThat(elements(store, key("{big}hash"), DataType.HASH)).isEqualTo(799);
    assertThat(elements(store, key("{big}zset"), DataType.SORTED_SET)).isEqualTo(800);
    assertThat(field(store, key("{big}hash"), "field8")).isEqualTo("changed");
    assertThat(store.get("key123")).isEqualTo("value123");
    assertThat(store.get("deleted")).isNull();
  }

  @Test
  void singleNodeOpensAndCanBeChanged() throws IOException {
    unpack("node");
    String actor = Files.readAllLines(data.resolve("NODE")).get(1);
    try (TestStore store = TestStore.open(data)) {
      assertWhole(store);
      assertThat(store.get("onlyinlog")).isEqualTo("yes");
      assertThat(store.get(key(2, "two"))).isEqualTo("2");
      assertThat(store.scan(3, 10)).isEmpty();
      assertThat(store.store.size(0)).isEqualTo(209).isEqualTo(store.scan(0, 50).size());
      assertThat(store.store.sizeWithExpiry(0)).isEqualTo(1);
      store.set("new", "value");
      store.mutate(key("key1"), TestStore.purging());
    }
    assertThat(Files.readAllLines(data.resolve("NODE"))).containsExactly("format 12", actor);
    try (TestStore store = TestStore.open(data)) {
      assertWhole(store);
      assertThat(store.get("new")).isEqualTo("value");
      assertThat(store.get("key1")).isNull();
      assertThat(store.store.size(0)).isEqualTo(209);
    }
  }

  @Test
  void clusterNodeOpensWithTombstonesAndHints() throws IOException {
    unpack("cluster-node");
    try (TestStore store = TestStore.open(data)) {
      assertWhole(store);
      assertThat(store.get("whileaway")).isEqualTo("yes");
      assertThat(Objects.requireNonNull(store.read(key("key7"))).isTombstone()).isTrue();
      assertThat(store.store.size(0)).isEqualTo(208);
      assertThat(store.store.hints().targets()).hasSize(1);
      long target = store.store.hints().targets().iterator().next();
      assertThat(store.store.hints().count(target)).isPositive();
    }
  }

  @Test
  void aCheckpointIsReadAndOpened() throws IOException {
    unpack("checkpoint");
    int rows = 0;
    try (CheckpointReader reader =
        CheckpointReader.open(data, Files.createDirectory(directory.resolve("logs")))) {
      while (reader.next()) {
        rows++;
      }
      assertThat(reader.unreadable()).isZero();
    }
    assertThat(rows).isEqualTo(209);
    try (TestStore store = TestStore.open(data)) {
      assertThat(store.get("plain")).isEqualTo("value");
      assertThat(store.scan(0, 50)).hasSize(208);
    }
  }
}
