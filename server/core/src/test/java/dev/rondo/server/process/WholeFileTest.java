package dev.rondo.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.files.ForcedPaths;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("runs last, because the flight recorder makes the JVM compile code again")
final class WholeFileTest {
  @TempDir private Path directory;

  @Test
  void savedFileIsOnTheDiskUnderItsName() throws IOException {
    WholeFile ring = WholeFile.ring(directory);
    assertThat(ring.load()).isNull();
    assertThat(ForcedPaths.of(() -> ring.save(new byte[] {7}))).endsWith(directory);
    assertThat(WholeFile.ring(directory).load()).containsExactly(7);
  }

  @Test
  void onlyFilesWithDataAreMissed() throws IOException {
    WholeFile.taken(directory).save(new byte[1]);
    WholeFile.lastBackup(directory).save(new byte[1]);
    Files.write(directory.resolve("RING"), new byte[1]); // by an earlier release
    assertThat(WholeFile.ring(directory).load()).hasSize(1);
    for (String name : List.of("TAKEN", "LAST_BACKUP", "RING")) {
      Files.delete(directory.resolve(name));
    }
    assertThat(new Inventory(directory).missing())
        .containsExactly(directory.resolve("RING"), directory.resolve("TAKEN"));
  }
}
