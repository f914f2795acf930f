package dev.rondo.storage.engine;

import static dev.rondo.storage.engine.TestStore.key;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointMomentTest implements Completion<Boolean> {
  private static final Key KEY = key("k");

  @TempDir Path directory;
  @TempDir Path copies;
  private final CompletableFuture<Boolean> changed = new CompletableFuture<>();

  @Override
  public void success(Boolean result) {
    changed.complete(result);
  }

  @Override
  public void failure(Throwable cause) {
    changed.completeExceptionally(cause);
  }

  private void beginChange(TestStore store) {
    store.store.mutate(KEY, store.setting("after".getBytes(UTF_8), Entry.NO_EXPIRY), this);
  }

  @Test
  void aChangeDuringThePauseWaitsAndIsNotInTheCheckpoint() {
    try (TestStore store = TestStore.open(directory)) {
      store.store.checkpoint(
          copies.resolve("copy"),
          control -> {
            store.set(KEY, "before");
            control.pause();
            beginChange(store);
            assertThat(store.get(KEY)).isEqualTo("before");
            control.cut();
            changed.join();
          });
      assertThat(store.get(KEY)).isEqualTo("after");
    }
    try (CheckpointReader reader = CheckpointReader.open(copies.resolve("copy"), copies)) {
      assertThat(TestStore.text(reader.find(KEY))).isEqualTo("before");
    }
  }

  @Test
  void anAbandonedCheckpointEndsThePause() {
    try (TestStore store = TestStore.open(directory)) {
      CheckpointMoment abandoning =
          control -> {
            control.pause();
            beginChange(store);
            throw new IllegalStateException("too late");
          };
      assertThatThrownBy(() -> store.store.checkpoint(copies.resolve("copy"), abandoning))
          .hasMessage("too late");
      changed.join();
      assertThat(store.get(KEY)).isEqualTo("after");
      assertThat(copies).isEmptyDirectory();
    }
  }
}
