package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Launcher;
import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import dev.rondo.storage.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** {@code scripts/cluster}, which runs a cluster on one machine. */
final class ClusterScriptTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @TempDir private Path directory;

  @BeforeAll
  static void isPackaged() {
    RondoProcess.requirePackaged();
    Prerequisites.requireProgram("ps");
  }

  private static Program.Result script(String... words) {
    return Launcher.run(LIMIT, "cluster", words);
  }

  @Test
  void startFailsWhenAnotherClusterHasThePorts() {
    try (RondoCluster other = RondoCluster.start(1)) {
      String port = Integer.toString(other.node(0).port());
      Program.Result started = script("start", "1", "--port", port, "--dir", directory.toString());
      assertThat(started.output()).contains("node 1 has stopped", "cannot listen on");
      assertThat(started.exitCode()).isNotZero();
      assertThat(script("stop", "--dir", directory.toString()).exitCode()).isZero();
    }
  }

  @Test
  void startFailsAtOnceWhenALaterNodeStops() throws IOException {
    int second = RondoCluster.freePortRange(2) + 1;
    try (ServerSocket taken = new ServerSocket(second, 1, InetAddress.getLoopbackAddress())) {
      String first = Integer.toString(taken.getLocalPort() - 1);

      Program.Result started = script("start", "2", "--port", first, "--dir", directory.toString());

      assertThat(started.output()).contains("node 2 has stopped", "cannot listen on");
    } finally {
      script("stop", "--dir", directory.toString());
    }
  }

  @Test
  void startsAndAsksNodesThatAcceptOnlyTls() {
    List.of("openssl", "redis-cli").forEach(Prerequisites::requireProgram);
    String port = RondoCluster.freePorts(1).getFirst().toString();
    String dir = directory.toString();
    try {
      Program.Result started =
          script(
              "start",
              "1",
              "--tls",
              "--port",
              port,
              "--dir",
              dir,
              "--",
              "--warm-up-time",
              "" + Effort.of(0, 4));
      assertThat(started.exitCode()).as(started.output()).isZero();
      assertThat(script("status", "--dir", dir).exitCode()).isZero();
      assertThat(Program.run(LIMIT, "", List.of("redis-cli", "-p", port, "PING")).output())
          .doesNotContain("PONG");
    } finally {
      script("stop", "--dir", dir);
    }
  }

  @Test
  void anyPasswordWorksInTheCLocaleAndOthersCannotReadTheData() throws IOException {
    List<String> wrapper =
        List.of(
            "bash",
            "-c",
            "umask 022; LC_ALL=C RONDO_REQUIREPASS=$'tcp://p\\xc3\\xa4$$ \"${x}' exec \"$@\"",
            "-");
    int port = RondoCluster.freePorts(1).getFirst();
    String dir = directory.toString();
    try {
      Program.Result started =
          Launcher.run(
              wrapper,
              LIMIT,
              "cluster",
              "start",
              "1",
              "--port",
              "" + port,
              "--dir",
              dir,
              "--",
              "--warm-up-time",
              "0");
      assertThat(started.exitCode()).as(started.output()).isZero();
      try (Jedis client = new Jedis("127.0.0.1", port, (int) LIMIT.toMillis())) {
        assertThat(client.auth("tcp://p\u00e4$$ \"${x}")).isEqualTo("OK");
      }
      assertThat(
              Launcher.run(
                      wrapper, LIMIT, "rondo", "ping", "--port", "" + port, "--timeout", "60000")
                  .output())
          .endsWith("PONG\n");
    } finally {
      script("stop", "--dir", dir);
    }
    try (Stream<Path> all = Files.walk(directory)) {
      assertThat(all.filter(file -> file.toString().matches(".*/(db|log)/[^/]+")))
          .isNotEmpty()
          .allSatisfy(file ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                  .isEqualTo("rw-r-----"));
    }
  }
}
