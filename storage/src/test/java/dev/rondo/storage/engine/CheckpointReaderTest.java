package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.bytes;
import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint gives all rows back, in the order of the ring, and stays as it is. */
class CheckpointReaderTest {
  private static final int FIELDS = 3000;

  @TempDir Path directory;
  @TempDir Path logs;

  private Path checkpointOf(TestStore store) {
    Path copy = directory.resolve("copy");
    store.store.checkpoint(copy);
    return copy;
  }

  private Map<Key, Entry> read(Path checkpoint) {
    Map<Key, Entry> rows = new LinkedHashMap<>();
    try (CheckpointReader reader = CheckpointReader.open(checkpoint, logs)) {
      long last = -1;
      while (reader.next()) {
        long position = ScanChunk.cursorAt(reader.key().slot(), reader.key().hash());
        assertThat(position).isGreaterThanOrEqualTo(last);
        last = position;
        rows.put(reader.key(), reader.entry().inMemory());
      }
    }
    return rows;
  }

  private static Entry row(Map<Key, Entry> rows, Key key) {
    return Objects.requireNonNull(rows.get(key));
  }

  @Test
  void givesEveryRowWithTheNumberOfItsDatabase() {
    try (TestStore store = TestStore.open(directory.resolve("data"))) {
      for (int i = 0; i < 500; i++) {
        store.set(key(i % 3, "k" + i), "v" + i, TestStore.START_MILLIS + i);
      }
      store.flush(1);
      store.set(key(1, "after"), "flush");
      store.mutate(key(0, "k0"), store.deleting());
      Map<Key, Entry> rows = read(checkpointOf(store));
      assertThat(rows).hasSize(167 + 1 + 166);
      assertThat(row(rows, key(1, "after")).stringValue()).isEqualTo(bytes("flush"));
      assertThat(row(rows, key(2, "k5")).stringValue()).isEqualTo(bytes("v5"));
      assertThat(row(rows, key(2, "k5")).expireAtMillis()).isEqualTo(TestStore.START_MILLIS + 5);
      assertThat(row(rows, key(0, "k0")).isTombstone()).isTrue();
    }
  }

  @Test
  void returnsLargeCollectionsCompletely() {
    try (TestStore store = TestStore.open(directory.resolve("data"))) {
      ElementEdits edits = new ElementEdits();
      for (int i = 0; i < FIELDS; i++) {
        edits.put(bytes("f" + i), HashFields.encode(bytes("v" + i), Entry.NO_EXPIRY));
      }
      RowVersion clock = RowVersion.EMPTY.increment(store.store.actor());
      Dot dot = new Dot(store.store.actor(), 1, 77);
      Entry hash = new Entry(DataType.HASH, clock, Entry.NO_EXPIRY, 0, MapElements.of(edits, dot));
      store.mutate(key("hash"), _ -> Mutation.Outcome.put(true, hash));
      Entry read = row(read(checkpointOf(store)), key("hash"));
      MapElements fields = (MapElements) read.elements();
      assertThat(fields.size()).isEqualTo(FIELDS);
      assertThat(HashFields.value(Objects.requireNonNull(fields.get(bytes("f2999")))))
          .isEqualTo(bytes("v2999"));
    }
  }

  @Test
  void reportsWhenADatabaseWasFlushed() {
    try (TestStore store = TestStore.open(directory.resolve("data"))) {
      store.exclusively(rows -> {
        rows.flush(2, 4711);
        return true;
      });
      try (CheckpointReader reader = CheckpointReader.open(checkpointOf(store), logs)) {
        assertThat(reader.next()).isFalse();
        assertThat(reader.flushedUpTo(2)).isEqualTo(4711);
        assertThat(reader.flushedUpTo(3)).isZero();
        assertThat(reader.flushedUpTo(200)).isZero();
      }
    }
  }

  @Test
  void leavesTheCheckpointAsItIs() throws IOException {
    try (TestStore store = TestStore.open(directory.resolve("data"))) {
      store.set("k", "v");
      Path copy = checkpointOf(store);
      String before = contents(copy);
      read(copy);
      assertThat(contents(copy)).isEqualTo(before);
    }
  }

  private static String contents(Path root) throws IOException {
    StringBuilder contents = new StringBuilder();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        contents.append(file).append(' ');
        contents.append(Files.readString(file, StandardCharsets.ISO_8859_1)).append('\n');
      }
    }
    return contents.toString();
  }

  @Test
  void refusesOtherDirectories() {
    assertThatThrownBy(() -> CheckpointReader.open(directory, logs))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("cannot open the data in " + directory);
  }

  /** The latest changes of a node that was killed are in its log alone. */
  @Test
  void readsTheDataOfANodeThatDoesNotRun() throws IOException {
    Path data = directory.resolve("data");
    Path killed = directory.resolve("killed");
    try (TestStore store = TestStore.open(data)) {
      store.set("in the table", "1");
      store.writeTable();
      store.set("in the log", "2");
      store.commit();
      Files.createDirectories(killed.resolve("log"));
      try (Stream<Path> files = Files.list(data.resolve("log"))) {
        for (Path file : files.toList()) {
          Files.copy(file, killed.resolve("log").resolve(file.getFileName()));
        }
      }
      // last, so that it has whatever leaves the log meanwhile
      store.store.parts().table.checkpoint(killed.resolve("db"));
    }
    Map<Key, Entry> rows = read(killed);
    assertThat(TestStore.text(row(rows, key("in the table")))).isEqualTo("1");
    assertThat(TestStore.text(row(rows, key("in the log")))).isEqualTo("2");
    assertThat(killed.resolve("NODE")).as("nothing is written there").doesNotExist();
  }
}
