package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.files.ForcedPaths;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WholeFileTest {
  @TempDir private Path directory;

  @Test
  void savedLibrariesAreOnTheDiskUnderTheirName() throws IOException {
    WholeFile libraries = WholeFile.libraries(directory);
    assertThat(libraries.load()).isNull();
    assertThat(ForcedPaths.of(() -> libraries.save(new byte[] {7}))).endsWith(directory);
    assertThat(WholeFile.libraries(directory).load()).containsExactly(7);
  }
}
