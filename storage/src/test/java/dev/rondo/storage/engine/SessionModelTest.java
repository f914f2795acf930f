package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.table.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Does random things to sessions of all sizes and to a map, and compares. In between, the log
 * refuses batches, the table takes parts of generations, rows are evicted, and the process dies.
 */
class SessionModelTest {
  private static final int KEYS = 12;
  private static final int STEPS = Effort.of(350, 700);
  private static final int[] VALUE_BYTES = {3, 20, 20, 20, 300, 300, 2000, 9000, 300_000};

  private record Session(Map<String, String> fields, long expireAtMillis) {}

  @TempDir Path directory;

  private Map<Key, Session> model = new HashMap<>();
  private Random random = new Random(RandomSeed.get());
  private ControlledSink sink = new ControlledSink();
  private int copies;
  private Path data;
  private TestStore store;

  static LongStream seeds() {
    long firstSeed = RandomSeed.get(0);
    return LongStream.range(firstSeed, firstSeed + Long.getLong("rondo.rounds", Effort.of(1, 4)));
  }

  private void open(Path path) {
    data = path;
    sink = new ControlledSink();
    store =
        TestStore.open(
            new StoreSettings(path, 16, StoreSettings.Fsync.NO, 64 << 20, 32 << 20, 0, 1), sink);
  }

  @AfterEach
  void close() {
    store.table().heal();
    store.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void behavesLikeAMapAndLeavesNothingBehind(long seed) throws IOException {
    random = new Random(seed);
    open(directory.resolve("data"));
    for (int i = 0; i < STEPS; i++) {
      step();
    }
    compareEverything();

    store.table().heal();
    for (int i = 0; i < KEYS; i++) {
      store.mutate(key("k" + i), TestStore.purging());
    }
    store.store.parts().collector.collectAll();
    assertThat(store.store.parts().bodies.diskBytes()).isZero();
    for (Family family : List.of(Family.ROWS, Family.BODIES, Family.PAGES)) {
      assertThat(store.table().rows(family)).as("%s", family).isZero();
    }
    assertThat(store.store.bytes(0)).isZero();
    assertThat(store.store.parts().memory.limiter().heapBytes()).isLessThan(64 << 10);
  }

  private void step() throws IOException {
    int choice = random.nextInt(100);
    if (choice < 2) {
      crash();
    } else if (choice < 6) {
      store.table().heal();
      store.writeTable();
    } else if (choice < 11) {
      store.writeTableInPart(random.nextInt(KEYS));
    } else if (choice < 17) {
      store.evict();
    } else if (choice < 23) {
      loseSomeChanges();
    } else if (choice < 26) {
      compareEverything();
    } else if (choice < 29) {
      store.table().heal();
      store.store.parts().collector.collectAll();
    } else if (choice < 30) {
      store.flushAll();
      model.clear();
    } else {
      Key key = anyKey();
      store.mutate(key, change(key));
      compare(anyKey());
    }
  }

  private Key anyKey() {
    return key("k" + random.nextInt(KEYS));
  }

  private String anyValue() {
    return random.nextInt(1000) + "x".repeat(VALUE_BYTES[random.nextInt(VALUE_BYTES.length)]);
  }

  /** Changes the model, and returns the same change of the store. */
  private Mutation<Boolean> change(Key key) {
    Session before = model.get(key);
    long expireAt = TestStore.START_MILLIS + 1 + random.nextInt(100_000);
    int choice = random.nextInt(20);
    if (choice == 0) {
      model.remove(key);
      return TestStore.purging();
    } else if (choice < 4) {
      String value = anyValue();
      model.put(key, new Session(Map.of("", value), expireAt));
      return store.setting(TestStore.bytes(value), expireAt);
    } else if (choice < 10) {
      model.computeIfPresent(key, (_, old) -> new Session(old.fields(), expireAt));
      return store.touching(expireAt);
    }
    Map<String, String> edits = anyEdits();
    Map<String, String> fields = new HashMap<>(before == null ? Map.of() : before.fields());
    fields.putAll(edits);
    fields.remove("");
    fields.values().removeIf(String::isEmpty);
    model.put(key, new Session(fields, before == null ? Entry.NO_EXPIRY : before.expireAtMillis()));
    return store.settingFields(edits);
  }

  private Map<String, String> anyEdits() {
    Map<String, String> edits = new HashMap<>(Map.of("seen", "" + random.nextInt()));
    int choice = random.nextInt(30);
    if (choice < 8) {
      edits.put("f" + random.nextInt(5), choice < 3 ? "" : anyValue());
    } else if (choice < 11) {
      // many fields are kept as objects, and more as a tree
      int count = choice == 8 ? 40 : 600;
      IntStream.range(0, count).forEach(i -> edits.put("many" + i, choice == 10 ? "" : "v"));
    }
    return edits;
  }

  /** Several changes of a few keys as one, so that each builds on one that is not visible yet. */
  private void transact() {
    List<Key> keys = List.of(anyKey(), anyKey());
    List<Map.Entry<Key, Mutation<Boolean>>> changes = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      Key key = keys.get(random.nextInt(2));
      changes.add(Map.entry(key, change(key)));
    }
    store.transact(
        keys,
        rows -> {
          changes.forEach(each -> rows.mutate(each.getKey(), each.getValue()));
          return true;
        });
  }

  private void loseSomeChanges() {
    transact();
    store.commit();
    Map<Key, Session> committed = new HashMap<>(model);
    // no background commit may come between the changes and the failure
    sink.failingWrite = true;
    try {
      for (int i = random.nextInt(8); i >= 0; i--) {
        Key key = anyKey();
        switch (random.nextInt(12)) {
          case 0 -> store.flushAll();
          case 1, 2, 3 -> transact();
          case 4 -> store.writeTable();
          default -> store.mutate(key, change(key));
        }
      }
      store.commit();
    } catch (StoreException lost) {
      assertThat(lost.kind()).isEqualTo(StoreException.Kind.IO);
    }
    recover();
    model = committed;
    compareEverything();
  }

  /** Each thread reports a failure once: this one, and the only worker of the store. */
  private void recover() {
    sink.failingWrite = false;
    store.store.parts().commits.tryAgain();

    for (Runnable asking : List.<Runnable>of(store::commit, () -> store.scan(0, 100))) {
      try {
        asking.run();
      } catch (StoreException reported) {
        assertThat(reported.kind()).isEqualTo(StoreException.Kind.IO);
      }
    }
  }

  private void crash() throws IOException {
    store.commit();
    Path copy = CrashedFiles.copy(store, data, directory.resolve("copy" + copies++));
    close();
    open(copy);
    compareEverything();
  }

  private void compare(Key key) {
    Session expected = model.get(key);
    Map<String, String> fields = store.fields(key);
    // not isEqualTo, which would print megabytes
    assertThat(fields.equals(expected == null ? Map.of() : expected.fields()))
        .as("%s has %s", key, fields.keySet())
        .isTrue();
  }

  private void compareEverything() {
    Map<Key, Long> expiries = new HashMap<>();
    store.scan(0, 5).forEach(row -> expiries.put(row.key(), row.entry().expireAtMillis()));
    assertThat(expiries.keySet()).isEqualTo(model.keySet());
    assertThat(store.store.size(0)).isEqualTo(model.size());
    model.forEach((key, session) -> {
      assertThat(expiries.get(key)).isEqualTo(session.expireAtMillis());
      if (random.nextBoolean()) {
        compare(key);
      }
    });
  }
}
