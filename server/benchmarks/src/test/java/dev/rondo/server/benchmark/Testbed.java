package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.load.Load;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.FreePorts;
import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The processes of one benchmark, which end with it. Nodes are started by the launcher, with a
 * trained class archive and no further JVM options, as in an installation.
 */
final class Testbed implements AutoCloseable {
  static final Path ROOT = WorkingTree.ROOT;
  static final Path RONDO = ROOT.resolve("scripts/rondo");
  static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
  static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The WAN proxy of scripts/cluster listens on this many bus ports. */
  private static final int WAN_PORTS = 100;

  private static final Duration LIMIT = Duration.ofMinutes(15);

  private final Path directory = Files.createTempDirectory("rondo-benchmark");
  private final List<String> nodeOptions;
  private final List<Process> children = new CopyOnWriteArrayList<>();
  private final Set<String> products = new TreeSet<>();
  private final Thread atExit = new Thread(this::cleanUp);
  private final Map<ServerAddress, List<Object>> commands = new HashMap<>();
  private int nextPort;

  /** The build of the nodes that start next; null for this working tree. */
  String jars;

  /** How long a program may run. */
  Duration runLimit = Duration.ofHours(1);

  String javaOptions = System.getenv().getOrDefault("RONDO_JAVA_OPTS", "");

  private static final List<String> REDIS_SETTINGS =
      List.of("save \"\"", "appendonly yes", "appendfsync everysec", "repl-diskless-sync-delay 0");

  interface Condition {
    boolean holds() throws IOException;
  }

  /**
   * @param firstPort 0 for free ports
   */
  Testbed(int firstPort, String jars, List<String> nodeOptions) throws IOException {
    this.jars = jars;
    this.nextPort = firstPort;
    this.nodeOptions = nodeOptions;
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** Returns the first of some consecutive ports. */
  int ports(int count) throws IOException {
    if (nextPort == 0) {
      return FreePorts.range(count, new SplittableRandom());
    }
    nextPort += count;
    return nextPort - count;
  }

  Servers node(String name, Object... options) throws Exception {
    train();
    Servers node = servers(name, ports(2), 1);
    Path home = node.directory().resolve("1");
    serve(
        node,
        0,
        RONDO,
        "server",
        "--admin-port",
        node.port() + 1,
        "--backup-dir",
        home.resolve("backup"),
        "--node-memory",
        "2gb",
        List.of(options),
        nodeOptions);
    return node;
  }

  /** Starts nodes on consecutive ports, each with the options for its index. */
  Servers nodes(int firstPort, int count, IntFunction<List<?>> options) throws Exception {
    train();
    Servers nodes = servers("Rondo", firstPort, count);
    for (int i = 0; i < count; i++) {
      serve(nodes, i, RONDO, "server", "--node-memory", "2gb", options.apply(i), nodeOptions);
    }
    return nodes;
  }

  /**
   * Starts a cluster, and leaves the next port free for a node that joins.
   *
   * @param shape options of {@code scripts/cluster start}
   */
  Servers cluster(int nodes, List<?> shape, Object... options) throws Exception {
    train();
    Benchmark.progress("starting " + nodes + " nodes");
    Servers cluster =
        servers("Rondo", ports(shape.contains("--wan-delay") ? WAN_PORTS : nodes + 1), nodes);
    run(
        ROOT.resolve("scripts/cluster"),
        "start",
        nodes,
        "--dir",
        cluster.directory(),
        "--port",
        cluster.port(),
        shape,
        "--",
        "--node-memory",
        "2gb",
        List.of("--backup-dir", cluster.directory().resolve("backup")),
        List.of(options),
        nodeOptions);
    products.add(Servers.info(cluster.entries().getFirst()).product());
    return cluster;
  }

  /** A node or a cluster. */
  Servers rondo(int nodes) throws Exception {
    return nodes == 1 ? node("Rondo") : cluster(nodes, List.of());
  }

  /** The client port of the coordinator of a range in CLUSTER RANGES. */
  static long masterPort(RedisValue range) throws IOException {
    return range.items().get(3).items().getFirst().items().get(3).number();
  }

  /** As {@link #rondo(int)}, from the jars of another build. */
  Servers otherRondo(int nodes, String otherJars) throws Exception {
    String own = jars;
    jars = otherJars;
    try {
      Servers other = rondo(nodes);
      return other.through("the other build", other.entries());
    } finally {
      jars = own;
    }
  }

  /** Runs a command of scripts/cluster. */
  void control(Servers cluster, Object... command) throws Exception {
    run(ROOT.resolve("scripts/cluster"), List.of(command), "--dir", cluster.directory());
  }

  /** Waits until the other nodes have recovered so far that this one may stop. */
  void awaitMayStop(Servers cluster, int index) throws Exception {
    run("nice", RONDO, "doctor", "--port", cluster.port() + index, "--may-stop=self", "--wait");
  }

  /** The jars of another build are used as they are. */
  private void train() throws Exception {
    if (jars == null) {
      run(RONDO, "prepare", "--if-needed");
    }
  }

  Servers redis(int replicas, Object... options) throws Exception {
    Servers redis = servers("Redis", ports(1 + replicas), 1 + replicas);
    for (int i = 0; i <= replicas; i++) {
      configure(redis, i, REDIS_SETTINGS, i == 0 ? "" : "replicaof 127.0.0.1 " + redis.port());
      startRedis(redis, i, options);
    }
    await("Redis's replicas", () -> onlineReplicas(redis.entries().getFirst()) == replicas);
    return redis.through("Redis", redis.entries().subList(0, 1));
  }

  /** Redis Cluster with three masters, each with two replicas, for cluster clients. */
  Servers redisCluster() throws Exception {
    Servers redis = servers("Redis Cluster", ports(9), 9);
    for (int i = 0; i < redis.processes().size(); i++) {
      configure(redis, i, REDIS_SETTINGS, "cluster-enabled yes");
      startRedis(redis, i);
    }
    run(
        "redis-cli",
        "--cluster",
        "create",
        redis.processes(),
        "--cluster-replicas",
        2,
        "--cluster-yes");
    List<ServerAddress> masters = redis.processes().subList(0, 3);
    for (ServerAddress master : masters) {
      await(
          "Redis Cluster",
          () ->
              onlineReplicas(master) == 2
                  && Servers.call(master, "CLUSTER", "INFO")
                      .toString()
                      .contains("cluster_state:ok"));
    }
    return new Servers(redis.name(), redis.processes(), masters, true, redis.directory());
  }

  static long onlineReplicas(ServerAddress master) throws IOException {
    return Servers.info(master).fields().values().stream()
        .filter(value -> value.matches(".*state=online.*lag=[01]\\b.*"))
        .count();
  }

  Servers sentinels(Servers redis, int downAfterMillis) throws Exception {
    Servers sentinels = servers("Sentinel", ports(3), 3);
    for (int i = 0; i < 3; i++) {
      configure(
          sentinels,
          i,
          "sentinel monitor mymaster 127.0.0.1 " + redis.port() + " 2",
          "sentinel down-after-milliseconds mymaster " + downAfterMillis,
          "sentinel failover-timeout mymaster 10000");
      startRedis(sentinels, i, "--sentinel");
    }
    return sentinels;
  }

  /** Waits until each of Redis's Sentinels knows both replicas and the other Sentinels. */
  static void awaitSentinels(List<ServerAddress> sentinels) throws Exception {
    for (ServerAddress sentinel : sentinels) {
      await(
          "the Sentinels",
          () -> Servers.info(sentinel).text("master0").contains("slaves=2,sentinels=3"));
    }
  }

  private static void configure(Servers redis, int index, Object... lines) throws IOException {
    Files.write(homeOf(redis, index).resolve("conf"), words(lines));
  }

  /** Starts a single node or a Redis again after it was killed. */
  void restart(Servers servers, int index) throws Exception {
    serve(servers, index, commands.get(servers.processes().get(index)));
  }

  private void startRedis(Servers redis, int index, Object... options) throws Exception {
    serve(redis, index, "redis-server", homeOf(redis, index).resolve("conf"), List.of(options));
  }

  private Servers servers(String name, int port, int count) throws IOException {
    List<ServerAddress> addresses = Servers.addresses(port, count);
    return new Servers(name, addresses, addresses, false, newDirectory());
  }

  Path newDirectory() throws IOException {
    return Files.createTempDirectory(directory, "");
  }

  private static Path homeOf(Servers servers, int index) throws IOException {
    return Files.createDirectories(servers.directory().resolve(Integer.toString(index + 1)));
  }

  private void serve(Servers servers, int index, Object... command) throws Exception {
    ServerAddress address = servers.processes().get(index);
    commands.put(address, List.of(command));
    Path home = homeOf(servers, index);
    Path data = Files.createDirectories(home.resolve("data"));
    List<?> place = List.of("--bind", address.host(), "--port", address.port(), "--dir", data);
    Process process =
        launch(
            new ProcessBuilder(words(List.of(command), place))
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile()));
    Files.writeString(home.resolve("pid"), Long.toString(process.pid()));
    // The process id ensures that no other server on this port gets the load.
    await(
        servers.name(),
        () ->
            !process.isAlive()
                || Servers.info(address).text("process_id").equals(Long.toString(process.pid())));
    if (!process.isAlive()) {
      throw new IOException(servers + " did not start:\n" + Files.readString(home.resolve("log")));
    }
    products.add(Servers.info(address).product());
  }

  /** Starts a program whose messages go to standard error. Lists among the words are flattened. */
  Process start(Object... command) throws IOException {
    return launch(
        new ProcessBuilder(words(command)).redirectError(ProcessBuilder.Redirect.INHERIT));
  }

  private Process launch(ProcessBuilder builder) throws IOException {
    // Otherwise scripts/cluster would rebuild the jars of running nodes after an edit.
    builder.environment().put("RONDO_LIB", jars == null ? ROOT + "/server/target/rondo/lib" : jars);
    builder.environment().put("RONDO_JAVA_OPTS", javaOptions);
    Process process = builder.start();
    children.add(process);
    return process;
  }

  /** Runs a program to its end or to the time limit, and returns its output. */
  String run(Object... command) throws IOException, InterruptedException {
    Process process = start("timeout", "--foreground", runLimit.toSeconds(), List.of(command));
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", words(command)) + " has failed\n" + output);
    }
    return output;
  }

  /** Runs a workload of scripts/dev/load, and returns its output. */
  String load(Object... arguments) throws Exception {
    return run(
            JAVA, "-XX:+UseSerialGC", "-cp", CLASS_PATH, Load.class.getName(), List.of(arguments))
        .strip();
  }

  /** Sends the requests that a workload of scripts/dev/load prints; returns redis-cli's summary. */
  String pipe(Servers servers, int database, Object... arguments) throws Exception {
    Process cli = start("redis-cli", "-p", servers.port(), "-n", database, "--pipe");
    Future<byte[]> output = Benchmark.inBackground(cli.getInputStream()::readAllBytes);
    try (OutputStream requests = cli.getOutputStream()) {
      new Load(words(arguments), InputStream.nullInputStream(), requests, 1).run();
    }
    String summary = new String(output.get(), UTF_8);
    if (cli.waitFor() != 0) {
      throw new IOException("redis-cli --pipe has failed: " + summary);
    }
    return summary;
  }

  static List<String> words(Object... words) {
    return Stream.of(words)
        .flatMap(word ->
            word instanceof List<?> list
                ? words(list.toArray()).stream()
                : Stream.of(word.toString()))
        .toList();
  }

  /** Polls a condition. A server that does not answer yet counts as false. */
  static void await(String what, Condition condition) throws IOException, InterruptedException {
    String lastFailure = "";
    for (long began = System.nanoTime(); System.nanoTime() - began < LIMIT.toNanos(); ) {
      try {
        if (condition.holds()) {
          return;
        }
      } catch (IOException e) {
        lastFailure = ": " + e.getMessage();
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
    throw new IOException("gave up waiting for " + what + lastFailure);
  }

  /** Sends SIGKILL to one process. */
  static void kill(Servers servers, int index) throws IOException {
    kill(homeOf(servers, index).resolve("pid"));
  }

  private static void kill(Path pidFile) throws IOException {
    if (Files.exists(pidFile)) {
      ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip())).ifPresent(Testbed::kill);
      Files.delete(pidFile);
    }
  }

  /** An orphan may stay a zombie, which Java counts as alive, so the wait is limited. */
  private static void kill(ProcessHandle process) {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    process.onExit().completeOnTimeout(process, 2, TimeUnit.SECONDS).join();
  }

  /** Kills servers, and deletes their data. */
  static void discard(Servers servers) throws IOException {
    discard(servers.directory());
  }

  /** Kills servers, and moves their logs and data to a directory that outlasts the benchmark. */
  static Path keep(Servers servers) throws IOException {
    killAll(servers.directory());
    return Files.move(
        servers.directory(), Files.createTempDirectory("rondo-kept").resolve("nodes"));
  }

  private static void killAll(Path servers) throws IOException {
    try (Stream<Path> homes = Files.list(servers)) {
      for (Path home : homes.toList()) {
        kill(home.resolve("pid"));
      }
    }
  }

  private static void discard(Path servers) throws IOException {
    killAll(servers);
    try (Stream<Path> files = Files.walk(servers)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private synchronized void cleanUp() {
    children.stream().filter(Process::isAlive).forEach(child -> kill(child.toHandle()));
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> all = Files.list(directory)) {
      for (Path servers : all.toList()) {
        discard(servers);
      }
      Files.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    cleanUp();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }

  @Override
  public String toString() {
    return "%d CPUs, with Java %d%s"
        .formatted(
            Runtime.getRuntime().availableProcessors(),
            Runtime.version().feature(),
            products.isEmpty() ? "" : ", " + String.join(" and ", products));
  }
}
