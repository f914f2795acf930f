package dev.rondo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("heavy")
class LostFilesTest {
  private static final OnLoss ACCEPT = new OnLoss(true, false);
  private static final List<String> KEYS =
      List.of("short", "session", "large", "first", "second", "third");

  @TempDir Path directory;
  private Path data;

  private static String value(String key) {
    return key.repeat(key.equals("short") ? 1 : key.equals("large") ? 10_000 : 100);
  }

  /** Three keys are in the table. Each of the others has a file of the log and of the body log. */
  @BeforeEach
  void killAStore() throws IOException {
    Path running = directory.resolve("running");
    try (TestStore store = TestStore.open(running)) {
      BitSet slot = new BitSet();
      slot.set(5);
      store.store.settle(slot, 77);
      KEYS.subList(0, 3).forEach(key -> store.set(key, value(key)));
      store.writeTable();
      for (String key : KEYS.subList(3, 6)) {
        if (!key.equals("first")) {
          store.store.parts().log.roll();
        }
        assertThat(store.store.parts().bodies.segments()).isNotEmpty(); // ends the file
        store.set(key, value(key));
        store.commit();
        store.store.parts().commits.force();
      }
      data = CrashedFiles.copy(store, running, directory.resolve("data"));
      Files.createDirectory(data.resolve(Inventory.NAME));
      for (Path mark : files(running.resolve(Inventory.NAME), "")) {
        Files.copy(mark, data.resolve(running.relativize(mark)));
      }
    }
  }

  private static List<Path> files(Path directory, String part) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.getFileName().toString().contains(part)).sorted().toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "db, CURRENT, 0, short session large first second third",
    "db, MANIFEST, 0, ''",
    "db, .sst, 0, ''",
    "db, .blob, 0, short session first second third",
    "log, .log, 0, short session large",
    "log, .log, 1, short session large first",
    "log, .log, 2, short session large first second",
    "bodies, .bodies, 0, short large first second third",
    "bodies, .bodies, 2, short session large first third",
    "bodies, .bodies, 3, short session large first second",
    "., log, 0, short session large",
    "., bodies, 0, short large",
    "., db, 0, ''"
  })
  void opensWithoutAFileOnlyIfThatIsAccepted(String place, String name, int index, String left)
      throws IOException {
    Path lost = files(data.resolve(place), name).get(index);
    Directories.delete(lost);
    assertRefusedAndThenLeft(lost.getFileName().toString(), left);
  }

  @Test
  void cutsADamagedLogOnlyIfThatIsAccepted() throws IOException {
    Path file = files(data.resolve("log"), ".log").get(1);
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);
    assertRefusedAndThenLeft("is damaged at position", "short session large first");
  }

  private void assertRefusedAndThenLeft(String named, String left) {
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> TestStore.open(data, OnLoss.REFUSE))
          .isInstanceOf(StoreException.class)
          .hasMessageContainingAll(named, "--accept-lost-data yes");
    }
    List<String> kept = KEYS.stream().filter(left::contains).toList();
    for (OnLoss onLoss : List.of(ACCEPT, OnLoss.REFUSE)) {
      try (TestStore store = TestStore.open(data, onLoss)) {
        for (String key : KEYS) {
          assertThat(store.get(key)).as(key).isEqualTo(kept.contains(key) ? value(key) : null);
        }
        assertThat(store.store.size(0)).isEqualTo(kept.size());
        assertThat(store.store.unreadable()).isEmpty();
        assertThat(store.store.mayHaveLostWrites()).isTrue();
        assertThat(store.store.settledUpTo()).isZero();
        store.set(TestStore.key(1, "new"), value("large"));
        store.writeTable();
      }
    }
  }

  @Test
  void aFileThatIsPutBackEndsTheRefusal() throws IOException {
    Path file = files(data.resolve("log"), ".log").getFirst();
    Path away = Files.move(file, directory.resolve("away"));
    assertThatThrownBy(() -> TestStore.open(data)).hasMessageContaining("has lost log/");
    assertThatThrownBy(() -> CheckpointReader.open(data, directory))
        .hasMessageContaining("has lost log/");
    Files.move(away, file);
    try (TestStore store = TestStore.open(data)) {
      KEYS.forEach(key -> assertThat(store.get(key)).isEqualTo(value(key)));
      assertThat(store.store.mayHaveLostWrites()).isFalse();
      assertThat(store.store.settledUpTo()).isEqualTo(77);
    }
  }

  @Test
  void aTableWithoutAnInventoryIsNotCreatedAgain() throws IOException {
    Directories.delete(data.resolve(Inventory.NAME));
    Files.delete(data.resolve("db/CURRENT"));
    assertRefusedAndThenLeft("db/CURRENT", String.join(" ", KEYS));
  }

  @Test
  void aBlobFileThatIsLostInServiceMakesItsKeysUnreadable() throws IOException {
    try (TestStore store = TestStore.open(data)) {
      Files.delete(files(data.resolve("db"), ".blob").getFirst());
      assertThatThrownBy(() -> store.get("large")).hasMessageContaining("damaged");
      assertThat(store.store.unreadable()).containsExactly(TestStore.key("large"));
    }
  }
}
