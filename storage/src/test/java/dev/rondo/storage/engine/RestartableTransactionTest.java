package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.bytes;
import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restartable work on a session whose head is in memory, and whose body is only on the disk. */
class RestartableTransactionTest {
  private static final Key SESSION = key("session");
  private static final Key COUNTER = key("counter");
  private static final String OLD = "o".repeat(2000);
  private static final String NEW = "n".repeat(2000);

  @TempDir Path directory;
  private StoreSettings settings;
  private TestStore store;

  @BeforeEach
  void leaveTheBodyOnTheDisk() throws IOException {
    settings = TestStore.settings(directory);
    store = TestStore.open(directory);
    store.set(SESSION, OLD);
    store = TestStore.reopenCold(store, settings);
    store.mutate(SESSION, store.touching(Entry.NO_EXPIRY - 1));
    store.set(COUNTER, "0");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private <T> T transact(Function<StoreTransaction.Rows, T> work) {
    return store.transact(
        List.of(COUNTER, SESSION),
        new StoreTransaction<T>() {
          @Override
          public T run(Rows rows) {
            rows.mutate(COUNTER, store.incrementing());
            return work.apply(rows);
          }

          @Override
          public boolean isRestartable() {
            return true;
          }
        });
  }

  @Test
  void replacingItDoesNotReadTheBody() throws IOException {
    long diskReads = store.store.diskReads();

    String read =
        transact(rows -> {
          rows.mutate(SESSION, store.setting(bytes(NEW), Entry.NO_EXPIRY));
          return TestStore.text(rows.read(SESSION));
        });

    assertThat(read).isEqualTo(NEW);
    assertThat(store.store.diskReads()).isEqualTo(diskReads);
    store = TestStore.reopenCold(store, settings);
    assertThat(store.get(SESSION)).isEqualTo(NEW);
  }

  @Test
  void readingItRunsTheWorkAgainWithoutRepeatingItsChanges() {
    long diskReads = store.store.diskReads();

    String read = transact(rows -> TestStore.text(rows.read(SESSION)));

    assertThat(read).isEqualTo(OLD);
    assertThat(store.store.diskReads()).isGreaterThan(diskReads);
    assertThat(store.get(COUNTER)).isEqualTo("1");
  }
}
