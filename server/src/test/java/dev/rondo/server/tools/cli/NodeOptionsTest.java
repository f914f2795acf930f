package dev.rondo.server.tools.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.edge.tls.TestCertificates;
import dev.rondo.server.redis.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class NodeOptionsTest {
  private static @Nullable String identification(String... words) throws IOException {
    ServerAddress server =
        CommandLine.populateCommand(new NodeOptions(), words).server(Duration.ofSeconds(1));
    return requireNonNull(server.encryption()).parameters().getEndpointIdentificationAlgorithm();
  }

  @Test
  void hostNamesAreVerifiedWithPublicAuthoritiesOrOnRequest(@TempDir Path directory)
      throws Exception {
    new TestCertificates(directory).make("node");
    String authority = directory.resolve("ca.crt").toString();

    assertThat(identification("--tls")).isEqualTo("HTTPS");
    assertThat(identification("--tls", "--cacert", authority)).isNull();
    assertThat(identification("--tls", "--cacert", authority, "--verify-hostname"))
        .isEqualTo("HTTPS");
  }
}
