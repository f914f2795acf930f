package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.bytes;
import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FieldSweepTest implements ExpiryRules.ExpiryListener {
  private final List<Key> reported = new ArrayList<>();

  @Override
  public void expired(Key key, Entry entry) {
    throw new AssertionError("the hash has fields that never expire");
  }

  @Override
  public void needsWrite(Key key) {
    reported.add(key);
  }

  @Override
  public boolean wantsAllExpiredFields() {
    return true;
  }

  /** A short row, a head with a body in the body log or in the table, and a tree. */
  @ParameterizedTest
  @CsvSource({
    "2, false",
    "2, true",
    "30, false",
    "30, true",
    "100, true",
    "1000, false",
    "1000, true"
  })
  void reportsExpiredFieldsUntilTheyAreRemoved(
      int fields, boolean isCold, @TempDir Path directory) {
    ExpiryRules rules = new ExpiryRules((_, _) -> true, this);
    try (TestStore store = TestStore.open(TestStore.settings(directory), rules)) {
      ElementEdits edits = new ElementEdits();
      for (int i = 0; i < fields; i++) {
        long end = i == 0 ? store.clock.millis() + 5000 : Entry.NO_EXPIRY;
        edits.put(bytes("field" + i), HashFields.encode(bytes("a value"), end));
      }
      Entry hash =
          new Entry(
              DataType.HASH,
              RowVersion.EMPTY.advance(1, 1),
              Entry.NO_EXPIRY,
              0,
              MapElements.of(edits, new Dot(1, 1, 1)));
      store.mutate(key("h"), _ -> Mutation.Outcome.put(true, hash));
      if (isCold) {
        store.writeTable();
        store.evict();
      }
      assertThat(reportsAfter(store, 5000)).isZero();
      assertThat(reportsAfter(store, 1)).isOne();
      assertThat(reportsAfter(store, 500)).isOne();
      assertThat(reportsAfter(store, 2000)).isEqualTo(2);
      store.mutate(key("h"), store.settingFields(Map.of("field0", "")));
      assertThat(reportsAfter(store, 100_000)).isEqualTo(2);
      assertThat(store.fields(key("h"))).hasSize(fields - 1);
    }
  }

  private int reportsAfter(TestStore store, long millis) {
    store.clock.advance(millis);
    store.sweep();
    return reported.size();
  }
}
