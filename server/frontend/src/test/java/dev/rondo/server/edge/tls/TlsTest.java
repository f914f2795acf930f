package dev.rondo.server.edge.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsTest {
  @TempDir Path directory;

  private final Config config = Config.defaults();
  private Instant now = Instant.now();
  private TestCertificates files;
  @AutoClose private Tls tls;

  @BeforeEach
  void open() {
    files = new TestCertificates(directory);
    files.make("node");
    files.make("other");
    config.set(
        List.of(
            new Config.Change("tls-cert-file", files.file("node.crt").toString()),
            new Config.Change("tls-key-file", files.file("node.key").toString()),
            new Config.Change("tls-ca-cert-file", files.file("ca.crt").toString())));
    tls = Tls.open(config, () -> now);
  }

  private String serial() {
    return tls.report().server().serial();
  }

  @Test
  void takesANewCertificateFromTheSameFiles() {
    String before = serial();
    tls.check();
    assertThat(serial()).isEqualTo(before);
    files.make("node");
    tls.check();
    assertThat(serial()).isNotEqualTo(before);
  }

  @Test
  void keepsTheOldCertificateWhileTheNewOneCannotBeUsed() throws IOException {
    String before = serial();
    Files.copy(
        files.file("other.crt"), files.file("node.crt"), StandardCopyOption.REPLACE_EXISTING);
    tls.check();
    tls.check();
    assertThat(serial()).as("the key is still the old one").isEqualTo(before);
    Files.delete(files.file("node.key"));
    tls.check();
    assertThat(serial()).as("the key is missing").isEqualTo(before);
    Files.copy(files.file("other.key"), files.file("node.key"));
    tls.check();
    assertThat(serial()).isNotEqualTo(before);
  }

  @Test
  void refusesANewCertificateThatHasExpired() {
    String before = serial();
    files.make("node");
    now = now.plusSeconds(400 * 86_400L);
    tls.check();
    assertThat(serial()).isEqualTo(before);
  }

  @Test
  void changesOfSettingsAreAcceptedTogetherOrRefused() {
    String before = serial();
    assertThatThrownBy(() -> config.set("tls-cert-file", files.file("other.crt").toString()))
        .isInstanceOfSatisfying(
            ConfigException.class,
            e ->
                assertThat(e.redisError())
                    .isEqualTo(
                        "ERR CONFIG SET failed (possibly related to argument 'tls-cert-file') -"
                            + " tls-key-file is not the key of the certificate in tls-cert-file"));
    assertThat(serial()).isEqualTo(before);
    config.set(
        List.of(
            new Config.Change("tls-cert-file", files.file("other.crt").toString()),
            new Config.Change("tls-key-file", files.file("other.key").toString())));
    assertThat(serial()).isNotEqualTo(before);
  }

  @Test
  void aHandshakeMayTakeAMinuteButNotForEver() {
    EmbeddedChannel client = new EmbeddedChannel();
    tls.acceptClient(client, _ -> {});

    client.advanceTimeBy(1, TimeUnit.MINUTES);
    client.runPendingTasks();
    assertThat(client.isOpen()).isTrue();

    client.advanceTimeBy(2, TimeUnit.MINUTES);
    client.runPendingTasks();
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void saysWhichSettingCannotBeUsed() {
    assertThatThrownBy(() -> config.set("tls-protocols", "TLSv1.1"))
        .hasMessageContaining("TLSv1.1 is not supported; TLSv1.2 and TLSv1.3 are");
    assertThatThrownBy(() -> config.set("tls-ca-cert-file", files.file("none").toString()))
        .hasMessageContaining("tls-ca-cert-file: there is no file");
    assertThatThrownBy(() -> config.set("tls-ca-cert-file", ""))
        .hasMessageContaining("must name the authorities");
    assertThatThrownBy(() -> config.set("tls-ciphers", "nonsense"))
        .hasMessageContaining("'nonsense' is not a supported cipher");
    config.set("tls-auth-clients", "no");
    config.set("tls-ca-cert-file", "");
    assertThat(tls.report().authority()).isNull();
  }
}
