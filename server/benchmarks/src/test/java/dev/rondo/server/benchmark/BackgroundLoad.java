package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.BenchReport;
import dev.rondo.server.tools.bench.IntervalStats;
import dev.rondo.server.tools.bench.Routes;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.client.NettyConnectionLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A workload of {@code rondo bench} that runs at a fixed rate while something else happens. */
final class BackgroundLoad {
  private static final Duration LIMIT = Duration.ofDays(1);
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  final Bench bench;
  private final NettyConnectionLoop loop = new NettyConnectionLoop();
  private final BlockingQueue<IntervalStats> intervals =
      new LinkedBlockingQueue<>(Bench.MAX_INTERVALS);
  private final Future<BenchReport> report;

  BackgroundLoad(Routes routes, Workload workload, int rate, int intervalSeconds) {
    int clients = Servers.CLIENTS;
    Duration interval = Duration.ofSeconds(intervalSeconds);
    Bench.Load shape =
        new Bench.Load(
            clients, clients, 1, rate, Duration.ZERO, LIMIT, Long.MAX_VALUE, interval, TIMEOUT);
    bench = new Bench(loop, routes, workload, shape);
    report = Benchmark.inBackground(() -> bench.measure(intervals::add, new Bench.Period() {}));
  }

  IntervalStats nextInterval() throws Exception {
    while (!report.isDone()) {
      IntervalStats next = intervals.poll(1, TimeUnit.SECONDS);
      if (next != null) {
        return next;
      }
    }
    throw new IOException("the load has ended: " + report.get().total());
  }

  /** Stops the load, and reads the updated sessions back. */
  BenchReport finish() throws Exception {
    try (loop) {
      bench.stop();
      return report.get();
    }
  }
}
