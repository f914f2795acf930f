package dev.rondo.server.admin.dumpfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.rondo.server.config.ConfigSources;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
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

  private RedisFiles withoutDir() throws IOException {
    return new RedisFiles(ConfigSources.ofFlags().resolve(), working);
  }

  private static void makeNode(Path directory) throws IOException {
    Files.createDirectories(directory.resolve("db"));
    Files.createFile(directory.resolve("NODE"));
  }

  @Test
  void refusesToIgnoreFilesOfRedisInTheWorkingDirectory() throws IOException {
    assertThatCode(this::withoutDir).doesNotThrowAnyException();

    Path dump = Files.createFile(working.resolve("dump.rdb"));
    assertThatThrownBy(this::withoutDir).hasMessageContaining("rondo import " + dump);

    Path logs = Files.createDirectory(working.resolve("appendonlydir"));
    assertThatThrownBy(this::withoutDir).hasMessageContainingAll(logs.toString(), "redis://");
    assertThatCode(() -> in(working.resolve("chosen"))).doesNotThrowAnyException();
  }

  @Test
  void refusesToIgnoreANodeInTheWorkingDirectory() throws IOException {
    makeNode(working);

    assertThatThrownBy(this::withoutDir).hasMessageContaining("Set dir to " + working + ",");
  }

  @Test
  void refusesToIgnoreANodeInTheDefaultDirectoryBelowItsOwn() throws IOException {
    makeNode(working.resolve("data"));

    assertThatThrownBy(() -> in(working))
        .hasMessageContaining("Set dir to " + working.resolve("data"));
    assertThat(working.toFile().list()).containsExactly("data");
  }

  @Test
  void doesNotReplaceALostTableByAnOldDump() throws IOException {
    Files.createFile(working.resolve("dump.rdb"));
    Files.createDirectory(working.resolve(Inventory.NAME));

    in(working).load(() -> fail("the dump is loaded"));

    assertThat(working.resolve("LOADING")).doesNotExist();
  }

  @Test
  void emptyStoreIsRefusedOnlyBesideADumpThatCameAfterItsFirstStart() throws IOException {
    makeNode(working);
    Path dump = Files.createFile(working.resolve("dump.rdb"));
    Instant added = Files.getLastModifiedTime(dump).toInstant();
    Files.setLastModifiedTime(dump, FileTime.fromMillis(0)); // as after cp -p

    Files.setLastModifiedTime(working.resolve("NODE"), FileTime.from(added.minusSeconds(60)));
    assertThatThrownBy(() -> in(working).refuseLaterFiles(true))
        .hasMessageContaining(dump + " was added");
    assertThatCode(() -> in(working).refuseLaterFiles(false)).doesNotThrowAnyException();

    Files.setLastModifiedTime(working.resolve("NODE"), FileTime.from(added.plusSeconds(3600)));
    assertThatCode(() -> in(working).refuseLaterFiles(true)).doesNotThrowAnyException();
  }
}
