package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.admin.backup.BackupWriter.Written;
import dev.rondo.server.admin.backup.NodeBackups.Options;
import dev.rondo.server.admin.backup.SnapshotSteps.Step;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeBackupsTest {
  private static final String NAME = "20240101T000000000Z";
  private static final Options PLAIN = new Options("", false, 0, false);

  private final Queue<Runnable> work = new ArrayDeque<>();
  private final List<String> outcomes = new ArrayList<>();
  private final FakeSource node = new FakeSource("a", "a", "b");
  private final AtomicInteger completed = new AtomicInteger();
  @TempDir private Path directory;

  private NodeBackups backups(String allowed, Executor executor) {
    return new NodeBackups(
        new BackupTarget(allowed, new S3Endpoint("", "", "")),
        new BackupWriter(directory.resolve("staging"), node, Recipients.NONE, new SettableClock()),
        executor,
        completed::incrementAndGet);
  }

  private void write(NodeBackups backups, String where, String name) {
    backups.write(
        name,
        new Options(where, false, 0, false),
        Completions.of(
            written -> outcomes.add(directory.relativize(Path.of(written.location())).toString()),
            cause -> outcomes.add(cause.getMessage())));
  }

  @Test
  void oneAtATimeIsWrittenBelowTheAllowedDirectory() {
    NodeBackups backups = backups(directory.toString(), work::add);
    for (String where : List.of("", "sub/dir", directory.resolve("abs").toString(), "")) {
      write(backups, where, NAME);
      assertThatThrownBy(() -> write(backups, "", NAME))
          .hasMessage("a backup is being written already");
      work.remove().run();
    }
    assertThat(outcomes)
        .startsWith(NAME + "/a", "sub/dir/" + NAME + "/a", "abs/" + NAME + "/a")
        .hasSize(4)
        .last()
        .asString()
        .startsWith("there is a backup in");
    assertThat(completed).hasValue(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", "../x", "/etc", "sub/../../x", "s3://bucket/x"})
  void nothingIsWrittenElsewhere(String where) {
    assertThatThrownBy(() -> write(backups(directory.toString(), work::add), where, NAME))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("as its setting backup-dir says");
    assertThat(work).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", "x/../../y", "/etc", "s3://other/p", "s3://bucket/prefix2"})
  void nothingIsWrittenOutsideThePrefix(String where) {
    BackupTarget target = new BackupTarget("s3://bucket/prefix", new S3Endpoint("", "", ""));
    assertThat(target.resolve("weekly")).isEqualTo("s3://bucket/prefix/weekly/");
    assertThatThrownBy(() -> target.resolve(where)).isInstanceOf(BackupException.class);
  }

  @Test
  void credentialsInAUrlAreRefusedAndNotRepeated() {
    assertThatThrownBy(() -> new BackupTarget("s3://id:hush@bucket/x", new S3Endpoint("", "", "")))
        .isInstanceOf(BackupException.class)
        .hasMessageNotContaining("hush");
    assertThatThrownBy(() -> new S3Endpoint("http://id:hush@127.0.0.1", "", ""))
        .isInstanceOf(BackupException.class)
        .hasMessageNotContaining("hush");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "..", "20240101T000000000Z/x", "latest"})
  void namesAreMoments(String name) {
    assertThatThrownBy(() -> write(backups(directory.toString(), work::add), "", name))
        .isInstanceOf(BackupException.class);
  }

  @Test
  void withoutTheSettingNothingIsWritten() {
    assertThatThrownBy(() -> write(backups("", work::add), "", NAME))
        .hasMessage("this node writes no backups: its setting backup-dir is empty");
  }

  /** Sends each step as soon as the previous one is answered, and runs them on this thread. */
  private CompletableFuture<Optional<Written>> take(NodeBackups backups, Step... steps) {
    CompletableFuture<Optional<Written>> last = new CompletableFuture<>();
    Completion<Optional<Written>> done =
        Completions.of(last::complete, last::completeExceptionally);
    for (int i = steps.length - 1; i >= 0; i--) {
      Step step = steps[i];
      Completion<Optional<Written>> next = done;
      done = Completions.then(next, _ -> backups.step(NAME, step, next));
    }
    backups.prepare(NAME, PLAIN, done);
    return last;
  }

  private static CompletableFuture<Done> commit(NodeBackups backups) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    backups.commit(
        NAME,
        BackupSummary.of(List.of("a"), 1, 1L),
        PLAIN,
        Completions.of(done::complete, done::completeExceptionally));
    return done;
  }

  @Test
  void aSnapshotCountsAsABackupOnlyAfterItsCommit() {
    NodeBackups backups = backups(directory.toString(), Runnable::run);
    assertThat(commit(backups)).isCompletedExceptionally();
    assertThat(take(backups, Step.HOLD, Step.CUT, Step.WRITE).join()).isPresent();
    assertThat(node.calls).containsExactly("pause", "cut");
    assertThat(completed).hasValue(0);

    commit(backups).join();
    assertThat(completed).hasValue(1);
    assertThat(directory.resolve(NAME).resolve("COMPLETE")).exists();
  }

  @Test
  void aHoldEndsByItselfAndThenNoCutIsMade() {
    NodeBackups backups = backups(directory.toString(), Runnable::run);
    take(backups, Step.HOLD).join();
    assertThatThrownBy(() -> backups.step(NAME, Step.CUT, Completions.always(() -> {})))
        .hasMessageEndingWith("its time has run out");
    assertThat(node.calls).containsExactly("pause");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aCancelledOrDisorderedSnapshotLeavesNothing() {
    NodeBackups backups = backups(directory.toString(), Runnable::run);
    assertThat(take(backups, Step.CUT)).isCompletedExceptionally();
    assertThat(take(backups, Step.HOLD, Step.CUT, Step.CANCEL)).isCompletedExceptionally();
    assertThat(directory).isEmptyDirectory();
  }
}
