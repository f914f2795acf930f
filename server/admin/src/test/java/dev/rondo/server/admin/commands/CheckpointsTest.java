package dev.rondo.server.admin.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.files.ForcedPaths;
import dev.rondo.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("runs last, because the flight recorder makes the JVM compile code again")
final class CheckpointsTest {
  private final SettableClock clock = new SettableClock();
  private final Queue<Runnable> work = new ArrayDeque<>();
  private final AtomicLong changes = new AtomicLong();
  private final List<String> outcomes = new ArrayList<>();
  @TempDir private Path directory;

  @Test
  void theTwoNewestAreKeptUnderTheirTime() throws IOException {
    Checkpoints checkpoints = checkpoints(CheckpointsTest::copy);
    for (int i = 0; i < 4; i++) {
      save(checkpoints);
      clock.advanceMillis(1000);
    }
    // 1 700 000 000 seconds are 2023-11-14 22:13:20
    assertThat(names()).containsExactly("20231114T221322000Z", "20231114T221323000Z");
    assertThat(directory.resolve("20231114T221323000Z/db/data")).hasContent("rows");
    assertThat(outcomes).containsExactly("done", "done", "done", "done");
  }

  @Test
  void allNamesAreOnTheDiskWhenItIsComplete() throws IOException {
    Checkpoints checkpoints = checkpoints(CheckpointsTest::copy);
    List<Path> forced = ForcedPaths.of(() -> save(checkpoints));
    Path complete = directory.resolve(names().getFirst());
    assertThat(forced)
        .contains(complete.resolveSibling(complete.getFileName() + Checkpoints.UNFINISHED))
        .endsWith(directory);
  }

  @Test
  void twoOfTheSameMillisecondHaveTwoNames() throws IOException {
    Checkpoints checkpoints = checkpoints(CheckpointsTest::copy);
    save(checkpoints);
    save(checkpoints);
    assertThat(names()).containsExactly("20231114T221320000Z", "20231114T221320001Z");
  }

  @Test
  void aClockThatWentBackDoesNotMakeTheNewestTheOldest() throws IOException {
    Checkpoints checkpoints = checkpoints(CheckpointsTest::copy);
    save(checkpoints);
    clock.advanceMillis(-5000);
    save(checkpoints);
    assertThat(names()).containsExactly("20231114T221320000Z", "20231114T221320001Z");
  }

  @Test
  void oneAtATimeIsWritten() {
    Checkpoints checkpoints = checkpoints(CheckpointsTest::copy);
    assertThat(checkpoints.start(_ -> {})).isTrue();
    assertThat(checkpoints.status().inProgress()).isTrue();
    assertThat(checkpoints.start(_ -> {})).isFalse();
    work.remove().run();
    assertThat(work).isEmpty();
    assertThat(checkpoints.status().inProgress()).isFalse();
    assertThat(checkpoints.start(_ -> {})).isTrue();
  }

  @Test
  void statusShowsResult() {
    Checkpoints checkpoints = checkpoints(CheckpointsTest::copy);
    long begin = clock.millis();
    assertThat(checkpoints.status())
        .isEqualTo(new Checkpoints.Status(false, begin, true, -1, -1, 0, 0));
    clock.advanceMillis(100);
    checkpoints.start(_ -> {});
    assertThat(checkpoints.status())
        .isEqualTo(new Checkpoints.Status(true, begin, true, -1, begin + 100, 0, 0));
    clock.advanceMillis(20);
    work.remove().run();
    assertThat(checkpoints.status())
        .isEqualTo(new Checkpoints.Status(false, begin + 120, true, 20, -1, 1, 0));
  }

  @Test
  void failedBackupIsReportedAndRemovedLater() throws IOException {
    List<Boolean> fails = new ArrayList<>(List.of(true));
    Checkpoints checkpoints =
        checkpoints(target -> {
          copy(target);
          if (fails.getFirst()) {
            throw StoreException.diskFull("no room");
          }
        });
    long begin = clock.millis();
    clock.advanceMillis(1000);
    save(checkpoints);
    assertThat(outcomes).containsExactly("no room");
    assertThat(checkpoints.status().lastSucceeded()).isFalse();
    assertThat(checkpoints.status().failuresInARow()).isOne();
    assertThat(checkpoints.status().lastSavedMillis()).isEqualTo(begin);
    assertThat(names()).containsExactly("20231114T221321000Z.unfinished");

    fails.set(0, false);
    save(checkpoints);
    assertThat(checkpoints.status().lastSucceeded()).isTrue();
    assertThat(checkpoints.status().failuresInARow()).isZero();
    assertThat(names()).containsExactly("20231114T221321000Z");
  }

  @Test
  void otherDirectoriesAreNotChanged() throws IOException {
    Path mine = Files.createDirectories(directory.resolve("20231114-mine"));
    Checkpoints checkpoints = checkpoints(CheckpointsTest::copy);
    for (int i = 0; i < 3; i++) {
      save(checkpoints);
    }
    assertThat(mine).exists();
    assertThat(names()).hasSize(3);
  }

  @Test
  void anExecutorThatRefusesEndsTheAttempt() {
    Checkpoints checkpoints =
        new Checkpoints(
            directory,
            CheckpointsTest::copy,
            () -> 0,
            clock,
            _ -> {
              throw new RejectedExecutionException("closed");
            });
    assertThatThrownBy(() -> checkpoints.start(_ -> {}))
        .isInstanceOf(RejectedExecutionException.class);
    assertThat(checkpoints.status().inProgress()).isFalse();
    assertThat(checkpoints.status().lastSucceeded()).isFalse();
  }

  @Test
  void changesAreUnsavedUntilACheckpointThatBeganLaterIsComplete() {
    Checkpoints checkpoints =
        checkpoints(target -> {
          if (changes.addAndGet(2) < 8) {
            throw new IllegalStateException("the disk is full");
          }
          copy(target);
        });
    changes.set(5);
    for (long unsaved : List.of(7L, 2L)) {
      checkpoints.start(_ -> {});
      work.remove().run();
      assertThat(checkpoints.unsavedChanges()).isEqualTo(unsaved);
    }
  }

  @Test
  void aRewriteOfTheLogShowsItsProgressAndItsFailure() {
    Checkpoints checkpoints =
        checkpoints(_ -> {
          throw new IllegalStateException("the disk is full");
        });
    checkpoints.startLogRewrite();
    assertThat(checkpoints.logRewrites()).isEqualTo(new Checkpoints.LogRewrites(true, 1, 0));
    work.remove().run();
    assertThat(checkpoints.logRewrites()).isEqualTo(new Checkpoints.LogRewrites(false, 1, 1));
  }

  private Checkpoints checkpoints(Consumer<Path> copier) {
    return new Checkpoints(directory, copier, changes::get, clock, work::add);
  }

  private void save(Checkpoints checkpoints) {
    assertThat(checkpoints.start(this::note)).isTrue();
    work.remove().run();
  }

  private void note(@Nullable RuntimeException failure) {
    outcomes.add(failure == null ? "done" : String.valueOf(failure.getMessage()));
  }

  private static void copy(Path target) {
    try {
      Files.createDirectories(target.resolve("db"));
      Files.writeString(target.resolve("db/data"), "rows");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> names() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }
}
