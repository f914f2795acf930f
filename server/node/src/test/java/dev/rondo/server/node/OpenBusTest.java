package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.edge.net.NodeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster without a secret exposes nothing that its client port protects. */
final class OpenBusTest {
  @TempDir private Path directory;

  private static LocalNode withoutSecret(LocalNode node) {
    return node.with("--seeds", node.address(), "--cluster-secret", "");
  }

  @ParameterizedTest
  @CsvSource({
    "--bind|0.0.0.0, more than loopback",
    "--requirepass|p, need a password",
    "--user|default off, need a password",
    "--tls-port|1, need a certificate",
    "--requirepass|p|--cluster-secret|s|--cluster-previous-secret|none, need a password"
  })
  void nodeRefusesToStartAndChangesNoFile(String options, String reason) {
    try (LocalNode node = withoutSecret(new LocalNode(directory))) {
      assertThatThrownBy(() -> node.start(options.split("\\|")))
          .hasMessageContainingAll("cluster-secret", reason);
      assertThat(directory).isEmptyDirectory();
    }
  }

  @Test
  void runningNodeTakesNoPassword() throws IOException {
    Path users = Files.writeString(directory.resolve("users.acl"), "");
    try (LocalNode node = withoutSecret(new LocalNode(directory))) {
      node.start("--aclfile", users.toString());
      Files.writeString(users, "user default on >p ~* &* +@all\n");

      for (String change :
          List.of("CONFIG SET requirepass p", "ACL SETUSER default >p", "ACL LOAD")) {
        assertThat(node.send(change)).startsWith("-ERR").contains("cluster-secret");
      }
      assertThat(node.send("ACL SETUSER shop on >p")).startsWith("+OK");
    }
  }

  @Test
  void runningNodeDoesNotBeginToDemandCertificates() {
    Config config =
        ConfigSources.ofFlags(
                "--cluster-enabled", "yes", "--tls-port", "1", "--tls-auth-clients", "no")
            .resolve();
    OpenBus.keepHarmless(config);

    assertThatThrownBy(() -> config.set("tls-auth-clients", "yes"))
        .hasMessageContaining("cluster-secret");
  }

  @Test
  void storedPasswordNeedsTheSecretToo() throws IOException {
    try (LocalNode node = new LocalNode(directory)) {
      node.start("--seeds", node.address());
      assertThat(node.send("ACL SETUSER default >p")).startsWith("+OK");

      assertThatThrownBy(() -> withoutSecret(node).start()).hasMessageContaining("need a password");
    }
  }

  @Test
  void configGetHidesTheSecret() throws IOException {
    try (LocalNode node = new LocalNode(directory)) {
      node.start("--cluster-secret", "present-one", "--cluster-previous-secret", "former-one");

      assertThat(node.send("CONFIG GET cluster-* cluster-secret"))
          .contains("cluster-name")
          .doesNotContain("present-one", "former-one");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--seeds|127.0.0.1:7001, true",
    "--seeds|localhost:7001|--cluster-secret|s, true",
    "--cluster-enabled|yes, true",
    "--cluster-enabled|yes|--cluster-secret|s, false",
    "--seeds|127.0.0.1:7001|--bind|0.0.0.0, false"
  })
  void busOfALocalClusterListensOnLoopback(String options, boolean isOnLoopback)
      throws IOException {
    NodeAddresses addresses =
        NodeAddresses.of(ConfigSources.ofFlags(options.split("\\|")).resolve());

    assertThat(addresses.isBusOnLoopback()).isEqualTo(isOnLoopback);
  }
}
