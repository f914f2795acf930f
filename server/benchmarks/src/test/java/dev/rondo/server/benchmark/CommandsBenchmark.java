package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.Routes;
import dev.rondo.server.tools.bench.SessionWorkload;
import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "commands",
    description = {
      "Single commands at full load, on one node or a cluster and on Redis. CPU time"
          + " and bytes are means, and include the background work after a round.",
      "Further tests: script (a rate limiter), session (the hashes of rondo bench),"
          + " and those of redis-benchmark -t.",
      CommandScenarios.HELP
    })
final class CommandsBenchmark extends Benchmark {
  @Option(names = "--rounds", description = "Measurements of each side.")
  int rounds = 3;

  @Option(names = "--seconds", description = "A round; four times as long for small, piped writes.")
  int seconds = 3;

  @Option(names = "--requests", description = "A round instead; four times as many in a pipeline.")
  Integer requests;

  @Option(names = "--clients", description = "Connections.")
  int clients = 50;

  @Option(names = "--bytes", description = "The length of a value.")
  int bytes = 2000;

  @Option(names = "--keys", description = "Different keys.")
  int keys = 600_000;

  @Option(names = "--pipelines", description = "Pipeline depths; empty for no table.")
  String pipelines = "1 16";

  @Option(names = "--tests", description = "The commands.")
  String tests = "get expire getex incr setex hgetall hset";

  @Option(names = "--cluster", description = "Three nodes, and Redis with two replicas.")
  boolean isCluster;

  @Option(names = "--direct", description = "The clients' node is the leaseholder of all keys.")
  boolean isDirect;

  @Option(names = "--single", description = "Compares the cluster with one node.")
  boolean isSingle;

  @Option(names = "--nodes", description = "Compares a cluster of this size with three nodes.")
  Integer nodes;

  @Option(names = "--against", description = "Compares the cluster with one of these jars.")
  String against;

  @Option(names = "--tls", description = "Encrypts the connections of redis-benchmark.")
  boolean isTls;

  @Option(names = "--scenarios", description = "Further measurements, after the table.")
  String scenarios = "";

  @Option(names = "--minutes", description = "For soak and churn (60), overload and crowded (5).")
  Integer minutes;

  @Option(names = "--warm-up", converter = OrZero.class, description = "Seconds of the first test.")
  int warmUp;

  @Option(
      names = "--warm-up-limit",
      converter = OrZero.class,
      description = "Waits only so many seconds for the JIT compiler, and leaves its CPU time out.")
  Integer limit;

  Testbed testbed;
  Side other;
  Side rondo;
  private String tag = "";

  @Override
  void run(Testbed given) throws Exception {
    testbed = given;
    require(
        pipelines.matches("[ ,]*([1-9]\\d{0,3}\\b[ ,]*)*"), "--pipelines needs positive numbers");
    require(
        isCluster || (!isSingle && !isDirect && nodes == null && against == null),
        "--direct, --single, --nodes and --against need --cluster");
    require(
        !isTls || (!isCluster && scenarios.isEmpty() && !tests.contains("session")),
        "--tls excludes --cluster, --scenarios and the test session");
    List<Step> further = listed(scenarios).stream().map(new CommandScenarios(this)::named).toList();
    if (!pipelines.isBlank()) {
      start();
      compare();
    }
    for (Step scenario : further) {
      scenario.run();
    }
  }

  /** Starts both sides, unless they are running. */
  void start() throws Exception {
    if (rondo != null) {
      return;
    }
    if (isTls) {
      startWithTls();
      return;
    }
    rondo = new Side("Rondo", testbed.rondo(isCluster ? Objects.requireNonNullElse(nodes, 3) : 1));
    testbed.jars = against == null ? jars : against;
    other =
        isSingle || nodes != null || against != null
            ? new Side(
                isSingle ? "one node" : "the other three nodes", testbed.rondo(isSingle ? 1 : 3))
            : new Side("Redis", testbed.redis(isCluster ? 2 : 0));
    testbed.jars = jars;
    if (isDirect) {
      // redis-benchmark --cluster of Redis 8 would change the slot of each key, and find none.
      try (Routes slots = rondo.servers.withClusterClients().routes(1)) {
        tag =
            IntStream.range(0, 1000)
                .mapToObj(i -> "{" + i + "}")
                .filter(
                    key -> slots.serverFor(0, key.getBytes(UTF_8)).port() == rondo.servers.port())
                .findFirst()
                .orElseThrow();
      }
    }
  }

  private void startWithTls() throws Exception {
    Path files = testbed.newDirectory().resolve("tls");
    testbed.run(Testbed.ROOT.resolve("scripts/certificates"), files, "server");
    Path ca = files.resolve("ca.crt");
    List<?> tls =
        List.of(
            List.of("--tls-cert-file", files.resolve("server.crt"), "--tls-auth-clients", "no"),
            List.of("--tls-key-file", files.resolve("server.key"), "--tls-ca-cert-file", ca));
    int first = testbed.ports(2);
    List<?> client = List.of("--tls", "--cacert", ca, "-p");
    other = new Side("Redis", testbed.redis(0, tls, "--tls-port", first), client, first);
    rondo =
        new Side("Rondo", testbed.node("Rondo", tls, "--tls-port", first + 1), client, first + 1);
  }

  private void compare() throws Exception {
    Table table =
        new Table(
            "test | pipeline",
            other + "/s",
            "Rondo/s | ratio | CPU time, µs | p50, ms | p99, ms | p99.9, ms | bytes to disk");
    for (String test : listed(tests)) {
      for (int pipeline : listed(pipelines).stream().map(Integer::valueOf).toList()) {
        // Small writes need longer until Rondo has written its table several times.
        int length = pipeline == 1 || test.matches("get|hgetall|setex") ? seconds : 4 * seconds;
        Rounds<Side, Result> runs = measure(List.of(other, rondo), test, pipeline, length);
        table.row(
            test,
            pipeline,
            Sample.number(runs.of(other, Result::throughput).median(), 0),
            Sample.number(runs.of(rondo, Result::throughput).median(), 0),
            runs.ratio(rondo, other, Result::throughput).text(2),
            ofBoth(1, side -> runs.of(side, this::cpu).mean()),
            ofBoth(1, side -> runs.of(side, Result::p50).median()),
            ofBoth(1, side -> runs.of(side, Result::p99).median()),
            ofBoth(1, side -> runs.of(side, each -> each.report().total().p999Millis()).median()),
            ofBoth(0, side -> runs.of(side, Result::writtenBytes).mean()));
        progress(table.lastRow());
      }
    }
    print(table);
    print(
        "Resident memory at the end is "
            + ofBoth(0, side -> side.servers.proc("status", "VmRSS") / 1024.0)
            + " MB.");
  }

  Rounds<Side, Result> measure(List<Side> sides, String test, int pipeline, int length)
      throws Exception {
    Map<Side, Long> counts = new HashMap<>();
    for (Side side : sides) {
      long timed = Math.round(length * side.prepare(test, pipeline));
      counts.put(side, requests == null ? timed : requests * (pipeline == 1 ? 1L : 4));
    }
    return Rounds.inTurns(
        rounds, sides, side -> side.send(test, pipeline, counts.get(side)).until(side.settle()));
  }

  double cpu(Result result) {
    return limit == null ? result.cpu() : result.cpuWithoutCompiler();
  }

  private String ofBoth(int decimals, ToDoubleFunction<Side> figure) {
    return Sample.number(figure.applyAsDouble(other), decimals)
        + " / "
        + Sample.number(figure.applyAsDouble(rondo), decimals);
  }

  private String commandOf(String test) {
    String id = tag + ":__rand_int__";
    byte[] noise = new byte[bytes];
    new SplittableRandom().nextBytes(noise);
    String value = Base64.getEncoder().encodeToString(noise).substring(0, bytes);
    return switch (test) {
      case "setex" -> "SET key" + id + " " + value + " EX 86400";
      case "get" -> "GET key" + id;
      case "getex" -> "GETEX key" + id + " EX 86400";
      case "expire" -> "EXPIRE key" + id + " 86400";
      case "hset" -> "HSET hash" + id + " count __rand_int__";
      case "hgetall" -> "HGETALL hash" + id;
      case "incr" -> "INCR count" + id;
      case "script" ->
          "EVAL redis.call('INCR',KEYS[1]);redis.call('EXPIRE',KEYS[1],86400) 1 count" + id;
      default -> "-d " + bytes + " -t " + test;
    };
  }

  /** Servers whose first process gets all requests. */
  final class Side {
    private static final int MAX_PASSES = 30;
    private static final int POLL_MILLIS = 200;

    final Servers servers;
    private final RedisBenchmark tool;
    private String filled = "";
    private int warmUpLeft;

    Side(String name, Servers all, Object... options) throws IOException {
      servers = all.through(name, all.entries().subList(0, 1));
      tool =
          new RedisBenchmark(
              testbed, servers, List.of("-p", all.port(), "-c", clients, List.of(options)));
      warmUpLeft = all.info("rondo_version").isEmpty() ? 0 : warmUp;
    }

    Result send(String test, int pipeline, long count) throws Exception {
      return test.equals("session")
          ? sessions(pipeline, 0, count)
          : tool.run(count, pipeline, keys, commandOf(test));
    }

    Result sessions(int pipeline, int rate, long count) throws IOException {
      Duration day = Duration.ofDays(1);
      var load =
          new Bench.Load(
              clients,
              clients,
              pipeline,
              rate,
              Duration.ZERO,
              day,
              count,
              day,
              BackgroundLoad.TIMEOUT);
      Result result = servers.measure(hashes(), load);
      if (!result.report().errors().isEmpty()) {
        throw new IOException("requests have failed: " + result);
      }
      return result;
    }

    private Workload hashes() {
      return new SessionWorkload(
          Workload.Mix.HASHES, "session:", keys, bytes, false, 1800, new SplittableRandom());
    }

    /** Writes the keys that a test needs, in place of others. */
    void fill(String test) throws Exception {
      String kind = test.replaceAll("^(getex|expire|setex)$", "get").replace("hgetall", "hset");
      if (kind.equals(filled) || !kind.matches("get|hset|session")) {
        return;
      }
      filled = kind;
      servers.call("FLUSHALL");
      switch (kind) {
        case "get" -> servers.fill(strings("key" + tag + ":", keys, bytes, false));
        case "session" -> servers.fill(hashes());
        default ->
            testbed.pipe(
                servers,
                0,
                "fill",
                "hash" + tag,
                keys,
                bytes,
                listed("HSET data RANDOM user ada count 000000000000"));
      }
    }

    /** Repeats a test until the compiler is nearly idle twice in a row; returns the throughput. */
    double prepare(String test, int pipeline) throws Exception {
      fill(test);
      int count = Objects.requireNonNullElse(requests, pipeline == 1 ? 20_000 : 50_000);
      for (long began = System.nanoTime(); secondsSince(began) < warmUpLeft; ) {
        sendDespiteErrors(test, 1, count);
        sendDespiteErrors(test, 16, count);
      }
      warmUpLeft = 0;
      long began = System.nanoTime();
      for (int pass = 0, quiet = 0;
          pass < MAX_PASSES && quiet < 2 && (limit == null || secondsSince(began) < limit);
          pass++) {
        CpuTime before = servers.cpu();
        sendDespiteErrors(test, pipeline, limit == null ? 4L * count : count);
        CpuTime after = servers.cpu();
        quiet =
            40 * after.compilerMicrosSince(before) > after.micros() - before.micros()
                ? 0
                : quiet + 1;
      }
      return send(test, pipeline, count).until(settle()).throughput();
    }

    void sendDespiteErrors(String test, int pipeline, long count) throws Exception {
      try {
        send(test, pipeline, count);
      } catch (IOException _) {
        progress(test + " on " + servers + " has ended at an error");
      }
    }

    /** Waits for the end of the background work, for about half a minute at most. */
    CpuTime settle() throws Exception {
      CpuTime now = servers.cpu();
      for (int millis = 0; millis < 30_000; millis += POLL_MILLIS) {
        CpuTime before = now;
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        now = servers.cpu();
        double busyMillis =
            (now.micros() - before.micros() - now.compilerMicrosSince(before)) / 1000;
        if (busyMillis < 0.2 * POLL_MILLIS * servers.processes().size()
            && !servers.info("aof_rewrite_in_progress").equals("1")) {
          break;
        }
      }
      return now;
    }

    @Override
    public String toString() {
      return servers.name();
    }
  }
}
