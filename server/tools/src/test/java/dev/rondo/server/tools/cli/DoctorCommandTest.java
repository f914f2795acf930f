package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DoctorCommandTest {
  @Test
  void pollsASilentNodeUntilItIsInterrupted() throws IOException {
    List<Duration> pauses = new ArrayList<>();
    StringWriter err = new StringWriter();
    CommandLine line =
        RondoCli.create(
            _ -> {
              throw new AssertionError("no node is to be started");
            },
            Map.of(),
            pause -> {
              pauses.add(pause);
              if (pauses.size() == 2) {
                throw new InterruptedIOException("interrupted");
              }
            });
    line.setErr(new PrintWriter(err, true));

    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(silent.getLocalPort());
      assertThat(line.execute("doctor", "--wait", "--timeout", "10", "--port", port)).isEqualTo(1);
    }

    assertThat(pauses).map(Duration::toMillis).containsExactly(500L, 500L);
    assertThat(err.toString()).startsWith("waiting: ").contains("rondo: interrupted");
  }

  @Test
  void suggestedCommandsRepeatTheConnectionOptionsButNoPassword() {
    CommandLine line = new CommandLine(new DoctorCommand());
    line.parseArgs("--port=7002", "--wait", "--tls", "--cacert", "my ca.pem", "--password", "pw");

    assertThat(NodeOptions.addressed("rondo cancel", line.getCommandSpec()))
        .isEqualTo("rondo cancel --port 7002 --tls --cacert 'my ca.pem' --password PASSWORD");
    assertThat(NodeOptions.addressed("rondo plan --help", line.getCommandSpec()))
        .isEqualTo("rondo plan --help");
  }
}
