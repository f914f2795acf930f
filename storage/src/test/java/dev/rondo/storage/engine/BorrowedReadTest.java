package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.Entry;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader that has finished with an entry at once gets no copy of its long values. */
class BorrowedReadTest {
  private static final String DATA = "d".repeat(2000);
  private static final long LATER_MILLIS = 9_999_999_999_000L;

  @TempDir Path data;
  private TestStore store;

  @BeforeEach
  void open() {
    store = TestStore.open(data);
    store.set("string", "0123" + DATA);
    store.set("other", "x".repeat(3000));
    store.mutate(key("hash"), store.settingFields(Map.of("data", DATA, "seen", "1")));
    store.mutate(key("hash"), store.settingFields(Map.of("seen", "2")));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private <T> T borrow(String name, Function<Entry, T> use) {
    CompletableFuture<T> result = new CompletableFuture<>();
    store.store.read(key(name), true, TestStore.borrowing(result, use));
    return TestStore.await(result);
  }

  @Test
  void onlyAReaderThatBorrowsGetsABorrowedEntry() {
    assertThat(borrow("string", Entry::isBorrowed)).isTrue();
    assertThat(borrow("hash", Entry::isBorrowed)).isTrue();
    assertThat(Objects.requireNonNull(store.read(key("string"))).isBorrowed()).isFalse();
    assertThat(Objects.requireNonNull(store.read(key("hash"))).isBorrowed()).isFalse();
  }

  @Test
  void whatIsTakenFromItOutlivesTheNextRead() {
    byte[] value = borrow("string", Entry::stringValue);
    byte[] range = borrow("string", entry -> entry.stringRange(2, 6));
    Entry string = borrow("string", Entry::owned);
    Entry hash = borrow("hash", Entry::owned);
    assertThat(borrow("other", Entry::stringLength)).isEqualTo(3000);

    assertThat(value).asString().isEqualTo("0123" + DATA);
    assertThat(range).asString().isEqualTo("23dd");
    assertThat(TestStore.text(string)).isEqualTo("0123" + DATA);
    assertThat(TestStore.fieldsOf(hash)).isEqualTo(Map.of("data", DATA, "seen", "2"));
  }

  @Test
  void touchThatBorrowsLeavesTheBodyAlone() {
    long bodiesEnd = store.store.parts().bodies.end();
    assertThat(store.touchBorrowing(key("string"), LATER_MILLIS)).isTrue();

    assertThat(borrow("other", Entry::stringLength)).isEqualTo(3000);
    assertThat(borrow("string", Entry::expireAtMillis)).isEqualTo(LATER_MILLIS);
    assertThat(borrow("string", TestStore::text)).isEqualTo("0123" + DATA);
    assertThat(store.store.parts().bodies.end()).isEqualTo(bodiesEnd);
  }

  @Test
  void changeInPlaceDoesNotReachIt() {
    String seen =
        borrow(
            "string",
            entry -> {
              store.set("string", "abcd" + DATA);
              return TestStore.text(entry);
            });
    assertThat(seen).startsWith("0123");
  }
}
