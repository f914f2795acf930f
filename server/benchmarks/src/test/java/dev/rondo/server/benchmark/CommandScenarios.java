package dev.rondo.server.benchmark;

import static dev.rondo.server.benchmark.Benchmark.listed;
import static dev.rondo.server.benchmark.Benchmark.secondsSince;

import dev.rondo.server.benchmark.CommandsBenchmark.Side;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The {@code --scenarios} of {@link CommandsBenchmark}. Five of them are aliases of workloads. */
record CommandScenarios(CommandsBenchmark of) {
  static final String HELP =
      """
      Scenarios:
        half      latency at half of the highest throughput of the test session
        pauses    the same in a pipeline, with the longest pause of Java; for one node
        touches   the highest latency in a minute of EXPIRE
        cold      the tests without Redis, for more --keys than fit the memory
        idle      CPU time without load, after keys with a TTL were deleted
        restart   the time to start after kill -9, when the log is longest; for one node
        overload  errors and suspicions while the tests take turns at full load
        crowded   the same while another process keeps a CPU busy
        several   one client's latency for MSET, DEL and MULTI with two keys
      failover, queues and join run the workloads restarts, bullmq and large. soak and churn run
      the workload churn on one node.\
      """;

  Benchmark.Step named(String name) {
    of.require(!of.isCluster || !name.matches("pauses|restart"), name + " is for one node");
    if (name.equals("pauses")) {
      of.testbed.javaOptions += " -Xlog:async -Xlog:safepoint";
    }
    List<?> churn =
        List.of(
            "churn",
            "--nodes=1",
            "--seconds",
            60 * minutes(60),
            "--interval",
            Math.min(60, 10 * minutes(60)));
    return switch (name) {
      case "failover" -> this::failover;
      case "queues" -> this::queues;
      case "join" -> () -> delegate("large", "--sessions", of.keys, "--bytes", of.bytes);
      case "soak" -> () -> delegate(churn, "--growing", of.keys, "--rate=0");
      case "churn" -> () -> delegate(churn, "--mixed", of.keys, "--rate=10");
      case "half" -> started(() -> half(List.of(1, 16)));
      case "pauses" -> started(() -> half(List.of(16)));
      case "touches" -> started(() -> show("EXPIRE", of.measure(both(), "expire", 16, 60)));
      case "cold" -> started(this::cold);
      case "idle" -> started(this::idle);
      case "restart" -> started(this::restart);
      case "overload" -> started(this::overload);
      case "crowded" -> started(this::crowded);
      case "several" -> started(this::several);
      default -> throw of.refusal("unknown scenario " + name);
    };
  }

  private Benchmark.Step started(Benchmark.Step scenario) {
    return () -> {
      of.start();
      scenario.run();
    };
  }

  private int minutes(int otherwise) {
    return Objects.requireNonNullElse(of.minutes, otherwise);
  }

  private List<Side> both() {
    return List.of(of.other, of.rondo);
  }

  private void delegate(Object... arguments) throws IOException {
    if (of.rondo != null) {
      Testbed.discard(of.other.servers);
      Testbed.discard(of.rondo.servers);
      of.rondo = null;
    }
    List<String> words = new ArrayList<>(Testbed.words(List.of(arguments), "--", of.nodeOptions));
    if (of.jars != null) {
      words.add(1, "--jars=" + of.jars);
    }
    if (Runner.execute(Runner.commandLine(), words.toArray(String[]::new)) != 0) {
      throw new IOException(words.getFirst() + " has failed");
    }
  }

  private void failover() throws IOException {
    List<?> restarts = listed("restarts --plain --down=60 --parts=crash --parts=rolling");
    if (of.against != null) {
      delegate(restarts, "--sessions", of.keys, "--jars", of.against);
    }
    delegate(restarts, "--sessions", of.keys);
  }

  private void queues() throws IOException {
    List<?> times = List.of("--seconds", of.seconds, "--warm-up", of.warmUp == 0 ? 150 : of.warmUp);
    for (String shape : List.of("--nodes=1", "--nodes=3", "--nodes=5 --prefix=bull")) {
      delegate("bullmq", "--rounds", of.rounds, times, listed(shape));
    }
  }

  private void show(String title, Rounds<Side, Result> runs) {
    Table table = new Table(title, "per second | CPU time, µs | p99, ms | p99.9, ms | longest, ms");
    for (Side side : both().stream().filter(runs.results()::containsKey).toList()) {
      table.row(
          side,
          runs.of(side, Result::throughput).text(0),
          runs.of(side, of::cpu).text(1),
          runs.of(side, Result::p99).text(1),
          runs.of(side, each -> each.report().total().p999Millis()).text(1),
          runs.of(side, each -> each.report().total().maxMillis()).text(1));
    }
    of.print(table);
  }

  private void half(List<Integer> pipelines) throws Exception {
    String pause = "Safepoint .* Total: (\\d+)";
    of.other.fill("session");
    for (int pipeline : pipelines) {
      int rate = (int) of.rondo.prepare("session", pipeline) / 2;
      // Small batches take other branches than a full load, for which Java compiles again.
      of.rondo.sessions(pipeline, rate, rate * (1L + of.warmUp));
      int earlier = of.rondo.servers.logged(pause).size();
      long count = (long) rate * of.seconds;
      show(
          "pipeline " + pipeline,
          Rounds.inTurns(of.rounds, both(), side -> side.sessions(pipeline, rate, count)));
      of.rondo.servers.logged(pause).stream()
          .skip(earlier)
          .mapToLong(match -> Long.parseLong(match.group(1)))
          .max()
          .ifPresent(nanos -> of.print("Java's longest pause: %.1f ms.".formatted(nanos / 1e6)));
    }
  }

  private void cold() throws Exception {
    for (String test : listed(of.tests)) {
      of.rondo.fill(test);
      of.rondo.send(test, 16, 1 + of.keys / 4); // brings the cache to its steady state
      show(test, of.measure(List.of(of.rondo), test, 16, of.seconds));
    }
  }

  private void idle() throws Exception {
    Servers node = of.rondo.servers;
    int keys = 1 + of.keys / 3;
    node.fill(Benchmark.strings("idle:", keys, of.bytes, false));
    of.testbed.pipe(node, 0, "fill", "idle", keys, 1, "DEL");
    double before = of.rondo.settle().micros();
    TimeUnit.SECONDS.sleep(10L * of.rounds);
    double percent = (node.cpu().micros() - before) / 1e5 / of.rounds;
    of.print("Idle after %,d deletions: %.1f%% of a CPU.".formatted(keys, percent));
  }

  private void restart() throws Exception {
    Servers node = of.rondo.servers;
    File log = node.directory().resolve("1/data/log").toFile();
    Table table = new Table("kill -9 during | log, MB | seconds until the node answers");
    for (String test : listed(of.tests)) {
      of.rondo.fill(test);
      long longest = growLog(test, log, Long.MAX_VALUE);
      for (int round = 0; round < of.rounds; round++) {
        growLog(test, log, longest * 9 / 10);
        Testbed.kill(node, 0);
        long megabytes = Servers.bytesOf(log) >> 20;
        long began = System.nanoTime();
        of.testbed.restart(node, 0);
        table.row(test, megabytes, Sample.number(secondsSince(began), 1));
      }
    }
    of.print(table);
  }

  /** Writes until the log has a size, for at most twenty rounds' time; returns its highest size. */
  private long growLog(String test, File log, long enough) throws Exception {
    long longest = 0;
    for (long began = System.nanoTime();
        longest < enough && secondsSince(began) < 20 * of.seconds; ) {
      of.rondo.send(test, 16, Objects.requireNonNullElse(of.requests, 20_000));
      longest = Math.max(longest, Servers.bytesOf(log));
    }
    return longest;
  }

  private void overload() throws Exception {
    Servers nodes = of.rondo.servers;
    int earlier = nodes.logged("is suspected").size();
    nodes.call("CONFIG", "RESETSTAT");
    List<String> tests = listed(of.tests);
    long began = System.nanoTime();
    for (int i = 0; secondsSince(began) < 60 * minutes(5); i = (i + 1) % tests.size()) {
      of.rondo.fill(tests.get(i));
      of.rondo.sendDespiteErrors(
          tests.get(i), 16, Objects.requireNonNullElse(of.requests, 500_000));
    }
    of.print(
        "%s commands, %s errors, %d suspicions."
            .formatted(
                nodes.info("total_commands_processed"),
                nodes.info("total_error_replies"),
                nodes.logged("is suspected").size() - earlier));
  }

  private void crowded() throws Exception {
    Process busy = of.testbed.start("sh", "-c", "while :; do :; done");
    overload();
    busy.destroy();
  }

  private void several() throws Exception {
    String rows =
        of.testbed.load("several", of.rounds, of.other.servers.port(), of.rondo.servers.port());
    of.print(TransactionsBenchmark.table("one client", of.other, of.rondo) + "\n" + rows);
  }
}
