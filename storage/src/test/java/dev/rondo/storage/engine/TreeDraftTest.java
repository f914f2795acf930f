package dev.rondo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.tree.PageSource;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collections that are built in steps, with crashes and flushes between the steps. */
class TreeDraftTest {
  private static final Key KEY = TestStore.key("large");
  private static final int STEP = 600;

  @TempDir Path directories;
  private Path data;
  private TestStore store;
  private int writes = 10;

  @BeforeEach
  void open() {
    data = directories.resolve("first");
    store = TestStore.open(data);
    store.set(KEY, "old");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Path crashedFiles() throws IOException {
    store.commit();
    return CrashedFiles.copy(store, data, Files.createTempDirectory(directories, "crashed"));
  }

  private void reopen(Path directory) {
    store.close();
    data = directory;
    store = TestStore.open(data);
  }

  private Entry grown(@Nullable Entry before) {
    ElementEdits edits = new ElementEdits();
    writes++;
    for (int i = 0; i < STEP; i++) {
      edits.put(TestStore.bytes(writes + ":" + i), Scores.encode(i));
    }
    Dot dot = new Dot(store.store.actor(), writes, writes);
    Elements elements =
        before == null
            ? MapElements.of(edits, dot)
            : ((MapElements) before.elements()).edit(edits, dot);
    RowVersion clock = RowVersion.EMPTY.advance(dot.actor(), writes);
    return new Entry(DataType.SORTED_SET, clock, Entry.NO_EXPIRY, 0, elements).fitting(STEP);
  }

  private Entry build(Draft draft) {
    Entry entry = grown(null);
    for (int i = 0; i < 2; i++) {
      entry = grown(entry);
      entry = entry.with(draft.store((TreeElements) entry.elements()));
    }
    draft.seal();
    return entry;
  }

  private void put(Entry entry) {
    store.mutate(KEY, _ -> Mutation.Outcome.put(true, entry));
  }

  private void attach() {
    try (Draft draft = store.store.draft(KEY)) {
      put(build(draft));
    }
  }

  private void grow() {
    store.mutate(KEY, stored -> Mutation.Outcome.put(true, grown(stored)));
  }

  /** Reads all members after a restart, and checks that the table has no other pages. */
  private void assertMembers(int count) {
    reopen(data);
    Set<Long> used = new HashSet<>();
    store.transact(
        List.of(KEY),
        rows -> {
          TreeElements stored = (TreeElements) Objects.requireNonNull(rows.read(KEY)).elements();
          StoreParts parts = store.store.parts();
          PageSource pages = parts.pages.now(parts.databases.physical(KEY), stored.collection());
          TreeElements tree =
              stored.from(id -> {
                used.add(id);
                return pages.load(id);
              });
          assertThat(tree.size()).isEqualTo(count);
          for (int i = 0; i < count; i++) {
            assertThat(tree.contains(tree.ranked().key(i))).isTrue();
          }
          return true;
        });
    assertThat(store.pages()).isEqualTo(used.size());
  }

  @Test
  void unusedDraftLeavesNothingAfterCloseOrCrash() throws IOException {
    Path crashed;
    try (Draft draft = store.store.draft(KEY)) {
      build(draft);
      assertThat(store.pages()).isPositive();
      crashed = crashedFiles();
    }
    assertThat(store.pages()).isZero();
    reopen(crashed);
    assertThat(store.pages()).isZero();
    assertThat(store.get(KEY)).isEqualTo("old");
  }

  @Test
  void logRestoresTheLastDraftAndLaterChanges() throws IOException {
    attach();
    attach();
    grow();
    reopen(crashedFiles());
    assertMembers(4 * STEP);
  }

  @Test
  void logIsReadAgainAfterTheTableHasReplacedPagesOfTheDraft() throws IOException {
    attach();
    grow();
    Path crashed = crashedFiles();
    store.writeTable();
    Files.move(crashed.resolve("db"), directories.resolve("older table"));
    store.store.parts().table.checkpoint(crashed.resolve("db"));
    reopen(crashed);
    assertMembers(4 * STEP);
  }

  @Test
  void earlierFlushDoesNotDeleteTheDraft() throws IOException {
    store.flushAll();
    attach();
    reopen(crashedFiles());
    assertMembers(3 * STEP);
  }

  @Test
  void flushEndsTheDraft() {
    try (Draft draft = store.store.draft(KEY)) {
      Entry entry = build(draft);
      store.flushAll();
      assertThatThrownBy(() -> put(entry)).hasMessageContaining("database was replaced");
    }
    assertThat(store.read(KEY)).isNull();
    assertThat(store.pages()).isZero();
  }
}
