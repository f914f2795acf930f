package dev.rondo.server.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.CommandHarness;
import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("runs last, because the flight recorder makes the JVM compile code again")
final class DurableFilesTest {
  @TempDir private Path directory;

  @Test
  void writeForcesTheFileAndThenItsName() throws IOException {
    Path file = directory.resolve("RING");
    assertThat(ForcedPaths.of(() -> DurableFiles.write(file, new byte[] {1, 2})))
        .containsExactly(directory.resolve("RING.new"), directory);
    assertThat(file).hasBinaryContent(new byte[] {1, 2});
    DurableFiles.write(file, new byte[] {3});
    assertThat(file).hasBinaryContent(new byte[] {3});
    assertThat(directory).isDirectoryNotContaining("glob:**.new");
  }

  @Test
  void createDirectoriesForcesEachName() throws IOException {
    Path inner = directory.resolve("a").resolve("b");
    assertThat(ForcedPaths.of(() -> DurableFiles.createDirectories(inner)))
        .containsExactly(directory, directory.resolve("a"));
    assertThat(inner).isDirectory();
    assertThat(ForcedPaths.of(() -> DurableFiles.createDirectories(inner))).isEmpty();
  }

  @Test
  void aNewDataDirectoryIsForcedWithAllAboveAndBelowIt() throws IOException {
    Path data = directory.resolve("a").resolve("data");
    assertThat(ForcedPaths.of(() -> CommandHarness.onDisk(data, _ -> List.of()).close()))
        .contains(directory, directory.resolve("a"), data, data.resolve("log"));
  }

  @Test
  void forceDirectoriesReachesAllBelow() throws IOException {
    Path inner = Files.createDirectories(directory.resolve("a").resolve("b"));
    Files.createFile(inner.resolve("file"));
    assertThat(ForcedPaths.of(() -> DurableFiles.forceDirectories(directory)))
        .containsExactly(directory, directory.resolve("a"), inner);
  }
}
