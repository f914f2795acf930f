package dev.rondo.server.benchmark;

import dev.rondo.server.json.Json;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.BenchReport;
import dev.rondo.server.tools.bench.DiscoveredRoutes;
import dev.rondo.server.tools.bench.IntervalStats;
import dev.rondo.server.tools.bench.Plot;
import dev.rondo.server.tools.bench.Routes;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.client.NettyConnectionLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "restarts",
    description = {
      "Plots what Sentinel clients see of restarts, in about eight minutes.",
      "crash: of three nodes, the clients' master gets kill -9, and is restarted.",
      "rolling: each node is restarted after rondo doctor --may-stop self --wait.",
      "redis: the same crash of Redis with two replicas and three Sentinels."
    })
final class RestartsBenchmark extends Benchmark {
  private static final String MASTER = "mymaster";

  enum Part {
    CRASH,
    ROLLING,
    REDIS
  }

  private interface Event {
    void happen(Bench load) throws Exception;
  }

  @Option(
      names = "--parts",
      split = "[ ,]+",
      splitSynopsisLabel = ",",
      description = "The parts to run.")
  List<Part> parts = List.of(Part.values());

  @Option(
      names = "--sessions",
      converter = Positive.class,
      description = "Sessions of 2,000 bytes.")
  int sessions = 100_000;

  @Option(names = "--rate", converter = Positive.class, description = "Requests per second.")
  int rate = 2000;

  @Option(names = "--warm-up", description = "Seconds of load on Rondo before its first part.")
  int warmUp = 60;

  @Option(
      names = "--calm",
      description = "Seconds that are measured before an event, and after the recovery.")
  int calm = 10;

  @Option(names = "--down", description = "Seconds until the killed server is restarted.")
  int down = 20;

  @Option(
      names = "--down-after",
      converter = Positive.class,
      description = "down-after-milliseconds of Redis's Sentinels; Redis's own default is 30000.")
  int downAfter = 1000;

  @Option(names = "--out", description = "The directory that gets PART.svg and PART.txt.")
  Path out = Testbed.ROOT.resolve("target/bench-restarts");

  private final Table summary = table();

  @Override
  void run(Testbed testbed) throws Exception {
    Files.createDirectories(out);
    if (parts.contains(Part.CRASH) || parts.contains(Part.ROLLING)) {
      measureRondo(testbed);
    }
    if (parts.contains(Part.REDIS)) {
      measureRedis(testbed);
    }
    print(summary);
    progress("the plots are in " + out);
  }

  private void measureRondo(Testbed testbed) throws Exception {
    List<ServerAddress> sentinels = Servers.addresses(testbed.ports(3), 3);
    Servers cluster = testbed.cluster(3, List.of("--sentinel-port", sentinels.get(0).port()));
    Testbed.await("a master", () -> masterOf(cluster, sentinels) >= 0);
    Servers master =
        cluster.through("Rondo", List.of(cluster.processes().get(masterOf(cluster, sentinels))));
    master.fill(workload(Workload.Mix.STRINGS, sessions));
    master.measure(workload(Workload.Mix.STRINGS, sessions), rate, Math.max(1, warmUp));
    measure(
        Part.CRASH,
        "Rondo, three nodes: a crash",
        sentinels,
        load -> {
          int node = crash(cluster, sentinels, load);
          testbed.control(cluster, "restart", node + 1);
          awaitMayStop(testbed, cluster, (node + 1) % 3);
        });
    measure(
        Part.ROLLING,
        "Rondo, three nodes: a rolling restart",
        sentinels,
        load -> {
          for (int node = 0; node < 3; node++) {
            awaitMayStop(testbed, cluster, node);
            load.beginPhase("restart of node " + (node + 1));
            testbed.control(cluster, "restart", node + 1);
          }
          awaitMayStop(testbed, cluster, 0);
        });
    Testbed.discard(cluster);
  }

  private static void awaitMayStop(Testbed testbed, Servers cluster, int node) throws Exception {
    testbed.run(
        "timeout",
        900,
        "nice",
        Testbed.RONDO,
        "doctor",
        "--port=" + (cluster.port() + node),
        "--may-stop=self",
        "--wait");
  }

  private void measureRedis(Testbed testbed) throws Exception {
    Servers redis = testbed.redis(2);
    redis.fill(workload(Workload.Mix.STRINGS, sessions));
    List<ServerAddress> sentinels = testbed.sentinels(redis, downAfter).entries();
    awaitReplication(redis, sentinels);
    String title =
        "Redis %s, two replicas, Sentinel with a timeout of %d ms: a crash"
            .formatted(redis.info("redis_version"), downAfter);
    measure(
        Part.REDIS,
        title,
        sentinels,
        load -> {
          testbed.startRedis(redis, crash(redis, sentinels, load));
          awaitReplication(redis, sentinels);
        });
  }

  private static void awaitReplication(Servers redis, List<ServerAddress> sentinels)
      throws Exception {
    for (ServerAddress sentinel : sentinels) {
      Testbed.await(
          "the Sentinels",
          () -> Servers.info(sentinel).text("master0").contains("slaves=2,sentinels=3"));
    }
    Testbed.await(
        "Redis's replicas",
        () -> Testbed.onlineReplicas(redis.processes().get(masterOf(redis, sentinels))) == 2);
  }

  /** Kills the master, and returns its index when it is time to restart it. */
  private int crash(Servers servers, List<ServerAddress> sentinels, Bench load) throws Exception {
    int master = masterOf(servers, sentinels);
    load.beginPhase("kill -9");
    Testbed.kill(servers, master);
    TimeUnit.SECONDS.sleep(down);
    load.beginPhase("restart");
    return master;
  }

  private static int masterOf(Servers servers, List<ServerAddress> sentinels) throws IOException {
    RedisValue address =
        Servers.call(sentinels.get(0), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER);
    return Integer.parseInt(address.items().get(1).toString()) - servers.port();
  }

  private void measure(Part part, String title, List<ServerAddress> sentinels, Event event)
      throws Exception {
    if (!parts.contains(part)) {
      return;
    }
    progress(title);
    Bench.Load shape = Bench.Load.of(Servers.CLIENTS, Servers.CLIENTS, rate, Duration.ofDays(1));
    try (Routes routes = DiscoveredRoutes.ofSentinel(sentinels, MASTER, "", Benchmark::progress);
        NettyConnectionLoop loop = new NettyConnectionLoop()) {
      Bench load = new Bench(loop, routes, workload(Workload.Mix.STRINGS, sessions), shape);
      load.beginPhase("before");
      FutureTask<BenchReport> running =
          new FutureTask<>(() -> load.measure(interval -> {}, new Bench.Period() {}));
      new Thread(running, "load").start();
      TimeUnit.SECONDS.sleep(calm);
      event.happen(load);
      load.beginPhase("recovered");
      TimeUnit.SECONDS.sleep(calm);
      load.stop();
      report(part, title, running.get());
    }
  }

  private void report(Part part, String title, BenchReport report) throws IOException {
    Table intervals = table();
    report
        .intervals()
        .forEach(each -> add(intervals, Math.round(each.startSeconds()), each, each.lost()));
    Table phases = table();
    report.phases().forEach(each -> add(phases, each.name(), each, each.lost()));
    add(summary, title, report.total(), report.writes());
    print(title + "\n\n" + phases);
    report.errors().forEach((message, count) -> progress(count + " x " + message));
    Files.writeString(out.resolve(Json.name(part) + ".txt"), intervals + "\n\n" + phases + "\n");
    Files.writeString(out.resolve(Json.name(part) + ".svg"), Plot.svg(title, report));
  }

  private static Table table() {
    return new Table(
        "",
        "duration",
        "later than 10 ms",
        "p99",
        "longest",
        "errors",
        "missing sessions",
        "lost writes");
  }

  private static void add(Table table, Object name, IntervalStats stats, Object lost) {
    table.row(
        name,
        "%.0f s".formatted(stats.seconds()),
        "%.1f%%".formatted(stats.latePercent()),
        "%.1f ms".formatted(stats.p99Millis()),
        "%.0f ms".formatted(stats.maxMillis()),
        stats.errors(),
        stats.missing(),
        lost);
  }
}
