package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class NodeOptionsTest {
  @ParameterizedTest
  @CsvSource({"7001, 7001", "tcp://10.0.0.1:7001, 6379"})
  void thePortComesFromTheEnvironmentUnlessItIsAServiceLink(String variable, int port) {
    CommandLine line =
        RondoCli.create(
            _ -> {
              throw new AssertionError("starts no node");
            },
            Map.of("RONDO_PORT", variable));
    assertThat(
            line.parseArgs("ping")
                .subcommand()
                .commandSpec()
                .findOption("--port")
                .<Integer>getValue())
        .isEqualTo(port);
  }
}
