package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryDirectoryTest {
  @TempDir Path directory;

  @Test
  void keepsAFitDirectoryAndLeavesNothingInIt() {
    assertThat(TemporaryDirectory.option(directory, directory.resolve("data"))).isEmpty();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void usesTheDataDirectoryInsteadOfAnUnfitOne() {
    Path unfit = directory.resolve("missing");
    assertThat(TemporaryDirectory.option(unfit, directory.resolve("data")))
        .contains("-Djava.io.tmpdir=" + directory.resolve("data/tmp"));
    assertThat(TemporaryDirectory.option(unfit, directory.resolve("my data"))).isEmpty();
  }

  @Test
  void avoidsADirectoryInWhichOtherUsersCanReplaceFiles() throws IOException {
    Path shared = Files.createDirectory(directory.resolve("shared"));
    Files.setAttribute(shared, "unix:mode", Integer.parseInt("777", 8));
    assertThat(TemporaryDirectory.option(shared, directory.resolve("data"))).isPresent();

    Files.setAttribute(shared, "unix:mode", Integer.parseInt("1777", 8));
    assertThat(TemporaryDirectory.option(shared, directory.resolve("data"))).isEmpty();
  }
}
