package dev.rondo.server.edge.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that are accepted at the start must also complete a handshake. */
@Tag("heavy")
final class TlsContextsTest {
  private static final int MAX_ROUND_TRIPS = 10;

  @TempDir Path directory;
  private TestCertificates files = new TestCertificates(Path.of(""));

  @BeforeEach
  void setUp() {
    files = new TestCertificates(directory);
  }

  private void certify(String algorithm) {
    files.openssl("genpkey -out key -algorithm " + algorithm);
    files.openssl("req -x509 -key key -out crt -days 2 -subj /CN=self");
  }

  private TlsContexts load(String certificate, String key) throws IOException {
    Config config =
        ConfigSources.ofFlags(
                "--dir", directory.toString(),
                "--tls-cluster", "yes",
                "--tls-cert-file", certificate,
                "--tls-key-file", key,
                "--tls-ca-cert-file", certificate)
            .resolve();
    return TlsContexts.of(config, TlsFiles.read(config));
  }

  private static boolean shakeHands(SslContext connecting, SslContext accepting) {
    SslHandler first = connecting.newHandler(ByteBufAllocator.DEFAULT);
    SslHandler second = accepting.newHandler(ByteBufAllocator.DEFAULT);
    EmbeddedChannel client = new EmbeddedChannel(first);
    EmbeddedChannel server = new EmbeddedChannel(second);
    for (int i = 0; i < MAX_ROUND_TRIPS; i++) {
      deliver(client, server);
      deliver(server, client);
    }
    boolean succeeded = first.handshakeFuture().isSuccess() && second.handshakeFuture().isSuccess();
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
    return succeeded;
  }

  private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"rsa", "ed25519", "ed448", "ec -pkeyopt group:P-256", "ec -pkeyopt group:P-521"})
  void nodesAndTheCommandLineConnectWithEachKindOfKey(String algorithm) throws IOException {
    certify(algorithm);

    TlsContexts contexts = load("crt", "key");

    assertThat(shakeHands(contexts.toNodes(), Objects.requireNonNull(contexts.fromNodes())))
        .isTrue();
    SslContext commandLine =
        new JdkSslContext(
            TlsContexts.client(files.file("crt"), files.file("crt"), files.file("key")),
            true,
            null,
            IdentityCipherSuiteFilter.INSTANCE,
            null,
            ClientAuth.NONE,
            null,
            false);
    assertThat(shakeHands(commandLine, contexts.forClients())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa-pss", "ec -pkeyopt group:secp256k1"})
  void otherKindsOfKeysAreRefusedWithTheReason(String algorithm) {
    certify(algorithm);

    assertThatThrownBy(() -> load("crt", "key"))
        .hasMessageContaining("its kind of key is not supported");
  }

  @ParameterizedTest
  @ValueSource(strings = {"US-ASCII", "UTF-16"})
  void certificateAndKeyMayShareAFileInAnyOrder(String charset) throws IOException {
    certify("ec -pkeyopt group:P-256");
    String certificate = files.read("crt");
    String key = files.read("key");

    for (String both : new String[] {certificate + key, "Bag Attributes\n" + key + certificate}) {
      Files.writeString(files.file("both"), both.replace("\n", "\r\n"), Charset.forName(charset));
      TlsContexts contexts = load("both", "both");

      assertThat(contexts.own().chain()).hasSize(1);
      assertThat(shakeHands(contexts.toNodes(), contexts.forClients())).isTrue();
    }
  }
}
