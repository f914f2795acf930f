package dev.rondo.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Launcher;
import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node started by the launcher with what Redis's config files say. */
class ExistingConfigTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Pattern READY =
      Pattern.compile("(?m)^rondo ready on (\\S+) .*pid (\\d+)\\)$");

  @TempDir Path directory;

  @BeforeEach
  void requireServer() {
    RondoProcess.requirePackaged();
  }

  private Program.Result launch(String... lines) throws IOException {
    Path file = directory.resolve("redis.conf");
    Files.write(file, List.of(lines));
    return Launcher.run(LIMIT, "rondo", "server", file.toString());
  }

  private void stop(long pid) {
    ProcessHandle node = ProcessHandle.of(pid).orElseThrow();
    node.destroy();
    node.onExit().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static String ask(Path socket, String request) throws IOException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.connect(UnixDomainSocketAddress.of(socket));
      channel.write(ByteBuffer.wrap((request + "\r\n").getBytes(ISO_8859_1)));
      ByteBuffer reply = ByteBuffer.allocate(1 << 16);
      channel.read(reply);
      return new String(reply.array(), 0, reply.position(), ISO_8859_1);
    }
  }

  @Test
  void goesIntoTheBackgroundWithItsFiles() throws IOException {
    Program.Result launched =
        launch(
            "bind 127.0.0.1 -::1",
            "port 0",
            "daemonize yes",
            "pidfile " + directory + "/run/redis.pid",
            "logfile " + directory + "/log/redis.log",
            "unixsocket " + directory + "/run/redis.sock",
            "unixsocketperm 770",
            "dir " + directory + "/data",
            "node-memory 512mb",
            "rename-command CONFIG s3cret",
            "rename-command FLUSHALL \"\"");

    assertThat(launched.output()).containsPattern(READY);
    assertThat(launched.exitCode()).isZero();
    MatchResult ready = READY.matcher(launched.output()).results().findFirst().orElseThrow();
    long pid = Long.parseLong(ready.group(2));
    Path socket = directory.resolve("run/redis.sock");
    Path log = directory.resolve("log/redis.log");
    try {
      assertThat(ready.group(1)).as("port 0 is no port").isEqualTo(socket.toString());
      assertThat(directory.resolve("run/redis.pid")).hasContent(pid + "\n");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
          .isEqualTo("rwxrwx---");
      assertThat(ask(socket, "CLIENT INFO"))
          .contains(" addr=" + socket + ":0 laddr=" + socket + ":0 ", " flags=U ");
      assertThat(ask(socket, "INFO server"))
          .contains("tcp_port:0", "listener1:name=unix,bind=" + socket);
      assertThat(ask(socket, "CONFIG GET port")).startsWith("-ERR unknown command 'CONFIG'");
      assertThat(ask(socket, "FLUSHALL")).startsWith("-ERR unknown command 'FLUSHALL'");
      assertThat(ask(socket, "S3CRET GET port")).isEqualTo("*2\r\n$4\r\nport\r\n$1\r\n0\r\n");
      assertThat(ask(socket, "EVAL \"return redis.call('flushall')\" 0"))
          .startsWith("-ERR Unknown Redis command called from script");
      Files.move(log, directory.resolve("log/old"));
    } finally {
      stop(pid);
    }
    assertThat(log).as("the log is written anew after it was moved").isNotEmptyFile();
    assertThat(directory.resolve("run")).isEmptyDirectory();
  }

  @Test
  void saysWhyItDoesNotStartInTheBackground() throws IOException {
    Program.Result launched =
        launch("daemonize yes", "port 0", "unixsocket " + directory, "dir " + directory + "/data");

    assertThat(launched.output())
        .contains("cannot listen on " + directory + ": it is not a socket");
    assertThat(launched.exitCode()).isEqualTo(1);
  }

  @Test
  void renamesCommandsForClientsAndNotAmongNodes() throws IOException {
    try (RondoProcess node =
            RondoProcess.start("--rename-command", "GET", "fetch", "--rename-command", "KEYS", "");
        RawClient client = node.connect()) {
      client.call("SET", "k", "v");

      assertThat(client.call("FETCH", "k").string()).isEqualTo("v");
      assertThat(client.call("GET", "k").isError()).isTrue();
      assertThat(client.call("KEYS", "*").isError()).isTrue();
      assertThat(client.call("COMMAND", "INFO", "keys").children().getFirst().isNull()).isTrue();
      assertThat(client.call("MULTI").string()).isEqualTo("OK");
      client.call("fetch", "k");
      assertThat(client.call("EXEC").children().getFirst().string()).isEqualTo("v");
    }
  }
}
