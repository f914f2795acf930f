package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.files.ForcedPaths;
import dev.rondo.server.tools.restore.OpenBackup;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.engine.CheckpointMoment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("runs last, because the flight recorder makes the JVM compile code again")
final class BackupWriterTest {
  private static final String NODE = "000000000000000a";
  private static final String FIRST = "20240101T000000000Z";
  private static final String SECOND = "20240102T000000000Z";

  /** Of the functions and the settings. */
  private static final int OTHER_BYTES = 2 + FakeSource.SETTINGS.encode().length();

  private final SettableClock clock = new SettableClock();
  private final FakeSource node = new FakeSource(NODE, NODE);
  @TempDir private Path directory;

  private Path base() {
    return directory.resolve("backups");
  }

  private Path part(String name) {
    return base().resolve(name).resolve(NODE);
  }

  private BackupWriter.Written write(FakeSource source, String name, boolean full) {
    try {
      return new BackupWriter(directory.resolve("staging"), source, Recipients.NONE, clock)
          .write(new DirectoryRepository(base()), name, CheckpointMoment.NOW, full);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BackupWriter.Written write(String name) {
    return write(node, name, false);
  }

  private List<BackupSet> backups() throws IOException {
    return BackupSet.all(List.of(new DirectoryRepository(base())));
  }

  private void verifyAll() throws IOException {
    for (BackupSet backup : backups()) {
      try (OpenBackup open =
          OpenBackup.of(backup, Identities.read(List.of()), directory, (_, _) -> {})) {
        assertThat(open.settings()).contains(FakeSource.SETTINGS);
      }
    }
  }

  @Test
  void aPartIsWhatTheManifestSays() throws IOException {
    node.put("000001.sst", "rows", 1);
    node.put("CURRENT", "now", 1);
    BackupWriter.Written written = write(FIRST);
    assertThat(written.location()).isEqualTo(part(FIRST).toString());
    assertThat(written.files()).isEqualTo(4);
    assertThat(written.copiedBytes()).isEqualTo(4 + 3 + OTHER_BYTES);
    verifyAll();
    BackupSet set = backups().getFirst();
    assertThat(set.name()).isEqualTo(FIRST);
    assertThat(set.parts()).hasSize(1);
    Manifest manifest = set.parts().getFirst().manifest();
    assertThat(manifest.origin()).isEqualTo(node.origin());
    assertThat(manifest.takenMillis()).isEqualTo(clock.millis());
    assertThat(manifest.files())
        .containsOnlyKeys("FUNCTIONS", "SETTINGS", "db/000001.sst", "db/CURRENT");
    assertThat(directory.resolve("staging")).doesNotExist();
  }

  @Test
  void theTextsOfSettingsAndSummariesAreFixed() {
    assertThat(FakeSource.SETTINGS.encode())
        .isEqualTo(
            "{\"version\":1,\"users\":[\"user default on nopass\"],\"settings\":{\"timeout\":\"300\"}}");
    String summary = "{\"version\":1,\"nodes\":[\"a\",\"b\"],\"bytes\":7,\"keys\":5}";
    assertThat(BackupSummary.of(List.of("a", "b"), 7, 5L).encode()).isEqualTo(summary);
    assertThat(BackupSummary.of(List.of("a"), 7, null).limitedTo("east").encode())
        .isEqualTo("{\"version\":2,\"nodes\":[\"a\"],\"bytes\":7,\"data-centre\":\"east\"}");
    assertThat(BackupSummary.decode(summary.replace(",\"keys\":5", ""), "it").keys()).isNull();
    assertThatThrownBy(() -> BackupSummary.decode(summary.substring(0, 20), "it"))
        .hasMessageStartingWith("it is damaged");
    assertThatThrownBy(() -> BackupSummary.decode(summary.replace(":1,", ":4,"), "it"))
        .hasMessage("it has a version that this program does not know");
  }

  @Test
  void allNamesAreOnTheDiskWhenItReturns() throws IOException {
    node.put("000001.sst", "rows", 1);
    write(FIRST);
    Path unfinished = base().resolve(SECOND).resolve(NODE + ".unfinished");
    assertThat(ForcedPaths.of(() -> write(SECOND)))
        .contains(
            base(),
            unfinished.resolve("FUNCTIONS"),
            unfinished.resolve("MANIFEST.new"),
            unfinished,
            unfinished.resolve("db"))
        .endsWith(base().resolve(SECOND));
  }

  @Test
  void tableFilesThatAreTheSameAreLinked() throws IOException {
    node.put("000001.sst", "rows", 1);
    node.put("000002.sst", "more", 1);
    node.put("CURRENT", "now", 1);
    write(FIRST);
    // a number that a node set back to an older copy has used for something else
    node.put("000002.sst", "MORE", 2);
    node.put("000003.sst", "new", 2);
    BackupWriter.Written second = write(SECOND);
    assertThat(second.bytes()).isEqualTo(4 + 4 + 3 + 3 + OTHER_BYTES);
    assertThat(second.copiedFiles()).isEqualTo(5);
    assertThat(second.copiedBytes()).isEqualTo(4 + 3 + 3 + OTHER_BYTES);
    assertThat(inode(SECOND, "db/000001.sst")).isEqualTo(inode(FIRST, "db/000001.sst"));
    assertThat(part(FIRST).resolve("db/000002.sst")).hasContent("more");
    assertThat(part(SECOND).resolve("db/000002.sst")).hasContent("MORE");
    verifyAll();
  }

  private Object inode(String name, String file) throws IOException {
    return Files.getAttribute(part(name).resolve(file), "unix:ino");
  }

  @Test
  void aFullOneCopiesAll() throws IOException {
    node.put("000001.sst", "rows", 1);
    write(FIRST);
    assertThat(write(node, SECOND, true).copiedFiles()).isEqualTo(3);
    assertThat(inode(SECOND, "db/000001.sst")).isNotEqualTo(inode(FIRST, "db/000001.sst"));
  }

  @Test
  void aCorruptManifestIsListedAndDoesNotPreventTheNextBackup() throws IOException {
    node.put("000001.sst", "rows", 1);
    write(FIRST);
    Files.writeString(part(FIRST).resolve(Manifest.FILE), "rondo-backup 1\nna");
    assertThat(write(SECOND).copiedFiles()).isEqualTo(3);
    assertThat(backups())
        .extracting(backup -> backup.describe().get("status"))
        .containsExactly("complete", "damaged");
  }

  @Test
  void failureLeavesNothing() throws IOException {
    FakeSource failing =
        new FakeSource(NODE, NODE) {
          @Override
          public byte[] functions() {
            throw StoreException.diskFull("no room");
          }
        };
    assertThatThrownBy(() -> write(failing, FIRST, false)).hasMessage("no room");
    assertThat(directory.resolve("staging")).doesNotExist();
    assertThat(base().resolve(FIRST)).doesNotExist();
    write(FIRST);
  }

  @Test
  void whatACrashHasLeftIsDeleted() throws IOException {
    Path left = Files.createDirectories(base().resolve(FIRST).resolve(NODE + ".unfinished"));
    write(SECOND);
    assertThat(left).doesNotExist();
  }

  @Test
  void aNameIsTakenOnce() {
    write(FIRST);
    assertThatThrownBy(() -> write(FIRST))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("there is a backup in " + part(FIRST) + " already");
  }

  @Test
  void damageIsNamed() throws IOException {
    node.put("000001.sst", "rows", 1);
    write(FIRST);
    Path file = part(FIRST).resolve("db/000001.sst");
    for (String content : List.of("rowz", "row")) {
      Files.writeString(file, content);
      assertThatThrownBy(this::verifyAll)
          .hasMessage("the backup is damaged: " + file + " is not what was written there");
    }
    Files.delete(file);
    assertThatThrownBy(this::verifyAll)
        .hasMessage("the backup is damaged: " + file + " is missing");
    Files.delete(part(FIRST).resolve(Manifest.FILE));
    assertThat(backups()).isEmpty();
  }
}
