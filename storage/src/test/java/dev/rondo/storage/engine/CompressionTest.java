package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.Effort;
import dev.rondo.storage.SimilarValues;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Compression;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the store learns, uses, replaces and loses dictionaries. */
@Tag("heavy")
class CompressionTest extends CompressionTestCase {
  private void rewrite() {
    store.store.compression().rewrite();
    tickUntil(() -> !stats().isRewriting());
  }

  private Path file(String name) {
    return data.resolve("dictionaries").resolve(name);
  }

  @Test
  void entriesSizesAndDigestsAreThoseOfAStoreWithoutCompression() {
    learn();
    try (TestStore plain = TestStore.open(directory.resolve("plain"))) {
      for (String key : model.keySet()) {
        Entry entry = Objects.requireNonNull(store.read(key(key)));
        plain.mutate(key(key), _ -> Mutation.Outcome.put(true, entry));
      }
      rewrite();
      assertThat(store.store.bytes(0)).isEqualTo(plain.store.bytes(0));
      assertThat(store.leaves(0, 2000)).usingRecursiveComparison().isEqualTo(plain.leaves(0, 2000));
      model
          .keySet()
          .forEach(key ->
              assertThat(store.read(key(key)))
                  .usingRecursiveComparison()
                  .isEqualTo(plain.read(key(key))));
    }
  }

  @Test
  void touchesAndSmallFieldsKeepTheCompressedBodyAndSurviveItsRewrite() {
    learn();
    String context = SimilarValues.of(0, 9999);
    store.mutate(key("hash"), store.settingFields(Map.of("context", context, "seen", "1")));
    Body before = body("hash");

    store.mutate(key("hash"), store.settingFields(Map.of("seen", "2")));
    assertThat(store.touchBorrowing(key("hash"), TestStore.START_MILLIS + 1000)).isTrue();

    assertThat(before.recordBytes()).isLessThan(250);
    assertThat(body("hash").withPatch(before.patch())).isEqualTo(before);
    rewrite();
    assertThat(body("hash").dictionary()).isEqualTo(2);
    assertThat(store.fields(key("hash"))).isEqualTo(Map.of("context", context, "seen", "2"));
  }

  @Test
  void learnsAgainWhenTheValuesChange() {
    learn();
    write("changed", 1, 1100);
    tickUntil(() -> stats().currentDictionary() == 2);
    write("later", 1, 1);

    assertThat(body("later0").recordBytes()).isLessThan(body("changed0").recordBytes() / 3);
    assertWhole();
  }

  @Test
  void incompressiblePagesDoNotKeepSessionsFromBeingCompressed() {
    store.compressing();
    writeWithPages("first:");
    tickUntil(() -> stats().currentDictionary() == 1);
    writeWithPages("later:");
    assertThat(body("later:7:0").recordBytes()).isLessThan(250);
    assertWhole();
  }

  @Test
  void aDictionaryIsReplacedAtTheEndOfItsLifetimeAndDeletedWithItsLastRow() {
    learn();
    store.clock.advance(3_600_000);
    tick(1);
    assertThat(stats().currentDictionary()).isEqualTo(2);
    IntStream.range(1, SESSIONS).forEach(i -> delete("s" + i));
    tick(10);
    assertThat(file("00000001.a")).exists();

    delete("s0");
    tickUntil(() -> stats().dictionaries() == 1);
    assertThat(file("").toFile().list()).containsOnly("00000002.a", "00000002.b");
    store.clock.advance(3_600_000);
    tickUntil(() -> stats().dictionaries() == 0); // an idle node learns no other
    assertWhole();
  }

  @Test
  void aFlushRetiresTheDictionaryWhichStaysForTheUndo() {
    learn();
    store.flush(1);
    assertThat(stats().currentDictionary()).as("it has nothing of that database").isEqualTo(1);
    flushAndRetain();
    assertThat(stats().currentDictionary()).isZero();
    parts().collector.collectAll();
    tick(10);
    assertThat(stats().currentDictionary()).as("flushed rows are no samples").isZero();
    assertThat(retained("s7")).isEqualTo(model.get("s7"));

    parts().retained.discardAll();
    parts().purger.purge();
    tickUntil(() -> stats().dictionaries() == 0);
    assertThat(file("")).isEmptyDirectory();
  }

  private void flushAndRetain() {
    store.exclusively(rows -> {
      rows.flushAndRetain(0, 0, TestStore.START_MILLIS << 16, 0);
      return true;
    });
  }

  private String retained(String key) {
    try (var held =
        parts().retained.read(parts().retained.retention().flushed().getFirst(), key(key))) {
      return TestStore.text(held.entry());
    }
  }

  @Test
  void aFlushWithoutUndoDeletesAllDictionaries() {
    learn();
    store.flushAll();
    tickUntil(() -> stats().equals(new Compression.Stats(1, 0, 0, 0, false)));
  }

  @Test
  void aRewriteLeavesNoFragmentOfDeletedSessionsAndKeepsRetainedOnes() throws IOException {
    learn();
    String fragment = SimilarValues.of(0, 0).substring(100, 108);
    assertThat(filesWith(fragment)).contains(file("00000001.a"));
    List.copyOf(model.keySet()).forEach(this::delete);
    write("flushed", 1, 5);
    flushAndRetain();

    rewrite();

    assertThat(filesWith(fragment)).isEmpty();
    assertThat(retained("flushed3")).isEqualTo(model.get("flushed3"));
  }

  private List<Path> filesWith(String text) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> dictionaries = Files.list(file(""));
        Stream<Path> bodies = Files.list(data.resolve("bodies"))) {
      for (Path file : Stream.concat(dictionaries, bodies).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  @Test
  void disablingStoresNewValuesPlainAndARewriteAllOthers() {
    learn();
    store.store.compression().disable();
    write("new", 0, SESSIONS);
    tick(10);
    assertThat(body("new0").isCompressed()).isFalse();
    assertWhole();

    rewrite();
    assertThat(stats()).isEqualTo(new Compression.Stats(1, 0, 0, 0, false));
    assertWhole();
  }

  @Test
  void aRewriteDoesNotUseTheReservedDiskSpace() {
    learn();
    store.close();
    store =
        TestStore.open(
            new StoreSettings(data, 16, StoreSettings.Fsync.NO, 16 << 20, 32 << 20, 1L << 60, 3),
            ExpiryRules.NONE);
    rewrite();
    assertThat(body("s0").dictionary()).isEqualTo(1);
  }

  @Test
  void anAutomaticRewriteWaitsForADictionary() {
    learn();
    store.store.compression().disable();
    parts().collector.rewrite(0, parts().bodies.end());
    tick(3);
    assertThat(body("s0").dictionary()).isEqualTo(1);

    store.compressing();
    tickUntil(() -> body("s0").dictionary() == 2);
  }

  @Test
  void aRewriteFollowsTheBodiesThatTheCollectorMoves() {
    learn();
    synchronized (parts().collector) {
      model.keySet().stream().filter(key -> !key.equals("s0")).toList().forEach(this::delete);
      store.store.compression().disable();
      store.store.compression().rewrite();
      parts().learner.tick();
      long end = parts().bodies.end();
      parts().collector.collectAll();
      assertThat(body("s0").id()).isGreaterThanOrEqualTo(end);
    }
    tickUntil(() -> !stats().isRewriting());
    assertThat(stats().dictionaries()).isZero();
    assertWhole();
  }

  @Test
  void aRewriteGoesOnIfLearningFails() throws IOException {
    learn();
    Files.createDirectory(file("00000002.a.new"));
    synchronized (parts().learner) {
      store.store.compression().rewrite();
      assertThatThrownBy(parts().learner::tick).isInstanceOf(StoreException.class);
      parts().collector.tick();
      assertThat(body("s0").isCompressed()).isFalse();
    }
  }

  @Test
  void dictionariesAreSetAsideWithTheirBodies() throws IOException {
    learn();
    store.close();
    Path table = data.resolve("db");
    Files.delete(table.resolve(Files.readString(table.resolve("CURRENT")).strip()));
    store = TestStore.open(data, new OnLoss(true, false));

    try (var aside = Files.newDirectoryStream(data, "unused-*")) {
      assertThat(aside.iterator().next().resolve("dictionaries/00000001.a")).exists();
    }
  }

  @Test
  void theOverallRatioCountsDataOutsideTheBodyLog() {
    Compression.Stats stats = new Compression.Stats(4, 300, 1, 1, false);
    assertThat(stats.overallRatio(1500)).isEqualTo(1.25);
    assertThat(stats.overallRatio(100)).as("after a flush").isEqualTo(4);
    assertThat(stats.overallRatio(0)).isEqualTo(1);
  }

  @Test
  void rowsThatNeverChangeDoNotPileUpDictionaries() {
    learn();
    for (int hour = 0; hour < 20; hour++) {
      write("hour" + hour + ":", 0, 1);
      store.clock.advance(3_600_000);
      tick(3);
      assertThat(stats().dictionaries()).isLessThanOrEqualTo(17);
    }
    assertThat(stats().currentDictionary()).isEqualTo(21);
    assertWhole();
  }

  @Test
  void aRestartKeepsTheRatioAndTheDictionariesInUse() {
    learn();
    double ratio = stats().ratio();
    store.close();
    store = TestStore.open(data);

    tickUntil(() -> stats().ratio() == ratio);
    assertThat(ratio).isGreaterThan(1.5);
    assertWhole();
  }

  @Test
  void checkpointsAndStoppedNodesAreReadWithTheirOwnDictionaries() throws IOException {
    learn();
    Path killed = CrashedFiles.copy(store, data, directory.resolve("killed"));
    store.store.checkpoint(directory.resolve("checkpoint"));
    rewrite();

    for (Path copy : List.of(killed, directory.resolve("checkpoint"))) {
      Files.delete(copy.resolve("dictionaries/00000001.a"));
      Map<String, String> found = new HashMap<>();
      try (CheckpointReader reader = CheckpointReader.open(copy, directory)) {
        while (reader.next()) {
          found.put(
              new String(reader.key().bytes(), StandardCharsets.UTF_8),
              TestStore.text(reader.entry()));
        }
      }
      assertThat(found).isEqualTo(model);
    }
  }

  private void spoil(String name, boolean deletes) throws IOException {
    byte[] bytes = Files.readAllBytes(file(name));
    Files.delete(file(name));
    if (!deletes) {
      bytes[bytes.length / 2] ^= 1;
      Files.write(file(name), bytes);
    }
  }

  @ParameterizedTest
  @CsvSource({"00000001.a, true", "00000001.b, false"})
  void oneCopyIsEnoughAndRepairsTheOther(String name, boolean deletes) throws IOException {
    learn();
    store.close();
    spoil(name, deletes);
    store = TestStore.open(data, OnLoss.REFUSE);

    assertWhole();
    parts().bodies.dictionaries().repair();
    assertThat(file("00000001.a")).hasSameBinaryContentAs(file("00000001.b"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutBothCopiesItsRowsCountAsLost(boolean deletes) throws IOException {
    learn();
    store.close();
    spoil("00000001.a", deletes);
    spoil("00000001.b", deletes);
    assertThatThrownBy(() -> TestStore.open(data, OnLoss.REFUSE))
        .hasMessageContainingAll("dictionaries/00000001.a", "--accept-lost-data");

    store = TestStore.open(data, new OnLoss(true, false));

    assertThat(store.store.mayHaveLostWrites()).isTrue();
    assertThat(store.store.size(0)).isEqualTo(SESSIONS);
    model.replaceAll((key, value) -> key.startsWith("old") ? value : null);
    assertWhole();
  }

  @Test
  void aScanOfBodiesIsBoundedByTheirPlainSize() {
    learn();
    BitSet slots = new BitSet();
    slots.set(0, Slots.COUNT);
    List<String> all = new ArrayList<>();
    long cursor = 0;
    do {
      int before = all.size();
      cursor =
          store
              .store
              .bulkReads()
              .scanBodies(slots, cursor, 20_000, (_, entry) -> all.add(TestStore.text(entry)));
      assertThat(all.size() - before).isLessThan(60);
    } while (cursor != 0);
    assertThat(all).containsExactlyInAnyOrderElementsOf(model.values());
  }

  @Test
  void statsDoNotShowTheSizeOfOneValue() {
    learn();
    store.writeTable();
    Set<List<Object>> seen = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      write("probe" + i + ":", 0, 1);
      seen.add(List.of(stats(), store.store.statistics().diskBytes()));
    }
    assertThat(seen).hasSizeLessThan(6);
  }

  @Test
  void expandedSessionsShrinkBeforeAnyIsEvicted() {
    learn();
    write("read", 0, 12_000);
    long compressed = parts().memory.limiter().weightBytes();
    model.keySet().forEach(store::get);
    assertThat(parts().memory.limiter().weightBytes()).isGreaterThan(2 * compressed);

    write("more", 0, 24_000); // more than twice the memory without compression

    model.forEach((key, value) -> assertThat(store.get(key)).isEqualTo(value));
    assertThat(store.store.diskReads()).isLessThan(model.size() / 20);
  }

  @Test
  void readersAndWritersAreUndisturbedWhileDictionariesAreDeleted() {
    learn();
    AtomicBoolean isDone = new AtomicBoolean();
    Runnable client =
        () -> {
          while (!isDone.get()) {
            model.forEach((key, value) -> {
              assertThat(store.get(key)).isEqualTo(value);
              if (key.endsWith("7")) {
                store.set(key, value);
              }
            });
            store.evict();
          }
        };
    CompletableFuture<Void> end =
        CompletableFuture.runAsync(client, task -> new Thread(task).start());
    try {
      for (int i = 0; i < Effort.of(5, 100); i++) {
        rewrite();
      }
    } finally {
      isDone.set(true);
      end.join();
    }
    assertThat(file("00000004.a")).doesNotExist();
    assertWhole();
  }

  @Test
  void aFailedCommitBringsBackTheCompressedValue() {
    learn();
    store.bodies.failing = true;
    store.set("s1", SimilarValues.of(0, 9999));
    assertThatThrownBy(store::commit).isInstanceOf(StoreException.class);
    store.bodies.failing = false;

    assertThat(store.get("s1")).isEqualTo(model.get("s1"));
  }
}
