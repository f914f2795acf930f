package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.admin.backup.Manifest.Origin;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.files.ForcedPaths;
import dev.rondo.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("runs last, because the flight recorder makes the JVM compile code again")
final class BackupWriterTest {
  private static final Origin NODE = new Origin("c", "000000000000000a", 1, 3, List.of("a"));
  private static final String FIRST = "20240101T000000000Z";
  private static final String SECOND = "20240102T000000000Z";
  private static final String THIRD = "20240103T000000000Z";

  private final SettableClock clock = new SettableClock();
  private final Map<String, String> data = new TreeMap<>();
  private final Map<String, Long> changedSeconds = new TreeMap<>();
  @TempDir private Path directory;

  private Path base() {
    return directory.resolve("backups");
  }

  private Path part(String name) {
    return base().resolve(name).resolve(NODE.node());
  }

  private BackupWriter writer() {
    return new BackupWriter(
        directory.resolve("staging"), this::checkpoint, () -> new byte[] {1, 2}, clock);
  }

  private void put(String file, String content, long seconds) {
    data.put(file, content);
    changedSeconds.put(file, seconds);
  }

  private void checkpoint(Path target) {
    try {
      Files.createDirectories(target.resolve("db"));
      for (Map.Entry<String, String> file : data.entrySet()) {
        Path written =
            Files.writeString(target.resolve("db").resolve(file.getKey()), file.getValue());
        Instant changed =
            Instant.ofEpochSecond(changedSeconds.getOrDefault(file.getKey(), 0L), 123);
        Files.setLastModifiedTime(written, FileTime.from(changed));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BackupWriter.Written write(String name) {
    return writer().write(base(), name, NODE, false, 0);
  }

  @Test
  void aPartIsWhatTheManifestSays() throws IOException {
    put("000001.sst", "rows", 1);
    put("CURRENT", "now", 1);
    BackupWriter.Written written = write(FIRST);
    assertThat(written.directory()).isEqualTo(part(FIRST));
    assertThat(written.files()).isEqualTo(3);
    assertThat(written.copiedBytes()).isEqualTo(4 + 3 + 2);
    BackupSet set = BackupSet.find(List.of(base()), "");
    set.verify();
    assertThat(set.name()).isEqualTo(FIRST);
    assertThat(set.parts()).hasSize(1);
    Manifest manifest = set.parts().get(0).manifest();
    assertThat(manifest.origin()).isEqualTo(NODE);
    assertThat(manifest.takenMillis()).isEqualTo(clock.millis());
    assertThat(manifest.files()).containsOnlyKeys("FUNCTIONS", "db/000001.sst", "db/CURRENT");
    assertThat(directory.resolve("staging")).doesNotExist();
  }

  @Test
  void allNamesAreOnTheDiskWhenItReturns() throws IOException {
    put("000001.sst", "rows", 1);
    write(FIRST);
    Path unfinished = base().resolve(SECOND).resolve(NODE.node() + ".unfinished");
    assertThat(ForcedPaths.of(() -> write(SECOND)))
        .contains(
            base(),
            unfinished.resolve("FUNCTIONS.new"),
            unfinished.resolve("MANIFEST.new"),
            unfinished,
            unfinished.resolve("db"))
        .endsWith(base().resolve(SECOND));
  }

  @Test
  void tableFilesThatAreTheSameAreLinked() throws IOException {
    put("000001.sst", "rows", 1);
    put("000002.sst", "more", 1);
    put("CURRENT", "now", 1);
    write(FIRST);
    // a number that a node set back to an older copy has used for something else
    put("000002.sst", "MORE", 2);
    put("000003.sst", "new", 2);
    BackupWriter.Written second = write(SECOND);
    assertThat(second.bytes()).isEqualTo(4 + 4 + 3 + 3 + 2);
    assertThat(second.copiedFiles()).isEqualTo(4);
    assertThat(second.copiedBytes()).isEqualTo(4 + 3 + 3 + 2);
    assertThat(inode(SECOND, "db/000001.sst")).isEqualTo(inode(FIRST, "db/000001.sst"));
    assertThat(part(FIRST).resolve("db/000002.sst")).hasContent("more");
    assertThat(part(SECOND).resolve("db/000002.sst")).hasContent("MORE");
    BackupSet.find(List.of(base()), FIRST).verify();
    BackupSet.find(List.of(base()), SECOND).verify();
  }

  private Object inode(String name, String file) throws IOException {
    return Files.getAttribute(part(name).resolve(file), "unix:ino");
  }

  @Test
  void aFullOneCopiesAll() throws IOException {
    put("000001.sst", "rows", 1);
    write(FIRST);
    assertThat(writer().write(base(), SECOND, NODE, true, 0).copiedFiles()).isEqualTo(2);
    assertThat(inode(SECOND, "db/000001.sst")).isNotEqualTo(inode(FIRST, "db/000001.sst"));
  }

  @Test
  void olderOnesOfThisNodeAreDeletedWhenAskedTo() throws IOException {
    put("000001.sst", "rows", 1);
    write(FIRST);
    Path ofAnother = Files.createDirectories(base().resolve(FIRST).resolve("another"));
    write(SECOND);
    writer().write(base(), THIRD, NODE, false, 1);
    assertThat(part(FIRST)).doesNotExist();
    assertThat(ofAnother).exists();
    assertThat(base().resolve(SECOND)).doesNotExist();
    BackupSet.find(List.of(base()), THIRD).verify();
  }

  @Test
  void failureLeavesNothing() {
    BackupWriter failing =
        new BackupWriter(
            directory.resolve("staging"),
            target -> {
              checkpoint(target);
              throw StoreException.diskFull("no room");
            },
            () -> new byte[0],
            clock);
    put("000001.sst", "rows", 1);
    assertThatThrownBy(() -> failing.write(base(), FIRST, NODE, false, 0)).hasMessage("no room");
    assertThat(directory.resolve("staging")).doesNotExist();
    assertThat(files(base().resolve(FIRST))).isEmpty();
    write(FIRST);
  }

  private static List<Path> files(Path root) {
    try (Stream<Path> files = Files.list(root)) {
      return files.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
    put("000001.sst", "rows", 1);
    write(FIRST);
    Path file = part(FIRST).resolve("db/000001.sst");
    Files.writeString(file, "rowz");
    assertThatThrownBy(() -> BackupSet.find(List.of(base()), "").verify())
        .hasMessage("the backup is damaged: " + file + " is not what was written there");
    Files.delete(file);
    assertThatThrownBy(() -> BackupSet.find(List.of(base()), "").verify())
        .hasMessage("the backup is damaged: " + file + " is missing");
    Files.delete(part(FIRST).resolve(Manifest.FILE));
    assertThatThrownBy(() -> BackupSet.find(List.of(base()), ""))
        .hasMessageStartingWith("there is no complete backup in");
  }
}
