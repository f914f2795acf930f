package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.server.acl.CommandNames;
import dev.rondo.server.acl.Users;
import dev.rondo.server.admin.doctor.Check;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.edge.net.ClientLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes one thing at a time in a production setup. No node runs. */
class NodeSetupTest {
  /** The directory stands for a persistent volume, which the machine of a test may lack. */
  private static final Map<String, String> PRODUCTION =
      Map.of(
          "RONDO_DIR", "/proc",
          "RONDO_REQUIREPASS", "a password",
          "RONDO_ADMIN_PORT", "9121",
          "RONDO_SEEDS", "a:6379,b:6379,c:6379");

  private static @Nullable List<Check> flaws(String commandLine, String shop) throws Exception {
    List<String> arguments = List.of(commandLine.split(" ", -1));
    Config config = new ConfigSources(PRODUCTION, arguments).resolve();
    Users users = new Users(() -> config.get(NetworkSettings.REQUIREPASS), () -> false);
    users.change("shop", List.of(shop.split(" ", -1)), CommandNames.ANY);
    return new NodeSetup(
            config,
            users,
            ClientLimit.enforce(config, 65_536, true),
            new NodeSetup.Host(8L << 30, arguments),
            Runnable::run)
        .flaws();
  }

  private static @Nullable List<Check> flaws(String commandLine) throws Exception {
    return flaws(commandLine, "on >secret ~shop:*");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--node-memory 7gb",
        "--maxclients 60000",
        "--tls-port 6380 --tls-cluster yes",
        "--backup-dir s3://bucket/prefix",
        "--backup-dir /dev/not/created/yet"
      })
  void aProductionSetupHasNoFlaw(String commandLine) throws Exception {
    assertThat(flaws(commandLine)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "--backup-dir /proc/not/created/yet, BACKUP_ON_DATA_DISK",
    "--cluster-secret s, SECRET_ON_COMMAND_LINE",
    "--requirepass=a=b, SECRET_ON_COMMAND_LINE",
    "--tls-port 6380, BUS_UNENCRYPTED",
    "--tls-port 6380 --tls-cluster optional, BUS_UNENCRYPTED",
    "--node-memory 7200mb, MEMORY_OVERCOMMITTED",
    "--maxclients 65000, OPEN_FILES_LOW",
    "--admin-port 0, METRICS_OFF"
  })
  void findsAFlaw(String commandLine, Check flaw) throws Exception {
    assertThat(flaws(commandLine)).containsExactly(flaw);
  }

  @Test
  void onlyCertificatesOnEveryPortReplaceAPassword() throws Exception {
    String open = "--requirepass= --protected-mode no --tls-port 6380";

    assertThat(flaws(open)).contains(Check.PASSWORD_MISSING);
    assertThat(flaws(open + " --port 0 --tls-auth-clients no")).contains(Check.PASSWORD_MISSING);
    assertThat(flaws(open + " --port 0")).doesNotContain(Check.PASSWORD_MISSING);
  }

  @Test
  void applicationsNeedARestrictedUserThatCanLogIn() throws Exception {
    assertThat(flaws("--port 6379", "off ~shop:*")).containsExactly(Check.USERS_UNRESTRICTED);
    assertThat(flaws("--port 6379", "on >secret ~* &* +@all"))
        .containsExactly(Check.USERS_UNRESTRICTED);
  }

  @Test
  void dataInMemoryIsNotPersistent() throws Exception {
    Path memory = Path.of("/dev/shm");
    assumeTrue(Files.exists(memory) && Files.getFileStore(memory).type().equals("tmpfs"));

    assertThat(flaws("--dir " + memory)).containsExactly(Check.DATA_NOT_PERSISTENT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--bind 127.0.0.1 -::1", "--requirepass="})
  void aNodeThatServesOnlyItsMachineIsNotChecked(String commandLine) throws Exception {
    assertThat(flaws(commandLine + " --admin-port 0")).isNull();
  }
}
