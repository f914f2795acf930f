package dev.rondo.server.admin.dumpfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.config.ConfigSources;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisFilesTest {
  @TempDir Path working;

  private RedisFiles in(Path data) throws IOException {
    List<String> arguments = List.of("--dir", data.toString());
    return new RedisFiles(new ConfigSources(Map.of(), arguments).resolve(), working);
  }

  @Test
  void namesFilesOfRedisInTheWorkingDirectory() throws IOException {
    Path data = working.resolve("data");
    assertThat(in(data).explanation()).isEmpty();
    Path dump = Files.createFile(working.resolve("dump.rdb"));
    assertThat(in(data).explanation()).get().asString().endsWith("rondo import " + dump);
    Path logs = Files.createDirectory(working.resolve("appendonlydir"));
    assertThat(in(data).explanation()).get().asString().contains(logs.toString(), "redis://");
  }

  @Test
  void doesNotReplaceALostTableByAnOldDump() throws IOException {
    Files.createFile(working.resolve("dump.rdb"));
    Files.createDirectory(working.resolve(Inventory.NAME));
    assertThat(in(working).explanation()).get().asString().contains("only at the first start");
    assertThat(working.resolve("LOADING")).doesNotExist();
  }
}
