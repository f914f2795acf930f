package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendOnlyFilesTest {
  private static final String DUMP = "REDIS0011\u00fa\tredis-ver\u00057.2.0";

  @TempDir Path directory;

  private Path write(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content, ISO_8859_1);
  }

  @Test
  void everyPartNamesTheWholeFile() throws IOException {
    for (Path part :
        List.of(
            write("a.aof.manifest", "file a.aof.2.base.rdb seq 2 type b\n"),
            write("a.aof.2.base.rdb", DUMP + "\u00fa\baof-base\u00c0\u0001"),
            write("a.aof.2.incr.aof", "*2\r\n$6\r\nSELECT\r\n"),
            write("a.aof.3.incr.aof", ""),
            directory)) {
      assertThatThrownBy(() -> AppendOnlyFiles.refuse(part))
          .hasMessageContaining(
              "--dir %s --appenddirname %s --appendfilename a.aof'",
              directory.getParent(), directory.getFileName());
    }
  }

  @Test
  void fileOfRedis6IsRecognizedAndADumpIsNot() throws IOException {
    Path old = write("a.aof", DUMP + "\u00fa\faof-preamble\u00c0\u0001");
    assertThatThrownBy(() -> AppendOnlyFiles.refuse(old))
        .hasMessageContaining("--dir %s --appendfilename a.aof'", directory);
    Path dump = write("dump.rdb", DUMP + "\u00fa\baof-base\u00c0\0");
    assertThatCode(() -> AppendOnlyFiles.refuse(dump)).doesNotThrowAnyException();
  }
}
