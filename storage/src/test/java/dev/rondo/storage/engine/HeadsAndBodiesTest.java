package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.commit.ControlledSink;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.HeadFields;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.table.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sessions as heads and bodies: what a touch costs, and what must not be mixed up. */
class HeadsAndBodiesTest {
  private static final Key KEY = key("session");
  private static final long LATER = TestStore.START_MILLIS + 100_000;
  private static final String DATA = "d".repeat(2000);

  @TempDir Path data;
  @TempDir Path copy;
  private final ControlledSink sink = new ControlledSink();
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(TestStore.settings(data), sink);
  }

  @AfterEach
  void close() {
    store.table().heal();
    store.close();
  }

  private void set(Key key, String field, String value) {
    store.mutate(key, store.settingFields(Map.of(field, value)));
  }

  /** A session that only the table has. */
  private void coldSession() {
    store.mutate(KEY, store.settingFields(Map.of("data", DATA, "seen", "1")));
    store.mutate(KEY, store.touching(LATER));
    store.writeTable();
    store.evict();
  }

  private void crash(Consumer<ControlledTable> prepare) throws IOException {
    store.commit();
    CrashedFiles.copy(store, data, copy);
    close();
    store = TestStore.open(TestStore.settings(copy), ExpiryRules.NONE, sink -> sink, prepare);
  }

  @Test
  void touchNeitherReadsNorWritesTheValue() {
    coldSession();
    LongAdder reads = store.table().countReads(Family.BODIES);
    long bodies = store.table().putBytes(Family.BODIES);
    long heads = store.table().putBytes(Family.ROWS);
    long logged = store.store.parts().log.end();

    store.mutate(KEY, store.touching(LATER + 1));
    store.commit();
    assertThat(store.store.parts().log.end() - logged).isLessThan(100);
    store.writeTable();

    assertThat(reads.sum()).isZero();
    assertThat(store.table().putBytes(Family.BODIES)).isEqualTo(bodies);
    assertThat(store.table().putBytes(Family.ROWS) - heads).isBetween(1L, 100L);
    store.evict();
    assertThat(Objects.requireNonNull(store.read(KEY)).expireAtMillis()).isEqualTo(LATER + 1);
  }

  @Test
  void touchOfAnEvictedSessionKeepsItsChangedField() {
    coldSession();
    long bodies = store.table().putBytes(Family.BODIES);
    set(KEY, "seen", "2");
    store.evict();
    store.mutate(KEY, store.touching(LATER + 1));
    store.writeTable();
    store.evict();

    assertThat(store.fields(KEY)).isEqualTo(Map.of("data", DATA, "seen", "2"));
    assertThat(store.table().putBytes(Family.BODIES)).isEqualTo(bodies);
  }

  @Test
  void longPatchBecomesANewBody() {
    coldSession();
    long bodies = store.table().putBytes(Family.BODIES);
    for (int i = 0; i < 20; i++) {
      set(KEY, "attribute" + i, "v".repeat(20));
      store.writeTable();
    }
    store.evict();

    assertThat(store.table().putBytes(Family.BODIES) - bodies).isBetween(2000L, 6000L);
    assertThat(store.fields(KEY)).hasSize(22);
  }

  @Test
  void replayReadsNoValuesAndKnowsTheSizes() throws IOException {
    coldSession();
    set(KEY, "seen", "a longer time");
    store.mutate(KEY, store.touching(LATER + 1));
    long bytes = store.store.bytes(0);
    AtomicReference<LongAdder> reads = new AtomicReference<>();

    crash(table -> reads.set(table.countReads(Family.BODIES)));

    assertThat(Objects.requireNonNull(reads.get()).sum()).isZero();
    assertThat(store.store.bytes(0)).isEqualTo(bytes);
    assertThat(store.fields(KEY)).isEqualTo(Map.of("data", DATA, "seen", "a longer time"));
    store.mutate(KEY, TestStore.purging());
    assertThat(store.store.bytes(0)).isZero();
  }

  @Test
  void sweeperAndScansReadNoValues() {
    coldSession();
    store.mutate(KEY, store.touching(2 * LATER));
    LongAdder reads = store.table().countReads(Family.BODIES);

    store.clock.advance(200_000);
    store.sweep();
    assertThat(store.scan(0, 10)).hasSize(1);
    assertThat(store.countedLeaves(KEY.slot()).root()).isNotZero();
    store.clock.advance(2 * LATER);
    store.sweep();

    assertThat(store.store.size(0)).isZero();
    assertThat(reads.sum()).isZero();
  }

  @Test
  void readThatFindsAnotherBodyStartsAgain() {
    coldSession();
    set(KEY, "seen", "2");
    store.writeTable();
    store.close();
    open();
    store
        .table()
        .afterReadOnce(
            Family.ROWS,
            () -> {
              store.set(KEY, "n".repeat(3000));
              store.store.parts().collector.collectAll();
              store.evict();
            });

    assertThat(store.store.parts().lookup.find(KEY, true).row().entry().stringValue())
        .hasSize(3000);
    assertThat(store.store.unreadable()).isEmpty();
  }

  @Test
  void headWithoutItsBodyIsUnreadable() {
    coldSession();
    BodyLog bodies = store.store.parts().bodies;
    bodies.segments().forEach(bodies::delete);

    assertThatThrownBy(() -> store.read(KEY))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.UNREADABLE));
    assertThat(store.store.unreadable()).containsExactly(KEY);

    store.mutate(KEY, store.touching(LATER + 1));

    assertThat(store.store.unreadable()).as("after a touch").containsExactly(KEY);
  }

  @ParameterizedTest
  @CsvSource({"short", "tombstone", "expiry", "flush", "flushAll", "slots"})
  void noBodyOutlivesItsRow(String end) {
    Key large = key("large");
    store.set(key(1, "other"), "keeps the table");
    coldSession();
    store.set(large, "l".repeat(600_000), LATER);
    store.writeTable();
    assertThat(store.table().rows(Family.PAGES)).isEqualTo(3);
    store.evict();

    switch (end) {
      case "short" -> Stream.of(KEY, large).forEach(key -> store.set(key, "v"));
      case "tombstone" -> Stream.of(KEY, large).forEach(key -> store.mutate(key, store.deleting()));
      case "expiry" -> store.clock.advance(LATER);
      case "flush" -> store.flush(0);
      case "flushAll" -> store.flushAll();
      default -> store.dropSlots(0, Slots.COUNT - 1);
    }
    store.sweep();
    store.store.parts().purger.purge();
    store.store.parts().collector.collectAll();

    assertThat(store.store.parts().bodies.diskBytes()).isZero();
    assertThat(store.table().rows(Family.BODIES)).isZero();
    assertThat(store.table().rows(Family.PAGES)).isZero();
  }

  @Test
  void partsOfABodyThatACrashInterruptedAreDeleted() throws IOException {
    store.set(KEY, "l".repeat(600_000));
    store.writeTableInPart(1);
    assertThat(store.table().rows(Family.PAGES)).isEqualTo(3);

    crash(_ -> {});

    assertThat(store.pages()).isEqualTo(3);
    store.evict();
    assertThat(store.get(KEY)).hasSize(600_000);
  }

  @Test
  void failedAppendRestoresABodyThatTheTableDoesNotKnow() {
    store.mutate(KEY, store.settingFields(Map.of("data", DATA, "seen", "1")));
    store.commit();
    set(KEY, "seen", "lost");
    store.set(KEY, "lost".repeat(500));
    sink.failing = true;
    assertThatThrownBy(store::commit).isInstanceOf(StoreException.class);
    sink.failing = false;
    store.store.parts().commits.tryAgain();

    store.writeTable();
    store.evict();

    assertThat(store.store.parts().lookup.find(KEY, true).row().entry())
        .extracting(TestStore::fieldsOf)
        .isEqualTo(Map.of("data", DATA, "seen", "1"));
  }

  @Test
  void failedAppendUndoesAChangeOfTheHeadBelowANewBody() {
    store.mutate(KEY, store.settingFields(Map.of("data", DATA)));
    store.commit();
    set(KEY, "seen", "1");
    store.commit();
    Entry head = Objects.requireNonNull(store.store.parts().memory.get(KEY, false)).entry();
    Entry whole = Objects.requireNonNull(store.read(KEY));
    Entry edited = store.settingFields(Map.of("seen", "lost")).apply(whole).entry();
    EntryDelta delta = EntryDelta.between(whole, Objects.requireNonNull(edited));
    Entry changed = HeadFields.afterMerge(head, Objects.requireNonNull(delta));
    store.mutate(
        KEY,
        new Mutation<Boolean>() {
          @Override
          public boolean needsElements() {
            return false;
          }

          @Override
          public Outcome<Boolean> apply(@Nullable Entry stored) {
            return Outcome.put(true, Objects.requireNonNull(changed));
          }
        });
    set(KEY, "more", DATA);
    sink.failing = true;
    assertThatThrownBy(store::commit).isInstanceOf(StoreException.class);

    assertThat(store.store.parts().lookup.find(KEY, true).row().entry())
        .extracting(TestStore::fieldsOf)
        .isEqualTo(Map.of("data", DATA, "seen", "1"));
  }

  @Test
  void sessionIsWrittenOnce() {
    long logged = store.store.parts().log.end();

    store.set(KEY, DATA, LATER);
    store.writeTable();

    assertThat(store.table().putBytes(Family.BODIES)).isBetween(2000L, 2100L);
    assertThat(store.table().putBytes(Family.ROWS)).isLessThan(100);
    assertThat(store.store.parts().log.end() - logged).isLessThan(200);
  }

  @Test
  void transactionWritesOnlyTheLastBodyOfASession() throws IOException {
    store.transact(
        List.of(KEY),
        rows -> {
          Stream.of("a", "b", "c")
              .forEach(f -> rows.mutate(KEY, store.settingFields(Map.of(f, DATA))));
          return rows.mutate(KEY, store.touching(LATER));
        });
    crash(_ -> {});

    assertThat(store.store.parts().bodies.diskBytes()).isBetween(6000L, 6200L);
    assertThat(store.fields(KEY)).isEqualTo(Map.of("a", DATA, "b", DATA, "c", DATA));
    assertThat(Objects.requireNonNull(store.read(KEY)).expireAtMillis()).isEqualTo(LATER);
  }

  @Test
  void changeIsLostIfItsBodyCannotBeWritten() throws IOException {
    store.set(KEY, "old" + DATA);
    store.commit();
    store.bodies.failing = true;
    store.set(KEY, "lost" + DATA);
    assertThatThrownBy(store::commit).isInstanceOf(StoreException.class);
    store.bodies.failing = false;
    store.store.parts().commits.tryAgain();

    store.set("later", "later" + DATA);
    crash(_ -> {});

    assertThat(store.get(KEY)).startsWith("old");
    assertThat(store.get("later")).startsWith("later");
  }

  private void spoilBodies() throws IOException {
    try (Stream<Path> files = Files.list(copy.resolve("bodies"))) {
      for (Path file : files.toList()) {
        Files.write(
            file, Files.readString(file, ISO_8859_1).replace("bad", "BAD").getBytes(ISO_8859_1));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void damagedBodyEndsTheLogOnlyIfItWasNeverForced(boolean wasForced) throws IOException {
    store.set(KEY, "old" + DATA);
    store.commit();
    store.set(KEY, "bad" + DATA);
    store.commit();
    if (wasForced) {
      store.store.parts().sync();
    }
    store.set("later", "v");
    store.commit();
    CrashedFiles.copy(store, data, copy);
    close();
    spoilBodies();

    store = TestStore.open(copy);

    if (wasForced) {
      assertThatThrownBy(() -> store.read(KEY)).hasMessageContaining("damaged");
      assertThat(store.get("later")).isEqualTo("v");
    } else {
      assertThat(store.get(KEY)).startsWith("old");
      assertThat(store.get("later")).isNull();
    }
  }

  /** A checkpoint has no log that could complete half of a transaction. */
  @Test
  void tableGetsTheRowsOfOneMomentWhileTheyChange() throws IOException {
    List<Key> keys = IntStream.range(0, 20).mapToObj(i -> key("k" + i)).toList();
    AtomicInteger round = new AtomicInteger();
    Runnable changeAll =
        () -> {
          Map<String, String> fields =
              round.incrementAndGet() % 3 == 1
                  ? Map.of("round", "" + round, "data", round + DATA)
                  : Map.of("round", "" + round);
          store.transact(
              keys,
              rows -> {
                keys.forEach(key -> rows.mutate(key, store.settingFields(fields)));
                return true;
              });
        };
    changeAll.run();
    store.table().writesSingleRows = true;
    store.table().beforeWrite = changeAll;

    store.store.checkpoint(copy.resolve("saved"));

    int rows = 0;
    try (CheckpointReader saved = CheckpointReader.open(copy.resolve("saved"), copy)) {
      for (; saved.next(); rows++) {
        assertThat(TestStore.fieldsOf(saved.entry()))
            .isEqualTo(Map.of("round", "1", "data", 1 + DATA));
      }
    }
    assertThat(rows).isEqualTo(keys.size());
    assertThat(round).hasValueGreaterThan(keys.size());
  }

  @Test
  void readersSeeOnlyWholeValuesOfTheirOwnKeyWhileRowsMove() {
    List<Key> keys = IntStream.range(0, 300).mapToObj(i -> key("k" + i)).toList();
    keys.forEach(key -> store.set(key, key + ";"));
    CompletableFuture<Void> writing =
        CompletableFuture.runAsync(() -> {
          Random random = new Random(RandomSeed.get());
          for (int i = 1; i <= Effort.of(3_000, 6000); i++) {
            Key key = keys.get(random.nextInt(keys.size()));
            store.set(key, (key + "-" + i + ";").repeat(1 + random.nextInt(200)));
            if (i % 1000 == 0) {
              store.writeTable();
              store.evict();
            }
          }
        });
    while (!writing.isDone()) {
      for (Key key : keys) {
        String[] parts = Objects.requireNonNull(store.get(key)).split(";", 0);
        assertThat(Set.copyOf(List.of(parts))).singleElement().asString().matches(key + "(-\\d+)?");
      }
    }
    writing.join();
  }
}
