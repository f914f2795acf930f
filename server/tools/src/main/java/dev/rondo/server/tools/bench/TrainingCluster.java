package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three nodes on loopback, each in a process that the launcher starts. A random password and secret
 * keep other users of the machine out, because a package's installation runs them as root.
 */
final class TrainingCluster implements AutoCloseable {
  private static final int NODES = 3;
  private static final int POLL_MILLIS = 200;
  private static final int LIMIT_MILLIS = 180_000;
  private static final int LOG_LINES = 30;

  final List<ServerAddress> addresses;

  private final Path launcher;
  private final Path directory;
  private final List<String> javaOptions;
  private final String secret = UUID.randomUUID().toString();
  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();

  /**
   * @param javaOptions for each node
   */
  TrainingCluster(Path launcher, Path directory, List<String> javaOptions, RandomGenerator random)
      throws IOException {
    this.launcher = launcher;
    this.directory = directory;
    this.javaOptions = javaOptions;
    int first = FreePorts.range(2 * NODES, random);
    this.addresses =
        IntStream.range(first, first + NODES)
            .mapToObj(port -> new ServerAddress("127.0.0.1", port, "", secret, null, 30_000))
            .toList();
  }

  void startAll() throws IOException, InterruptedException {
    for (int node = 0; node < NODES; node++) {
      start(node);
    }
    awaitAllUp();
  }

  void start(int node) throws IOException {
    int port = addresses.get(node).port();
    ProcessBuilder builder = new ProcessBuilder(launcher.toString(), "server");
    builder
        .environment()
        .putAll(
            Map.of(
                "RONDO_JAVA_OPTS",
                javaOptions.get(node),
                "RONDO_BIND",
                "127.0.0.1",
                "RONDO_PORT",
                Integer.toString(port),
                "RONDO_ADMIN_PORT",
                Integer.toString(port + NODES),
                "RONDO_SEEDS",
                addresses.stream().map(Object::toString).collect(Collectors.joining(",")),
                "RONDO_DIR",
                "node-" + node,
                "RONDO_NODE_MEMORY",
                "512mb",
                "RONDO_CLUSTER_REQUEST_TIMEOUT",
                "10000", // the machine may be busy
                "RONDO_REQUIREPASS",
                secret,
                "RONDO_CLUSTER_SECRET",
                secret));
    builder
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(logOf(node).toFile());
    processes.put(node, builder.start());
  }

  void awaitAllUp() throws IOException, InterruptedException {
    int polls = 0;
    while (!addresses.stream().allMatch(TrainingCluster::seesAllUp)) {
      int node = polls++ % NODES;
      if (processOf(node).waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        throw failure(node, "has stopped");
      } else if (polls > LIMIT_MILLIS / POLL_MILLIS) {
        throw failure(node, "does not form a cluster");
      }
    }
  }

  private static boolean seesAllUp(ServerAddress node) {
    try (RedisConnection connection = RedisConnection.open(node.withTimeout(2000))) {
      int up = 0;
      for (RedisValue member : connection.call("CLUSTER", "MEMBERS").items()) {
        up += String.valueOf(member.fields().get("state")).equals("up") ? 1 : 0;
      }
      return up == NODES;
    } catch (IOException stillStarting) {
      return false;
    }
  }

  /** Shuts a node down gracefully, and waits until its process has ended. */
  void stop(int node) throws IOException, InterruptedException {
    Process process = processOf(node);
    if (!process.isAlive()) {
      throw failure(node, "has stopped");
    }
    process.destroy();
    if (!process.waitFor(LIMIT_MILLIS, TimeUnit.MILLISECONDS)) {
      throw failure(node, "does not stop");
    }
  }

  private Process processOf(int node) {
    return Objects.requireNonNull(processes.get(node));
  }

  private Path logOf(int node) {
    return directory.resolve("node-" + node + ".log");
  }

  private IOException failure(int node, String what) throws IOException {
    List<String> log = Files.readAllLines(logOf(node));
    List<String> end = log.subList(Math.max(0, log.size() - LOG_LINES), log.size());
    return new IOException(
        "a training node " + what + ". Its log ends with:\n" + String.join("\n", end));
  }

  /** Kills the nodes; from any thread. */
  @Override
  public void close() {
    for (Process process : processes.values()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }
}
