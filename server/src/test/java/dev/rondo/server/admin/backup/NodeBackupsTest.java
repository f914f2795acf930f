package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.admin.backup.Manifest.Origin;
import dev.rondo.server.admin.backup.NodeBackups.Wanted;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.storage.Completion;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeBackupsTest {
  private static final String NAME = "20240101T000000000Z";

  private final Queue<Runnable> work = new ArrayDeque<>();
  private final List<String> outcomes = new ArrayList<>();
  @TempDir private Path directory;

  private NodeBackups backups(String allowed) {
    return new NodeBackups(
        allowed,
        new BackupWriter(
            directory.resolve("staging"),
            target -> assertThat(target.toFile().mkdir()).isTrue(),
            () -> new byte[0],
            new SettableClock()),
        () -> new Origin("", "000000000000000a", 0, 1, List.of("000000000000000a")),
        work::add);
  }

  private final Completion<BackupWriter.Written> noting =
      new Completion<>() {
        @Override
        public void success(BackupWriter.Written written) {
          outcomes.add(directory.relativize(written.directory()).toString());
        }

        @Override
        public void failure(Throwable cause) {
          outcomes.add(String.valueOf(cause.getMessage()));
        }
      };

  @Test
  void oneAtATimeIsWrittenBelowTheAllowedDirectory() {
    NodeBackups backups = backups(directory.toString());
    backups.start(new Wanted("", NAME, false, 0), noting);
    assertThatThrownBy(() -> backups.start(new Wanted("", NAME, false, 0), noting))
        .hasMessage("a backup is being written already");
    work.remove().run();
    backups.start(new Wanted("sub/dir", NAME, false, 0), noting);
    work.remove().run();
    backups.start(new Wanted(directory.resolve("abs").toString(), NAME, false, 0), noting);
    work.remove().run();
    backups.start(new Wanted("", NAME, false, 0), noting);
    work.remove().run();
    assertThat(outcomes)
        .startsWith(
            NAME + "/000000000000000a",
            "sub/dir/" + NAME + "/000000000000000a",
            "abs/" + NAME + "/000000000000000a")
        .hasSize(4)
        .last()
        .asString()
        .startsWith("there is a backup in");
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", "../x", "/etc", "sub/../../x"})
  void nothingIsWrittenElsewhere(String where) {
    assertThatThrownBy(
            () -> backups(directory.toString()).start(new Wanted(where, NAME, false, 0), noting))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("as its setting backup-dir says");
    assertThat(work).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "..", "20240101T000000000Z/x", "latest"})
  void namesAreMoments(String name) {
    assertThatThrownBy(
            () -> backups(directory.toString()).start(new Wanted("", name, false, 0), noting))
        .isInstanceOf(BackupException.class);
  }

  @Test
  void withoutTheSettingNothingIsWritten() {
    assertThatThrownBy(() -> backups("").start(new Wanted("", NAME, false, 0), noting))
        .hasMessage("this node writes no backups: its setting backup-dir is empty");
  }
}
