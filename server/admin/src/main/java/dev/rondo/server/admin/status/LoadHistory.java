package dev.rondo.server.admin.status;

import dev.rondo.server.admin.doctor.History;
import dev.rondo.server.admin.metrics.LatencyDistribution;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.store.StoreStatistics;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Takes the samples of this node's {@link History}; on one thread. */
public final class LoadHistory {
  private static final double PERCENTILE = 99;
  private static final long MINUTE_MILLIS = 60_000;

  /** Commands that take seconds by their nature, and would flatten the graph of latency. */
  private static final Pattern MAINTENANCE =
      Pattern.compile("save|(backup|undoflush|rebalance)\\|.*");

  private record Totals(
      LatencyDistribution latency,
      long errors,
      Map<String, Long> errorCodes,
      long reads,
      long diskReads,
      long diskBytes) {}

  private final History history = new History();
  private final CommandMetrics metrics;
  private final DiskStore store;
  private final int databases;
  private final NodeCapacity capacity;
  private final LongSupplier residentBytes;
  private final long nodeMemoryBytes;
  private final InstantSource clock;
  private Totals last;
  private long lastPeriod;

  public LoadHistory(
      CommandMetrics metrics,
      DiskStore store,
      int databases,
      NodeCapacity capacity,
      LongSupplier residentBytes,
      long nodeMemoryBytes,
      InstantSource clock) {
    this.residentBytes = residentBytes;
    this.nodeMemoryBytes = nodeMemoryBytes;
    this.databases = databases;
    this.capacity = capacity;
    this.metrics = metrics;
    this.store = store;
    this.clock = clock;
    this.last = totals();
    this.lastPeriod = clock.millis() / History.PERIOD_MILLIS;
  }

  /** To be called several times a second. */
  public void tick() {
    long period = clock.millis() / History.PERIOD_MILLIS;
    if (period == lastPeriod) {
      return;
    }
    Totals now = totals();
    LatencyDistribution commands = now.latency().since(last.latency());
    Map<String, Long> codes = new HashMap<>(now.errorCodes());
    codes.replaceAll((code, count) -> count - last.errorCodes().getOrDefault(code, 0L));
    long resident = residentBytes.getAsLong();
    history.add(
        new History.Sample(
            period * History.PERIOD_MILLIS,
            commands.count(),
            Math.max(0, now.errors() - last.errors()),
            TimeUnit.NANOSECONDS.toMicros(commands.percentileNanos(PERCENTILE)),
            now.reads() - last.reads(),
            now.diskReads() - last.diskReads(),
            now.diskBytes(),
            Math.round(1000 * capacity.sampleCpu()),
            Math.round(1000 * capacity.now().used()),
            IntStream.range(0, databases).mapToLong(store::size).sum(),
            resident == 0 ? null : resident,
            nodeMemoryBytes,
            History.mostFrequent(codes),
            null));
    last = now;
    lastPeriod = period;
  }

  private Totals totals() {
    StoreStatistics statistics = store.statistics();
    return new Totals(
        metrics.commands().latency(name -> !MAINTENANCE.matcher(name).matches()),
        metrics.server().stats().errorReplies(),
        metrics.errors().byCode(),
        statistics.cacheHits() + statistics.cacheMisses(),
        store.diskReads(),
        statistics.diskBytes());
  }

  /** The samples after a moment; on any thread. */
  public History.Samples after(long millis) {
    return history.after(millis);
  }

  /** The sum of a figure over the last minute; on any thread. */
  public long lastMinute(ToLongFunction<History.Sample> figure) {
    return after(clock.millis() - MINUTE_MILLIS).samples().stream().mapToLong(figure).sum();
  }
}
