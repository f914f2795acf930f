package dev.rondo.storage.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibraryDirectoryTest {
  @TempDir Path temporary;

  @Test
  void admitsOnlyItsOwnerAndLeavesNothing() throws IOException {
    try (LibraryDirectory directory = LibraryDirectory.createIn(temporary)) {
      Files.writeString(directory.path().resolve("library.so"), "code");
      assertThat(Files.getPosixFilePermissions(directory.path()))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void deletesWhatAKilledProcessHasLeftAndNothingElse() throws IOException {
    Path killed = LibraryDirectory.createIn(temporary).path();
    Path loading = LibraryDirectory.createIn(temporary).path();
    Path unrelated = Files.createDirectory(temporary.resolve("unrelated"));
    for (Path old : new Path[] {killed, unrelated}) {
      Files.writeString(old.resolve("library.so"), "code");
      Files.setLastModifiedTime(old, FileTime.fromMillis(0));
    }
    Files.createSymbolicLink(temporary.resolve("rondo-native-link"), unrelated);

    LibraryDirectory.createIn(temporary).close();

    assertThat(killed).doesNotExist();
    assertThat(loading).exists();
    assertThat(unrelated.resolve("library.so")).exists();
  }
}
