package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.tools.bench.BenchReport;
import dev.rondo.server.tools.bench.IntervalStats;
import dev.rondo.server.tools.bench.Routes;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "soak",
    description =
        "Three nodes with more sessions than fit their memory serve a checked load"
            + " during backups, restarts, crashes and a join. Fails if anything acknowledged"
            + " is lost.")
final class SoakBenchmark extends Benchmark {
  private static final int NODES = 3;
  private static final int SHOPPERS = 8;

  /** The mean size of a realistic session. */
  private static final int BYTES = 1850;

  private static final int BATCH = 500;
  private static final int MAX_SHOWN_VIOLATIONS = 200;

  @Option(names = "--minutes", description = "The duration, to which the schedule is scaled.")
  int minutes = 90;

  @Option(names = "--sessions", description = "Sessions as in rondo bench --realistic.")
  int sessions = 1_000_000;

  @Option(names = "--overfill", description = "The least size of the sessions over all caches.")
  double overfill = 2;

  @Option(names = "--rate", description = "Pages per second; the other loads are in proportion.")
  int rate = 120;

  @Option(names = "--out", description = "The directory that gets the logs of the nodes.")
  Path out = Testbed.ROOT.resolve("target/soak");

  private final AtomicLong violations = new AtomicLong();
  private final BlockingQueue<String> newEvents = new LinkedBlockingQueue<>();
  private Testbed testbed;
  private Servers cluster;
  private long began;

  @Override
  void run(Testbed given) throws Exception {
    require(minutes <= 1200, "--minutes is at most 1200, because sessions last a day");
    Files.createDirectories(out);
    testbed = given;
    cluster = testbed.cluster(NODES, List.of(), "--node-memory", "576mb");
    testbed.runLimit = Duration.ofMinutes(15);
    attempt("the run", this::soak);
    for (int node = 1; Files.exists(cluster.directory().resolve(node + "/log")); node++) {
      Files.write(
          out.resolve(node + ".log"),
          Files.readAllBytes(cluster.directory().resolve(node + "/log")));
    }
    progress("the logs are in " + out);
    if (violations.get() > 0) {
      throw new IOException(violations + " checks failed; the data is in " + Testbed.keep(cluster));
    }
    print("Nothing acknowledged was lost or applied twice, and no ended session came back.");
  }

  private void soak() throws Exception {
    Workload checked = strings(Servers.PREFIX, sessions, BYTES, true);
    Workload web = workload(Workload.Mix.PAGE, 1 + sessions / 60);
    cluster.fill(web);
    cluster.fill(checked);
    double storedBytes = BYTES / (cluster.metric("rondo_store_compression_ratio") / NODES);
    double ratio = sessions * storedBytes / cluster.metric("rondo_store_cache_bytes");
    print(
        "%,d compressed sessions are %.1f times what the three nodes together have in memory."
            .formatted(sessions, ratio));
    require(ratio >= overfill, "there are too few --sessions for --overfill");

    int interval = Math.max(5, minutes * 4 / 3);
    try (Routes routes = new LoadBalancer(Servers.addresses(cluster.port(), NODES + 1))) {
      routes.failed(0, Servers.addresses(cluster.port() + NODES, 1).getFirst()); // until it joins
      began = System.nanoTime();
      BackgroundLoad pages = new BackgroundLoad(routes, web, rate, interval);
      BackgroundLoad commands = new BackgroundLoad(routes, checked, 5 * rate, interval);
      List<Shopper> shoppers =
          IntStream.range(0, SHOPPERS)
              .mapToObj(i -> new Shopper(i, routes, this::violation))
              .toList();
      List<Future<Integer>> running =
          shoppers.stream()
              .map(each -> inBackground(() -> each.run(rate / 6.0 / SHOPPERS, interval)))
              .toList();
      watch(inBackground(this::disturb), pages, commands, shoppers);

      IntervalStats total = finish("Pages", pages);
      finish("Session commands", commands);
      shoppers.forEach(Shopper::stop);
      int visits = 0;
      for (Future<Integer> shopper : running) {
        visits += shopper.get();
      }
      long views = Shopper.count(cluster.call("GET", Servers.PREFIX + "views"));
      print(
          "Visits with a login and a transaction: %,d. Page counter: %,d."
              .formatted(visits, views));
      if (views < total.requests() - total.errors() || views > total.requests()) {
        violation("the page counter is wrong");
      }
    }
    for (int first = 0; first < sessions; first += BATCH) {
      int from = first;
      Testbed.await("the final read", () -> readSessions(from, Math.min(sessions, from + BATCH)));
    }
    testbed.control(cluster, "await");
  }

  /** The first fifth and the last quarter have no restart, and show whether the nodes level off. */
  private Void disturb() throws InterruptedException {
    Step backup =
        () ->
            testbed.run(
                Testbed.RONDO, "backup", "--port", cluster.port(), "--all-nodes", "--keep=2");
    at(12, "backup", backup);
    at(22, "restart of node 1", () -> restart(1, false));
    at(31, "kill -9 of node 2", () -> restart(2, true));
    at(40, "backup", backup);
    at(47, "join of node 4", () -> testbed.control(cluster, "add", 1));
    // Node 3 runs throughout, so that a slow leak shows.
    at(60, "kill -9 of node 1", () -> restart(1, true));
    at(69, "restart of node 2", () -> restart(2, false));
    at(80, "backup", backup);
    return null;
  }

  private void at(int percent, String name, Step step) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(
        began + TimeUnit.MINUTES.toNanos(minutes) / 100 * percent - System.nanoTime());
    newEvents.add(name);
    long start = System.nanoTime();
    attempt(name, step);
    progress("%s: the %s took %.0f s".formatted(Instant.now(), name, secondsSince(start)));
  }

  /** After a crash, a node is down for a sixtieth of the run. */
  private void restart(int node, boolean crashes) throws Exception {
    testbed.awaitMayStop(cluster, node - 1);
    if (crashes) {
      Testbed.kill(cluster, node - 1);
      TimeUnit.SECONDS.sleep(minutes);
    }
    testbed.control(cluster, "restart", node);
    testbed.control(cluster, "await");
  }

  private void watch(
      Future<?> events, BackgroundLoad pages, BackgroundLoad commands, List<Shopper> shoppers)
      throws Exception {
    Table table =
        new Table(
            "minute | event | page: p50 / p99 / longest, ms | session command: p99, ms |"
                + " errors | failed checks | resident MB | disk MB | open files | node 3:"
                + " tombstones / cache hits");
    progress("\n" + table);
    while (!events.isDone() || secondsSince(began) < 60 * minutes) {
      IntervalStats page = pages.nextInterval();
      IntervalStats command = commands.nextInterval();
      if (page.missing() + command.missing() + command.lost() > 0) {
        violation("sessions are missing or stale: " + page + ", " + command);
      }
      List<String> names = new ArrayList<>();
      newEvents.drainTo(names);
      table.row(
          Sample.number((page.startSeconds() + page.seconds()) / 60, 1),
          String.join(", ", names),
          "%.1f / %.0f / %.0f".formatted(page.p50Millis(), page.p99Millis(), page.maxMillis()),
          Math.round(command.p99Millis()),
          page.errors()
              + command.errors()
              + shoppers.stream().mapToLong(each -> each.errors.getAndSet(0)).sum(),
          violations,
          ofEachNode(i -> Servers.proc(cluster.pid(i), "status", "VmRSS") >> 10),
          ofEachNode(
              i -> Servers.bytesOf(new File(cluster.directory() + "/" + (i + 1), "data")) >> 20),
          ofEachNode(this::openFiles),
          storeOf(cluster.through("node 3", cluster.entries().subList(2, 3))));
      System.err.println(table.lastRow());
    }
    events.get();
    print(table);
  }

  private static String ofEachNode(IntFunction<Object> figure) {
    return String.join(
        " / ", Testbed.words(IntStream.rangeClosed(0, NODES).mapToObj(figure).toList()));
  }

  private int openFiles(int index) {
    String[] files = new File("/proc/" + cluster.pid(index), "fd").list();
    return files == null ? 0 : files.length;
  }

  private static String storeOf(Servers node) {
    try {
      return "%,.0f / %.2f"
          .formatted(
              node.metric("rondo_store_tombstones"), node.metric("rondo_store_cache_hit_ratio"));
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  private IntervalStats finish(String name, BackgroundLoad load) throws Exception {
    BenchReport report = load.finish();
    IntervalStats total = report.total();
    BenchReport.Writes writes = report.writes();
    report.errors().forEach((message, count) -> progress(count + " x " + message));
    print(
        "%s: %,d, of which %,d failed%s."
            .formatted(
                name, total.requests(), total.errors(), writes == null ? "" : "; " + writes));
    if (total.missing() > 0
        || (writes != null && writes.lost() + writes.unverifiedSessions() > 0)) {
      violation(name + " found sessions that are missing, stale or unreadable");
    }
    return total;
  }

  /** The load reads back only the sessions that it has updated. */
  private boolean readSessions(int from, int to) throws IOException {
    try (RedisConnection node = RedisConnection.open(cluster.entries().get(from / BATCH % NODES))) {
      for (int session = from; session < to; session++) {
        node.send("GET", "%s%012d".formatted(Servers.PREFIX, session));
      }
      node.flush();
      for (int session = from; session < to; session++) {
        if (!(node.read().orThrow() instanceof RedisValue.Text)) {
          violation("session " + session + " is lost");
        }
      }
      return true;
    }
  }

  /** A failed step fails the run only at its end, so that the other steps still give results. */
  private void attempt(String name, Step step) {
    try {
      step.run();
    } catch (Exception e) {
      violation(name + ": " + e);
    }
  }

  private void violation(String text) {
    if (violations.incrementAndGet() <= MAX_SHOWN_VIOLATIONS) {
      progress(Instant.now() + ": FAILED: " + text);
    }
  }
}
