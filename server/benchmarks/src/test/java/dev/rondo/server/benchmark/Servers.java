package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.BenchReport;
import dev.rondo.server.tools.bench.DiscoveredRoutes;
import dev.rondo.server.tools.bench.Routes;
import dev.rondo.server.tools.bench.SessionEvents;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.client.NettyConnectionLoop;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.server.tools.client.ServerInfo;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One side of a comparison: a node, a cluster, or Redis with its replicas.
 *
 * @param processes the address of each
 * @param entries where clients connect
 * @param directory has a directory for each process, numbered from 1, as in scripts/cluster
 */
record Servers(
    String name,
    List<ServerAddress> processes,
    List<ServerAddress> entries,
    boolean hasClusterClients,
    Path directory) {
  static final String PREFIX = "rondo-bench:";
  static final int CLIENTS = 48;

  static List<ServerAddress> addresses(int firstPort, int count) {
    return IntStream.range(firstPort, firstPort + count)
        .mapToObj(port -> new ServerAddress("127.0.0.1", port, "", "", null, 30_000))
        .toList();
  }

  static String list(List<ServerAddress> addresses) {
    return addresses.stream().map(Object::toString).collect(Collectors.joining(","));
  }

  Servers through(String otherName, List<ServerAddress> otherEntries) {
    return new Servers(otherName, processes, otherEntries, false, directory);
  }

  Servers withClusterClients() {
    return new Servers(name + ", cluster clients", processes, entries, true, directory);
  }

  int port() {
    return entries.getFirst().port();
  }

  RedisValue call(String... words) throws IOException {
    return call(entries.getFirst(), words);
  }

  static RedisValue call(ServerAddress server, String... words) throws IOException {
    try (RedisConnection connection = RedisConnection.open(server)) {
      return connection.call(words);
    }
  }

  static ServerInfo info(ServerAddress server) throws IOException {
    try (RedisConnection connection = RedisConnection.open(server)) {
      return ServerInfo.ask(connection);
    }
  }

  String info(String field) throws IOException {
    return info(entries.getFirst()).text(field);
  }

  CpuTime cpu() {
    try {
      return CpuTime.of(this);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds up all series of a metric on the nodes to which clients connect. */
  double metric(String metric) throws IOException {
    Pattern series = Pattern.compile("(?m)^" + metric + "(?:\\{.*})? (\\S+)$");
    double sum = 0;
    for (ServerAddress node : entries) {
      sum +=
          series
              .matcher(adminPage(node, "/metrics"))
              .results()
              .mapToDouble(match -> Double.parseDouble(match.group(1)))
              .reduce(Double::sum)
              .orElseThrow(() -> new IOException(node + " has no metric " + metric));
    }
    return sum;
  }

  /** Fails if the page has an error status. */
  static String adminPage(ServerAddress node, String path) throws IOException {
    RedisValue port = call(node, "CONFIG", "GET", "admin-port").items().get(1);
    URLConnection page =
        URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
    page.setReadTimeout(node.timeoutMillis());
    try (InputStream in = page.getInputStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** The process id; 0 for a server that was stopped or has yet to start. */
  long pid(int index) {
    return numberIn(directory.resolve((index + 1) + "/pid"), "");
  }

  /** Adds up a field of a file in /proc over all processes. */
  long proc(String file, String field) {
    return IntStream.range(0, processes.size()).mapToLong(i -> proc(pid(i), file, field)).sum();
  }

  /** Returns 0 for a process that has ended. */
  static long proc(long pid, String file, String field) {
    return numberIn(Path.of("/proc/" + pid, file), field + ":");
  }

  private static long numberIn(Path file, String label) {
    try {
      Matcher number =
          Pattern.compile("(?m)^" + label + "\\s*(\\d+)").matcher(Files.readString(file));
      return number.find() ? Long.parseLong(number.group(1)) : 0;
    } catch (IOException processHasEnded) {
      return 0;
    }
  }

  /** The matches of a pattern in the logs of all processes. */
  List<MatchResult> logged(String pattern) throws IOException {
    List<MatchResult> matches = new ArrayList<>();
    for (int i = 1; i <= processes.size(); i++) {
      String log = new String(Files.readAllBytes(directory.resolve(i + "/log")), UTF_8);
      Pattern.compile(pattern).matcher(log).results().forEach(matches::add);
    }
    return matches;
  }

  /** The size of a directory of the average process, without the disk reserve. */
  double megabytes(String subdirectory) {
    return IntStream.rangeClosed(1, processes.size())
            .mapToLong(i -> bytesOf(directory.resolve(i + "/" + subdirectory).toFile()))
            .average()
            .orElseThrow()
        / (1 << 20);
  }

  /** Unlike Files.walk, this tolerates a node that deletes files meanwhile. */
  static long bytesOf(File file) {
    File[] children = file.listFiles(child -> !child.getName().equals("RESERVE"));
    return children == null ? file.length() : Stream.of(children).mapToLong(Servers::bytesOf).sum();
  }

  void fill(Workload workload) throws IOException {
    try (Routes routes = routes(CLIENTS);
        NettyConnectionLoop loop = new NettyConnectionLoop()) {
      new Bench(loop, routes, workload, Bench.Load.of(CLIENTS, CLIENTS, 0, Duration.ZERO)).fill();
    }
  }

  /** A rate of 0 is a closed loop. */
  Result measure(Workload workload, int rate, double seconds) throws IOException {
    Duration duration = Duration.ofMillis(Math.round(1000 * seconds));
    return measure(workload, Bench.Load.of(CLIENTS, CLIENTS, rate, duration));
  }

  Result measure(Workload workload, Bench.Load load) throws IOException {
    return measure(workload, load, false);
  }

  /**
   * @param waits whether {@code WAIT 1} follows each write
   */
  @SuppressWarnings("try") // the subscribers only need to exist
  Result measure(Workload workload, Bench.Load load, boolean waits) throws IOException {
    try (Routes routes = routes(load.clients());
        NettyConnectionLoop loop = new NettyConnectionLoop();
        SessionEvents _ = new SessionEvents(workload, entries, Benchmark::progress)) {
      var period =
          new Bench.Period() {
            long beganNanos;
            long endedNanos;
            CpuTime after;

            @Override
            public void began() {
              beganNanos = loop.nanos();
            }

            @Override
            public void ended() {
              endedNanos = loop.nanos();
              after = cpu();
            }
          };
      CpuTime before = cpu();
      BenchReport report =
          new Bench(waits ? new WaitingLoop(loop) : loop, routes, workload, load)
              .measure(_ -> {}, period);
      return new Result(report, period.endedNanos - period.beganNanos, before, period.after);
    }
  }

  Routes routes(int clients) throws IOException {
    return hasClusterClients
        ? DiscoveredRoutes.ofCluster(entries, Benchmark::progress)
        : Routes.plain(entries, clients);
  }

  @Override
  public String toString() {
    return name;
  }
}
