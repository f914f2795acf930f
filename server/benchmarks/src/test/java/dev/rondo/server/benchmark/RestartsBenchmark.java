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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "restarts",
    description = {
      "Plots what clients see of restarts and other events, in about eight minutes.",
      "cold: the warm-up of a new cluster of three nodes. steady: no event.",
      "backup: a full backup of all nodes. bulk: one client loads 200,000 sessions.",
      "surge: other clients offer --surge-rate for 20 s. Their requests are not counted.",
      "join: a fourth node joins. leave: it leaves; needs join.",
      "paused: a node without clients stands still for 150 of each 200 ms.",
      "crash: a node with clients gets kill -9, and is restarted.",
      "rolling: each node is restarted after rondo doctor --may-stop self --wait.",
      "redis: the same crash of Redis with two replicas and three Sentinels."
    })
final class RestartsBenchmark extends Benchmark {
  private static final String MASTER = "mymaster";
  private static final int SURGE_SECONDS = 20;
  private static final int SURGE_SESSIONS = 20_000;

  /** The old nodes free the space of moved slots about a minute after a join. */
  private static final int RECLAIM_SECONDS = 90;

  private static final String PAUSES =
      "for i in $(seq $1); do kill -STOP $2; sleep 0.15; kill -CONT $2; sleep 0.05; done";

  enum Part {
    COLD,
    STEADY,
    BACKUP,
    BULK,
    SURGE,
    JOIN,
    LEAVE,
    PAUSED,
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
  List<Part> parts = List.of(Part.CRASH, Part.ROLLING, Part.REDIS);

  @Option(names = "--plain", description = "Rondo's clients use a load balancer, not Sentinel.")
  boolean isPlain;

  @Option(names = "--sessions", description = "Sessions of 2,000 bytes.")
  int sessions = 100_000;

  @Option(names = "--rate", description = "Requests per second.")
  int rate = 2000;

  @Option(names = "--rolling-rate", description = "Another rate for the rolling restart.")
  Integer rollingRate;

  @Option(names = "--surge-rate", description = "Requests per second of the surge.")
  int surgeRate = 60_000;

  @Option(
      names = "--warm-up",
      converter = OrZero.class,
      description = "Seconds of load on Rondo before its first part.")
  int warmUp = 60;

  @Option(
      names = "--calm",
      converter = OrZero.class,
      description = "Seconds that are measured before an event, and after the recovery.")
  int calm = 10;

  @Option(
      names = "--down",
      converter = OrZero.class,
      description = "Seconds for which a server is down or paused.")
  int down = 20;

  @Option(
      names = "--down-after",
      description = "down-after-milliseconds of Redis's Sentinels; Redis's own default is 30000.")
  int downAfter = 1000;

  @Option(names = "--out", description = "The directory that gets PART.svg and PART.txt.")
  Path out = Testbed.ROOT.resolve("target/bench-restarts");

  private final Table summary = table();

  @Override
  void run(Testbed testbed) throws Exception {
    if (parts.contains(Part.LEAVE) && !parts.contains(Part.JOIN)) {
      throw new IOException("the part leave needs the part join");
    }
    Files.createDirectories(out);
    if (!parts.equals(List.of(Part.REDIS))) {
      measureRondo(testbed);
    }
    if (parts.contains(Part.REDIS)) {
      measureRedis(testbed);
    }
    print(summary);
    progress("the plots are in " + out);
  }

  private void measureRondo(Testbed testbed) throws Exception {
    List<ServerAddress> sentinels = Servers.addresses(testbed.ports(4), 3);
    Servers cluster = testbed.cluster(3, List.of("--sentinel-port", sentinels.getFirst().port()));
    Testbed.await("a master", () -> masterOf(cluster, sentinels) >= 0);
    cluster.fill(workload(Workload.Mix.STRINGS, sessions));
    Callable<Routes> routes =
        () -> isPlain ? new LoadBalancer(cluster.entries()) : follow(sentinels);
    measure(Part.COLD, "Rondo: a new cluster", routes, _ -> TimeUnit.SECONDS.sleep(warmUp));
    measure(Part.STEADY, "Rondo: no event", routes, _ -> TimeUnit.SECONDS.sleep(calm));
    measureWork(testbed, cluster, routes);

    int paused = (masterOf(cluster, sentinels) + 1) % 3;
    List<ServerAddress> others = new ArrayList<>(cluster.entries());
    others.remove(paused);
    measure(
        Part.PAUSED,
        "Rondo: a node is paused for 150 of each 200 ms",
        isPlain ? () -> new LoadBalancer(others) : routes,
        _ -> testbed.run("sh", "-ec", PAUSES, "pauses", 5 * down, cluster.pid(paused)));
    measure(
        Part.CRASH,
        "Rondo, three nodes: a crash",
        routes,
        load -> {
          int node = crash(cluster, sentinels, load);
          testbed.control(cluster, "restart", node + 1);
          testbed.awaitMayStop(cluster, (node + 1) % 3);
        });
    measure(
        Part.ROLLING,
        "Rondo, three nodes: a rolling restart",
        routes,
        load -> {
          for (int node = 0; node < 3; node++) {
            testbed.awaitMayStop(cluster, node);
            load.beginPhase("restart of node " + (node + 1));
            testbed.control(cluster, "restart", node + 1);
          }
          testbed.awaitMayStop(cluster, 0);
        });
    Testbed.discard(cluster);
  }

  /** The events in which all nodes stay up. */
  private void measureWork(Testbed testbed, Servers cluster, Callable<Routes> routes)
      throws Exception {
    measure(
        Part.BACKUP,
        "Rondo: a full backup",
        routes,
        _ -> testbed.run(Testbed.RONDO, "backup", "--all-nodes", "--port", cluster.port()));
    measure(
        Part.BULK,
        "Rondo: one client loads 200,000 sessions",
        routes,
        _ -> testbed.pipe(cluster, 0, "fill", "bulk", 200_000, 2000, "SET", "RANDOM"));
    // sessions of their own, because the usual clients check theirs
    Workload ofSurge = strings("surge:", SURGE_SESSIONS, 2000, false);
    if (parts.contains(Part.SURGE)) {
      cluster.fill(ofSurge);
    }
    measure(
        Part.SURGE,
        "Rondo: other clients offer %,d requests per second".formatted(surgeRate),
        routes,
        _ -> surge(cluster, ofSurge));
    measure(
        Part.JOIN,
        "Rondo: a fourth node joins",
        routes,
        load -> {
          testbed.control(cluster, "add", 1);
          load.beginPhase("reclaiming space");
          TimeUnit.SECONDS.sleep(RECLAIM_SECONDS);
        });
    measure(
        Part.LEAVE,
        "Rondo: the fourth node leaves",
        routes,
        _ -> {
          ServerAddress fourth = Servers.addresses(cluster.port(), 4).get(3);
          RedisValue id = Servers.call(fourth, "CLUSTER", "MYID");
          testbed.run(Testbed.RONDO, "leave", id, "--wait", "--port", cluster.port());
        });
  }

  private void surge(Servers cluster, Workload ofSurge) throws Exception {
    try (Routes routes = cluster.routes(Servers.CLIENTS)) {
      BackgroundLoad others = new BackgroundLoad(routes, ofSurge, surgeRate, 1);
      TimeUnit.SECONDS.sleep(SURGE_SECONDS);
      progress("the surge got " + others.finish().total());
    }
  }

  private static Routes follow(List<ServerAddress> sentinels) throws IOException {
    return DiscoveredRoutes.ofSentinel(sentinels, MASTER, "", Benchmark::progress);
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
        () -> follow(sentinels),
        load -> {
          testbed.restart(redis, crash(redis, sentinels, load));
          awaitReplication(redis, sentinels);
        });
  }

  private static void awaitReplication(Servers redis, List<ServerAddress> sentinels)
      throws Exception {
    Testbed.awaitSentinels(sentinels);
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

  /** The cold part always runs, because it is the warm-up. */
  private void measure(Part part, String title, Callable<Routes> clients, Event event)
      throws Exception {
    if (!parts.contains(part) && part != Part.COLD) {
      return;
    }
    progress(title);
    int perSecond = part == Part.ROLLING && rollingRate != null ? rollingRate : rate;
    int margin = part == Part.COLD || part == Part.PAUSED ? 1 : calm;
    try (Routes routes = clients.call()) {
      BackgroundLoad load =
          new BackgroundLoad(routes, workload(Workload.Mix.STRINGS, sessions), perSecond, 1);
      load.bench.beginPhase("before");
      TimeUnit.SECONDS.sleep(margin);
      event.happen(load.bench);
      load.bench.beginPhase("recovered");
      TimeUnit.SECONDS.sleep(margin);
      BenchReport report = load.finish();
      if (parts.contains(part)) {
        report(part, title, report);
      }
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
    progress(summary.lastRow() + "\n" + phases);
    report.errors().forEach((message, count) -> progress(count + " x " + message));
    Files.writeString(out.resolve(Json.name(part) + ".txt"), intervals + "\n\n" + phases + "\n");
    Files.writeString(out.resolve(Json.name(part) + ".svg"), Plot.svg(title, report));
  }

  private static Table table() {
    return new Table(
        " | requests per second | duration | later than 10 ms | p99 | longest | errors"
            + " | missing sessions | lost writes");
  }

  private static void add(Table table, Object name, IntervalStats stats, Object lost) {
    table.row(
        name,
        Sample.number(stats.perSecond(), 0),
        "%.0f s".formatted(stats.seconds()),
        "%.1f%%".formatted(stats.latePercent()),
        "%.1f ms".formatted(stats.p99Millis()),
        "%.0f ms".formatted(stats.maxMillis()),
        stats.errors(),
        stats.missing(),
        lost);
  }
}
