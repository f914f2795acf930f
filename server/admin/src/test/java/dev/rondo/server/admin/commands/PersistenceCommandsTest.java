package dev.rondo.server.admin.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.OnLoss;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PersistenceCommandsTest {
  private static final long START_SECONDS = CommandHarness.START_MILLIS / 1000;

  @TempDir private Path directory;

  @Test
  void saveAnswersWhenItIsDone() {
    try (AdminClient node = new AdminClient(directory)) {
      node.holdBackgroundWork = true;
      List<String> replies = new ArrayList<>();
      node.harness().start(replies::add, "SAVE");
      assertThat(replies).isEmpty();
      assertThat(node.run("BGSAVE")).isEqualTo("-ERR Background save already in progress");
      assertThat(node.run("BGSAVE SCHEDULE")).isEqualTo("-ERR Background save already in progress");
      assertThat(node.run("SAVE")).isEqualTo("-ERR Background save already in progress");
      node.backgroundWork.remove().run();
      assertThat(replies).containsExactly("+OK\r\n");
      assertThat(node.backgroundWork).isEmpty();
    }
  }

  @Test
  void saveReportsFailure() throws IOException {
    try (AdminClient node = new AdminClient(directory)) {
      Files.createFile(directory.resolve("checkpoints"));
      assertThat(node.run("SAVE")).startsWith("-MISCONF Errors writing to disk: ");
    }
  }

  @Test
  void bgsaveRepliesAtOnceAndLastsaveShowsItsEnd() {
    try (AdminClient node = new AdminClient(directory)) {
      node.holdBackgroundWork = true;
      node.clock.advanceMillis(5000);
      assertThat(node.run("BGSAVE")).isEqualTo("+Background saving started");
      assertThat(node.run("LASTSAVE")).isEqualTo(":" + START_SECONDS);
      node.backgroundWork.remove().run();
      assertThat(node.run("LASTSAVE")).isEqualTo(":" + (START_SECONDS + 5));
      assertThat(node.run("BGSAVE schedule")).isEqualTo("+Background saving started");
    }
  }

  @Test
  void theLogIsRewrittenInTheBackground() throws IOException {
    try (AdminClient node = new AdminClient(directory)) {
      node.holdBackgroundWork = true;
      assertThat(node.run("BGREWRITEAOF"))
          .isEqualTo("+Background append only file rewriting started");
      assertThat(node.run("BGREWRITEAOF"))
          .isEqualTo("-ERR Background append only file rewriting already in progress");
      node.backgroundWork.remove().run();
      assertThat(directory.resolve("checkpoints")).as("nothing is kept").isEmptyDirectory();
      assertThat(node.run("BGSAVE")).isEqualTo("+Background saving started");
      assertThat(node.run("BGREWRITEAOF"))
          .isEqualTo("+Background append only file rewriting scheduled");
    }
  }

  @Test
  void rewriteRemovesOldLog() throws IOException {
    SettableClock clock = new SettableClock();
    Path data = directory.resolve("data");
    try (DiskStore store = open(data, clock)) {
      Checkpoints checkpoints =
          new Checkpoints(
              data.resolve("checkpoints"), store::checkpoint, () -> 0, clock, Runnable::run);
      var rows = new ArrayList<>(new PersistenceCommands(checkpoints).rows());
      rows.addAll(new StringCommands(() -> 512L << 20).rows());
      try (CommandHarness node = CommandHarness.over(store, clock, rows)) {
        byte[] value = new byte[100_000];
        new Random(1).nextBytes(value);
        node.run("SET", "key", Bytes.text(value));
        CompletableFuture<StoreException> failure = new CompletableFuture<>();
        if (store.commit(failure::complete) == Store.Commit.PENDING) {
          assertThat(failure.join()).isNull();
        }
        assertThat(logBytes(data)).isGreaterThan(100_000);
        node.run("BGREWRITEAOF");
        assertThat(logBytes(data)).isLessThan(10_000);
        assertThat(node.run("STRLEN", "key")).isEqualTo(":100000\r\n");
      }
    }
  }

  private static long logBytes(Path data) throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(file -> file.toString().endsWith(".log"))
          .mapToLong(f -> f.toFile().length())
          .sum();
    }
  }

  @Test
  void aNodeCanBeOpenedOnACheckpoint() throws IOException {
    SettableClock clock = new SettableClock();
    Path checkpoints = directory.resolve("data/checkpoints");
    try (DiskStore store = open(directory.resolve("data"), clock)) {
      PersistenceCommands commands =
          new PersistenceCommands(
              new Checkpoints(checkpoints, store::checkpoint, () -> 0, clock, Runnable::run));
      var rows = new ArrayList<>(commands.rows());
      rows.addAll(new StringCommands(() -> 512L << 20).rows());
      try (CommandHarness node = CommandHarness.over(store, clock, rows)) {
        node.run("SET", "key", "before");
        assertThat(node.run("SAVE")).isEqualTo("+OK\r\n");
        node.run("SET", "key", "after");
      }
    }
    Path copy;
    try (Stream<Path> all = Files.list(checkpoints)) {
      copy = all.findFirst().orElseThrow();
    }
    try (CommandHarness node =
        CommandHarness.over(
            open(copy, clock), clock, new StringCommands(() -> 512L << 20).rows())) {
      assertThat(node.run("GET", "key")).isEqualTo("$6\r\nbefore\r\n");
    }
  }

  private static DiskStore open(Path data, SettableClock clock) {
    return DiskStore.open(
        new StoreSettings(
            data, CommandHarness.DATABASES, StoreSettings.Fsync.NO, 1 << 20, 1 << 20, 0, 1),
        clock,
        new Random(1),
        ExpiryRules.NONE,
        OnLoss.REFUSE);
  }
}
