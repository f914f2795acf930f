package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Prerequisites;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node on a host that gives it little, and what a killed node leaves there. */
@EnabledOnOs(OS.LINUX)
class HostLimitsTest {

  private static final int MAX_OPEN_FILES = 600;

  @BeforeEach
  void requireServer() {
    RondoProcess.requirePackaged();
  }

  @Test
  void clientsLeaveEnoughOpenFilesForTheNode() {
    List<String> withFewFiles =
        List.of("bash", "-c", "ulimit -n " + MAX_OPEN_FILES + "; exec \"$@\"", "bash");
    try (RedisUnderTest server =
        RondoProcess.startIn(withFewFiles, RondoProcess.jvmOptions("256m"))) {
      List<RawClient> clients = new ArrayList<>();
      try (RawClient client = server.connect()) {
        assertThat(client.call("CONFIG", "GET", "maxclients").encode()).contains("\r\n300\r\n");
        assertThat(server.outputTail(10_000)).contains("maxclients has been reduced to 300");
        assertThat(client.call("CONFIG", "SET", "maxclients", "301").encode())
            .contains("The operating system is not able to handle the specified number of clients");
        while (isServed(server, clients)) {}
        assertThat(clients).hasSizeGreaterThan(250).hasSizeLessThanOrEqualTo(300);
        assertThat(client.call("SET", "k", "v")).isEqualTo(Reply.line("+OK"));
        assertThat(client.call("SAVE")).isEqualTo(Reply.line("+OK"));
      } finally {
        clients.forEach(RawClient::close);
      }
    }
  }

  private static boolean isServed(RedisUnderTest server, List<RawClient> clients) {
    RawClient client = server.connect();
    clients.add(client);
    try {
      return client.call("PING").equals(Reply.line("+PONG"));
    } catch (UncheckedIOException _) {
      return false; // refused and closed before the request was sent
    }
  }

  @Test
  void killedNodesLeaveNothingInTheTemporaryDirectory(@TempDir Path temporary) throws IOException {
    List<String> options = new ArrayList<>(RondoProcess.jvmOptions("256m"));
    options.add("-Djava.io.tmpdir=" + temporary);
    options.add("-Djava.library.path=" + temporary); // so that they unpack their libraries

    try (RedisUnderTest one = RondoProcess.start(options);
        RedisUnderTest other = RondoProcess.start(options)) {
      one.restart();
      for (RedisUnderTest node : List.of(one, other)) {
        try (RawClient client = node.connect()) {
          assertThat(client.call("EVAL", "return 1", "0").integer()).isEqualTo(1);
        }
      }
    }
    assertThat(temporary).isEmptyDirectory();
  }

  /** Opening a named pipe blocks until it has a reader, as a log does that is stuck. */
  @Test
  void aStuckLogStopsNoClientAndLosesNoLineAtTheEnd(@TempDir Path directory) throws IOException {
    Prerequisites.requireProgram("mkfifo");
    Path log = directory.resolve("log");
    Path pidFile = directory.resolve("pid");
    String options = "--loglevel warning --logfile %s --pidfile %s".formatted(log, pidFile);
    try (RondoProcess node = RondoProcess.start(options.split(" "));
        RawClient client = node.connect()) {
      Files.delete(log);
      assertThat(Program.run(Duration.ofSeconds(60), "", List.of("mkfifo", "" + log)).exitCode())
          .isZero();
      client.call("CONFIG", "SET", "maxclients", "1");
      try (RawClient refused = node.connect()) {
        assertThat(refused.readToEnd()).contains("max number of clients");
      }
      assertThat(client.call("PING")).isEqualTo(Reply.line("+PONG"));

      client.send("SHUTDOWN");
      Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !Files.exists(pidFile));
      try (RandomAccessFile pipe = new RandomAccessFile(log.toFile(), "rw");
          FileInputStream lines = new FileInputStream(pipe.getFD())) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !node.isAlive());
        byte[] written = new byte[lines.available()];
        pipe.readFully(written);
        assertThat(written).asString().contains("event=maxclients-reached");
      }
    }
  }

  /** luajava's own loader needs this path, which another user may have taken. */
  @Test
  void scriptsNeedNoFixedPathInTheTemporaryDirectory(@TempDir Path temporary) throws IOException {
    Files.createFile(temporary.resolve("libgdx" + System.getProperty("user.name")));
    List<String> options = new ArrayList<>(RondoProcess.jvmOptions("256m"));
    options.add("-Djava.io.tmpdir=" + temporary);

    try (RedisUnderTest node = RondoProcess.start(options);
        RawClient client = node.connect()) {
      assertThat(client.call("EVAL", "return 7", "0").encode()).isEqualTo(":7\r\n");
    }
  }

  /** RocksDB's library is unpacked already, so only Lua's lacks a directory. */
  @Test
  void aNodeThatCannotRunScriptsSaysSoAtItsStart(@TempDir Path temporary) {
    List<String> options = new ArrayList<>(RondoProcess.jvmOptions("256m"));
    options.add("-Djava.io.tmpdir=" + temporary);

    try (RedisUnderTest node = RondoProcess.startIn(withVolume(temporary, "noexec"), options);
        RawClient client = node.connect()) {
      assertThat(node.outputTail(10_000))
          .contains("this node cannot run scripts or functions: Lua cannot be loaded");
      assertThat(client.call("SET", "k", "v")).isEqualTo(Reply.line("+OK"));
    }
  }

  /** Runs a command while a directory is a volume of its own, with these mount options. */
  private static List<String> withVolume(Path directory, String options) {
    Prerequisites.requireProgram("unshare");
    Prerequisites.requireProgram("mount");
    Prerequisites.require(
        Program.run(Duration.ofSeconds(60), "", List.of("unshare", "-rm", "true")).exitCode() == 0,
        "this user may not create mount namespaces");
    return List.of(
        "unshare",
        "-rm",
        "sh",
        "-c",
        "mount -t tmpfs -o " + options + " none \"$0\" && exec \"$@\"",
        directory.toString());
  }

  private static Program.Result launch(String command, Path temporary, String options, Path data) {
    List<String> line = new ArrayList<>(withVolume(temporary, options));
    line.addAll(
        List.of(
            "env", "JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=" + temporary, "../scripts/rondo", command));
    line.addAll(List.of("--port", "0", "--dir", data.toString()));
    return Program.run(Duration.ofSeconds(60), "", line);
  }

  @Test
  void saysWhatIsMissingWhenNoLibraryCanBeLoaded(@TempDir Path temporary) {
    Program.Result result = launch("server", temporary, "noexec", temporary);
    assertThat(result.output())
        .contains("rondo: RocksDB cannot be loaded: ", "a temporary directory from which");
    assertThat(result.exitCode()).isEqualTo(1);
  }

  @Test
  void aFullTemporaryDirectoryIsAvoidedOrNamed(@TempDir Path temporary, @TempDir Path data) {
    assertThat(launch("jvm-options", temporary, "size=8m", data).output())
        .contains("-Djava.io.tmpdir=" + data);
    assertThat(launch("server", temporary, "size=8m", temporary).output())
        .contains("rondo: RocksDB cannot be unpacked to " + temporary)
        .doesNotContain("\tat ");
  }

  @Test
  void aSmallVolumeTakesDataUntilTheReplyNamesTheSetting(@TempDir Path volume) {
    try (RondoProcess node =
            RondoProcess.startIn(
                withVolume(volume, "size=200m"),
                RondoProcess.jvmOptions("256m"),
                "--dir",
                volume + "/data",
                "--min-free-disk",
                "1gb");
        RawClient client = node.connect()) {
      assertThat(client.call("SET", "k", "v")).isEqualTo(Reply.line("+OK"));

      Path inside = Path.of("/proc/" + node.pid() + "/root" + volume);
      long bytes = inside.toFile().getUsableSpace() - (10 << 20);
      Program.run(
          Duration.ofMinutes(1), "", List.of("fallocate", "-l", "" + bytes, inside + "/other"));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(client.call("SET", "k", "v").encode())
                  .contains("MISCONF", "min-free-disk"));
    }
  }

  /** Java warns on standard output, for instance of a container's limits. */
  @Test
  void theLauncherTakesNoLineOfJavasLogForAnOption() {
    Program.Result result =
        Program.run(
            Duration.ofSeconds(60),
            "",
            List.of(
                "env",
                "JDK_JAVA_OPTIONS=-Xlog:gc -XX:TieredStopAtLevel=1",
                "../scripts/rondo",
                "server",
                "--port",
                "0",
                "--dir",
                "/dev/null/data"));

    assertThat(result.output()).containsPattern("rondo: .*/dev/null").doesNotContain("main class");
  }

  @Test
  void theEventLoopsLibraryIsPackagedForEveryProcessor() throws IOException {
    try (Stream<Path> packaged = Files.list(RondoProcess.libDirectory())) {
      assertThat(packaged.map(file -> file.getFileName().toString()))
          .anyMatch(name -> name.matches("netty-transport-native-epoll-.*-linux-x86_64.jar"))
          .anyMatch(name -> name.matches("netty-transport-native-epoll-.*-linux-aarch_64.jar"));
    }
  }

  /** An unusual heap forces a new process, so no later node inherits the limit on files. */
  @Test
  void theDoctorFindsAStoreThatCannotWrite() {
    Prerequisites.requireProgram("prlimit");
    try (RondoProcess node =
            RondoProcess.start(RondoProcess.jvmOptions("256m"), "--min-free-disk", "1mb");
        RawClient writer = node.connect()) {
      Program.Result limited =
          Program.run(
              Duration.ofMinutes(1), "", List.of("prlimit", "--pid", "" + node.pid(), "--fsize=0"));
      assertThat(limited.exitCode()).as(limited.output()).isZero();
      writer.send("SET", "k", "v");
      writer.endOutput();
      assertThat(writer.readToEnd()).doesNotContain("OK");

      // after the failure, each event loop closes the connections of its next replies
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .ignoreException(UncheckedIOException.class)
          .untilAsserted(() -> {
            try (RawClient client = node.connect()) {
              assertThat(client.call("DOCTOR", "VERDICT").text())
                  .contains("\"status\":\"critical\"", "\"finding\":\"writes-refused\"");
            }
          });
    }
  }
}
