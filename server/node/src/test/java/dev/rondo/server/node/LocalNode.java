package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.tools.cli.RondoCli;
import dev.rondo.storage.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A whole node in the process of the test, with a machine's clock that the test can set. */
public final class LocalNode implements AutoCloseable {
  private static final int FIRST_PORT = 7_500;
  private static final int PORTS = 2_400;
  private static final int BUS_OFFSET = 10_000;
  private static final Set<Integer> TAKEN = ConcurrentHashMap.newKeySet();

  /**
   * On a busy machine, a node may stand still for half a second. If it were then suspected, it
   * would miss administrative commands, messages and backups. One that stops is suspected at once.
   */
  private static final String ACCEPTABLE_PAUSE_MILLIS = "5000";

  public final int port = freePort();
  final int adminPort = freePort();
  private final Path directory;
  private List<String> options = List.of();
  private @Nullable RondoServer server;
  private volatile Duration clockOffset = Duration.ZERO;

  /** What a command of the command line printed, and its exit status. */
  record Ran(int status, String out, String err) {}

  public LocalNode(Path parent) {
    directory = parent.resolve(Integer.toString(port));
  }

  /** Polls rarely, because a question to a whole node is expensive. */
  public static ConditionFactory await() {
    return Patience.await().pollInterval(Duration.ofMillis(100));
  }

  /** Stops nodes at the same time. A parallel stream would wait for the threads of other tests. */
  static void stopAll(List<LocalNode> nodes) {
    nodes.stream()
        .map(node -> CompletableFuture.runAsync(node::stop, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** A port that is free, and whose bus port and direct port are. */
  public static int freePort() {
    return ThreadLocalRandom.current()
        .ints(PORTS, FIRST_PORT, FIRST_PORT + PORTS)
        .filter(TAKEN::add)
        .filter(port -> isFree(port) && isFree(port + BUS_OFFSET) && isFree(port + 2 * BUS_OFFSET))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  public String address() {
    return "127.0.0.1:" + port;
  }

  /** A file of the audit log. */
  String audited(String name) throws IOException {
    return Files.readString(directory.resolve("audit").resolve(name + ".log"));
  }

  void clockOffset(Duration offset) {
    clockOffset = offset;
  }

  /** Sets the options of every start. */
  LocalNode with(String... always) {
    options = List.of(always);
    return this;
  }

  /** Starts the node, or starts it again, with these options besides. */
  public LocalNode start(String... once) throws IOException {
    close();
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--bind",
                "127.0.0.1",
                "--port",
                "" + port,
                "--admin-port",
                "" + adminPort,
                "--dir",
                directory.toString(),
                "--node-memory",
                "448mb",
                "--min-free-disk",
                "1mb",
                "--io-threads",
                "1",
                "--shutdown-drain-time",
                "0",
                "--warm-up-time",
                "0",
                "--cluster-acceptable-pause",
                ACCEPTABLE_PAUSE_MILLIS,
                "--slow-node-delay",
                "0"));
    flags.addAll(options);
    flags.addAll(List.of(once));
    if (!flags.contains("--cluster-secret")) {
      flags.addAll(List.of("--cluster-secret", "of the tests"));
    }
    server =
        RondoServer.start(
            new ConfigSources(Map.of(), flags).resolve(), () -> Instant.now().plus(clockOffset));
    return this;
  }

  /** Runs a command of the command line against this node. */
  Ran rondo(String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line =
        RondoCli.create(
            _ -> {
              throw new IOException("no node is started here");
            },
            Map.of());
    int status =
        line.setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(
                Stream.concat(
                        Stream.of(words), Stream.of("--port", "" + port, "--timeout", "60000"))
                    .toArray(String[]::new));
    return new Ran(status, out.toString(), err.toString());
  }

  /** Sends inline commands over one connection, and returns all replies. */
  public String send(String... commands) throws IOException {
    return send(Stream.of(commands));
  }

  public String send(Stream<String> commands) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        BufferedReader in =
            new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
      socket.setSoTimeout(60_000);
      CompletableFuture<String> replies =
          CompletableFuture.supplyAsync(
              () -> in.lines().collect(Collectors.joining("\n")), Thread::startVirtualThread);
      PrintWriter out = new PrintWriter(socket.getOutputStream(), false, UTF_8);
      Stream.concat(commands, Stream.of("QUIT")).forEach(command -> out.print(command + "\r\n"));
      out.flush();
      return replies.join();
    }
  }

  @Override
  public void close() {
    stop();
  }

  @Nullable String refusal() {
    return Objects.requireNonNull(server).refusal();
  }

  void awaitShutdown() throws InterruptedException {
    Objects.requireNonNull(server).awaitShutdown();
  }

  /** As SIGTERM does. */
  void stopInTurn() throws InterruptedException {
    Objects.requireNonNull(server).awaitTurnToStop();
    stop();
  }

  public void stop() {
    if (server != null) {
      server.shutdown();
      server = null;
    }
  }
}
