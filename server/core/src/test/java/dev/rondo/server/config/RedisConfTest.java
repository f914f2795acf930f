package dev.rondo.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A config file of Redis or Valkey: each setting works, is ignored with a note, or is refused. */
class RedisConfTest {
  @TempDir Path directory;

  private Path file = Path.of("");

  @BeforeEach
  void setUp() {
    file = directory.resolve("redis.conf");
  }

  private Config load(String... lines) throws IOException {
    Files.write(file, List.of(lines));
    return ConfigSources.ofFlags(file.toString()).resolve();
  }

  private static List<String> lines(String resource) throws IOException {
    try (InputStream in = RedisConfTest.class.getResourceAsStream(resource)) {
      assertThat(in).isNotNull();
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  @Test
  void hasEverySettingOfRedis() throws IOException {
    List<String> lines = lines("redis-7.2-defaults.conf");

    Config config = load(lines.toArray(String[]::new));

    assertThat(lines).hasSizeGreaterThan(190);
    for (String line : lines.subList(1, lines.size())) {
      String[] parts = line.split(" ", 2);
      assertThat(config.find(List.of(parts[0])))
          .as(line)
          .containsEntry(parts[0], parts[1].replace("\"", ""));
    }
    assertThat(config.notes())
        .containsExactly(
            "appendonly \"no\" has no effect: every write goes to the commit log, and appendfsync controls fsync",
            "save \"3600 1 300 100 60 10000\" has no effect: every write goes to the commit log, and"
                + " appendfsync controls fsync");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster-config-file nodes-6379.conf",
        "cluster-node-timeout 5000",
        "cluster-require-full-coverage no",
        "bind-source-addr 10.0.0.1",
        "locale-collate C",
        "ignore-warnings ARM64-COW-BUG",
        "active-defrag-threshold-lower 20",
        "shutdown-on-sigterm nosave now",
        "server_cpulist 0-7:2",
        "enable-protected-configs local",
        "enable-module-command yes",
        "syslog-facility USER",
        "replica-announce-ip 5.5.5.5",
        "hz 1000"
      })
  void ignoresWithANoteWhatDoesNotConcernIt(String line) throws IOException {
    String name = line.substring(0, line.indexOf(' '));

    assertThat(load(line).notes()).hasSize(1).allMatch(note -> note.startsWith(name + " \""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cluster-announce-client-port 6380 | clients are given cluster-announce-port",
        "replicaof 10.0.0.1 6379 | wrong number of arguments",
        "loadmodule /path/to/my_module.so | modules are not supported",
        "search.timeout 5 | it belongs to a module, and modules are not supported",
        "sentinel monitor m 127.0.0.1 6379 2 | set sentinel-port for clients of Sentinel",
        "maxmemory-clients 101% | percentage argument must be less or equal to 100",
        "maxmemory-clients x% | argument must be a memory or percent value",
        "rdma-port 6379 | RDMA is not supported",
        "unixsocketperm 888 | argument must be between 0 and 777 inclusive",
        "rename-command CONFIG | wrong number of arguments"
      })
  void refusesWithTheReasonWhatWouldDoHarm(String line, String reason) {
    assertThatThrownBy(() -> load("port 1", line))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason)
        .hasMessageContaining(file + " line 2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "logfile",
        "pidfile",
        "supervised",
        "unixsocket",
        "cluster-config-file",
        "rdbchecksum"
      })
  void immutableSettingsCannotBeSetLater(String name) {
    assertThatThrownBy(() -> Config.defaults().set(name, ""))
        .hasMessageContaining("can't set immutable config");
  }

  @Test
  void readsALineForEachUser() throws IOException {
    Config config =
        load(
            "user default on nopass sanitize-payload ~* &* +@all",
            "user alice on >secret (~a +get)");

    assertThat(config.get(NetworkSettings.USER))
        .containsExactly(
            "default on nopass sanitize-payload ~* &* +@all", "alice on >secret (~a +get)");
    assertThatThrownBy(() -> load("user alice on", "user alice off >secret"))
        .hasMessageContaining("there are two lines for the same user")
        .hasMessageNotContaining("secret");
  }

  @Test
  void renamesCommandsLineByLine() throws IOException {
    Config config = load("rename-command CONFIG s3cret", "rename-command FLUSHALL \"\"");

    assertThat(config.get(NetworkSettings.RENAME_COMMAND))
        .containsExactly(entry("config", "s3cret"), entry("flushall", ""));
    assertThat(config.find(List.of("*", "rename-command")))
        .as("not shown, as in Redis")
        .doesNotContainKeys("rename-command", "user", "loadmodule");
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-8.8-additions.conf", "valkey-9.1-additions.conf"})
  void hasEverySettingOfNewerServers(String resource) throws IOException {
    List<String> lines = lines(resource);

    Config config = load(lines.toArray(String[]::new));

    assertThat(lines).hasSizeGreaterThan(20);
    for (String line : lines.subList(1, lines.size())) {
      String[] parts = line.split(" ", 2);
      assertThat(config.find(List.of(parts[0])))
          .containsEntry(parts[0], parts[1].replace("\"", ""));
    }
  }

  @ParameterizedTest
  @CsvSource({"5%, 5%", "0%, 0", "1kb, 1024"})
  void readsTheMemoryOfClientsAsBytesOrAsAPercentage(String given, String shown)
      throws IOException {
    assertThat(load("maxmemory-clients " + given).find(List.of("maxmemory-clients")))
        .containsEntry("maxmemory-clients", shown);
  }
}
