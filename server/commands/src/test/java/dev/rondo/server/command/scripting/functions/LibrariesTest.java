package dev.rondo.server.command.scripting.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.metadata.MemoryDisk;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.storage.Effort;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LibrariesTest {
  private final AtomicLong time = new AtomicLong(100);
  private final MemoryDisk store = new MemoryDisk();
  private final Metadata oneMetadata = new Metadata(store, time::get, 1);
  private final Metadata otherMetadata = new Metadata(new MemoryDisk(), time::get, 2);
  private final Libraries one = new Libraries(oneMetadata);
  private final Libraries other = new Libraries(otherMetadata);

  private static Library library(String name, String text, String... functions) {
    byte[] body = Bytes.of(text);
    return new Library(
        name,
        LuaState.sha1(body),
        body,
        List.of(functions).stream()
            .map(function -> new Library.Function(function, null, Set.of()))
            .toList());
  }

  private static List<String> texts(Libraries libraries) {
    return libraries.all().stream().map(library -> Bytes.text(library.body())).toList();
  }

  @Test
  void loadedLibraryIsKept() {
    one.make(CatalogEdit.load(library("a", "old", "f"), false));
    one.make(CatalogEdit.load(library("a", "new", "f"), true));
    one.make(CatalogEdit.load(library("b", "x", "g"), false));
    one.make(CatalogEdit.delete("b"));
    assertThat(texts(new Libraries(new Metadata(store, time::get, 1)))).containsExactly("new");
  }

  @Test
  void draftIsInvisibleUntilCommitted() {
    one.make(CatalogEdit.load(library("a", "x", "f"), false));
    CatalogDraft draft = one.draft();
    draft.make(CatalogEdit.delete("a"));
    draft.make(CatalogEdit.load(library("b", "y", "g"), false));
    assertThat(draft.catalog().libraries()).extracting(Library::name).containsExactly("b");
    assertThat(texts(one)).containsExactly("x");

    one.take(draft);
    assertThat(texts(one)).containsExactly("y");
  }

  @Test
  void aDraftIsMergedWithWhatOthersChangedMeanwhile() {
    one.make(CatalogEdit.load(library("a", "x", "f"), false));
    CatalogDraft draft = one.draft();
    one.make(CatalogEdit.load(library("before", "x", "g"), false));
    draft.make(CatalogEdit.flush());
    draft.make(CatalogEdit.load(library("b", "old", "h"), false));
    one.make(CatalogEdit.load(library("b", "new", "h"), false));
    one.take(draft);
    assertThat(texts(one)).containsExactly("new");
  }

  @Test
  void functionsAreFoundInAnyCase() {
    one.make(CatalogEdit.load(library("a", "x", "Foo"), false));
    assertThat(libraryOf("fOO", one)).isEqualTo("a");
    assertThat(one.catalog().function("bar")).isNull();
  }

  private static String libraryOf(String function, Libraries libraries) {
    return Objects.requireNonNull(libraries.catalog().function(function)).library().name();
  }

  @Test
  void functionsBelongToOneLibrary() {
    one.make(CatalogEdit.load(library("a", "x", "f"), false));
    assertThatThrownBy(() -> one.make(CatalogEdit.load(library("b", "y", "F"), true)))
        .hasMessage("ERR Function F already exists");
    assertThatThrownBy(() -> one.make(CatalogEdit.load(library("a", "y", "f"), false)))
        .hasMessage("ERR Library 'a' already exists");
    one.make(CatalogEdit.load(library("a", "y", "g"), true));
    assertThat(one.catalog().function("f")).isNull();
  }

  @Test
  void libraryThatAreRestoredTogetherMayNotShareFunctions() {
    List<Library> both = List.of(library("a", "x", "f"), library("b", "y", "f"));
    assertThatThrownBy(() -> one.make(CatalogEdit.restore(both, CatalogEdit.Policy.FLUSH)))
        .hasMessage("ERR Function f already exists");
    assertThat(one.all()).isEmpty();
  }

  @Test
  void nodesLearnFromEachOther() {
    one.make(CatalogEdit.load(library("a", "x", "f"), false));
    other.make(CatalogEdit.load(library("b", "y", "g"), false));
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    assertThat(oneMetadata.items()).isEqualTo(otherMetadata.items());
    assertThat(texts(one)).containsExactly("x", "y");

    int saves = store.saves();
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    assertThat(store.saves()).isEqualTo(saves);
  }

  /** As cluster clients have it done, which expect functions of its own on every node. */
  @Test
  void eachNodeAcceptsTheSameChangeOnce() {
    one.make(CatalogEdit.load(library("a", "x", "f"), false));
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    assertThatThrownBy(() -> other.make(CatalogEdit.load(library("a", "y", "f"), false)))
        .hasMessage("ERR Library 'a' already exists");
    other.make(CatalogEdit.load(library("a", "x", "f"), false));
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    for (Libraries each : List.of(one, other)) {
      assertThatThrownBy(() -> each.make(CatalogEdit.load(library("a", "x", "f"), false)))
          .hasMessage("ERR Library 'a' already exists");
    }

    other.make(CatalogEdit.delete("a"));
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    one.make(CatalogEdit.delete("a"));
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    for (Libraries each : List.of(one, other)) {
      assertThatThrownBy(() -> each.make(CatalogEdit.delete("a")))
          .hasMessage("ERR Library not found");
    }

    List<Library> both = List.of(library("a", "x", "f"), library("b", "y", "g"));
    one.make(CatalogEdit.restore(both, CatalogEdit.Policy.APPEND));
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    other.make(CatalogEdit.restore(both, CatalogEdit.Policy.APPEND));
    assertThatThrownBy(() -> other.make(CatalogEdit.restore(both, CatalogEdit.Policy.APPEND)))
        .hasMessage("ERR Library a already exists");
  }

  @Test
  void deletedLibraryStaysDeleted() {
    one.make(CatalogEdit.load(library("a", "x", "f"), false));
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    one.make(CatalogEdit.delete("a"));
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    assertThat(one.all()).isEmpty();

    other.make(CatalogEdit.load(library("b", "y", "g"), false));
    one.make(CatalogEdit.flush());
    time.addAndGet(10);
    one.make(CatalogEdit.load(library("c", "z", "h"), false));
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    assertThat(texts(one)).isEqualTo(texts(other)).contains("z").doesNotContain("x");
  }

  @Test
  void changesComeAfterAllThatIsKnownWhateverTheClockSays() {
    one.make(CatalogEdit.load(library("a", "x", "f"), false));
    time.set(0);
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    other.make(CatalogEdit.load(library("a", "y", "f"), true));
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    assertThat(texts(one)).containsExactly("y");
  }

  @Test
  void laterLibraryWinsAFunctionName() {
    one.make(CatalogEdit.load(library("late", "x", "f", "g"), false));
    time.addAndGet(-1);
    other.make(CatalogEdit.load(library("early", "y", "f", "h"), false));
    oneMetadata.merge(otherMetadata.items(), oneMetadata.joins());
    otherMetadata.merge(oneMetadata.items(), otherMetadata.joins());
    for (Libraries each : List.of(one, other)) {
      assertThat(libraryOf("f", each)).isEqualTo("late");
      assertThat(libraryOf("h", each)).isEqualTo("early");
    }
  }

  @Test
  void thereAreNotTooMany() {
    String large = "x".repeat(Effort.of(8, 1) << 20);
    for (int i = 0; i < CatalogEdit.MAX_BYTES / large.length(); i++) {
      one.make(CatalogEdit.load(library("l" + i, large, "f" + i), false));
    }
    assertThatThrownBy(() -> one.make(CatalogEdit.load(library("more", "x", "more"), false)))
        .isInstanceOf(CommandException.class)
        .hasMessageContaining("too many libraries");
  }
}
