package dev.rondo.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which files of a process are libraries that were unpacked for it alone. */
final class UnpackedLibrariesTest {
  private static final Path TMP = Path.of("/tmp");

  @Test
  void findsWhatWasUnpackedToTheTemporaryDirectory() {
    assertThat(
            UnpackedLibraries.unpacked(
                Stream.of(
                    "7f1e00000000-7f1e002d4000 r--p 00000000 fe:00 21  /tmp/librocksdbjni138.so",
                    "7f1e002d4000-7f1e00c48000 r-xp 002d4000 fe:00 21  /tmp/librocksdbjni138.so",
                    "7f1e02000000-7f1e02100000 r-xp 00000000 fe:00 22  /tmp/libgdxjoe/1/liblua5164.so",
                    "7f1e03000000-7f1e03100000 r-xp 00000000 fe:00 23  /usr/lib/librocksdbjni.so",
                    "7f1e04000000-7f1e04100000 rw-p 00000000 00:00 0 "),
                TMP))
        .containsExactly(Path.of("/tmp/librocksdbjni138.so"));
  }
}
