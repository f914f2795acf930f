package dev.rondo.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Secrets in the files that variables such as {@code RONDO_REQUIREPASS_FILE} name. */
final class SecretFilesTest {
  @TempDir private Path directory;

  private String fileWith(String text) throws IOException {
    return Files.writeString(directory.resolve("secret"), text).toString();
  }

  private static Config resolve(Map<String, String> variables) {
    return new ConfigSources(variables, List.of()).resolve();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a caf\u00e9", "a caf\u00e9\n", "\ufeffa caf\u00e9\r\n"})
  void fileReadsAsEditorsSaveIt(String text) throws IOException {
    Map<String, String> variables =
        Map.of(
            "RONDO_CLUSTER_SECRET_FILE", fileWith(text), "RONDO_REQUIREPASS_FILE", fileWith(text));

    assertThat(resolve(variables).get(ClusterSettings.SECRET)).isEqualTo("a caf\u00e9");
    assertThat(resolve(variables).get(NetworkSettings.REQUIREPASS)).isEqualTo("a caf\u00e9");
    assertThat(ConfigSources.password(variables)).isEqualTo("a caf\u00e9");
  }

  @Test
  void missingSecretIsNeverTakenForNone() throws IOException {
    String empty = fileWith("\n");

    assertThatThrownBy(() -> resolve(Map.of("RONDO_REQUIREPASS_FILE", empty)))
        .hasMessageContainingAll("RONDO_REQUIREPASS_FILE", "is empty");
    assertThatThrownBy(() -> resolve(Map.of("RONDO_REQUIREPASS_FILE", empty + ".absent")))
        .hasMessageContaining("cannot read");
    assertThatThrownBy(
            () -> resolve(Map.of("RONDO_REQUIREPASS_FILE", empty, "RONDO_REQUIREPASS", "p")))
        .hasMessageContaining("RONDO_REQUIREPASS is set, too");
  }

  @Test
  void settingThatNamesAFileStaysAName() {
    assertThat(resolve(Map.of("RONDO_TLS_KEY_FILE", "absent.key")).format("tls-key-file"))
        .contains("absent.key");
  }
}
