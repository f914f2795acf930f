package dev.rondo.server.admin.status;

import dev.rondo.server.admin.capacity.LoadMeter;
import dev.rondo.server.admin.capacity.SpreadScripts;
import dev.rondo.server.admin.metrics.CommandStatistics;
import dev.rondo.server.admin.metrics.ErrorStatistics;
import dev.rondo.server.admin.metrics.LatencyMonitor;
import dev.rondo.server.admin.metrics.ServerStatistics;
import dev.rondo.server.admin.metrics.SlowLog;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.dispatch.CommandObserver;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reports every command to the statistics, the slow log and the latency monitor. */
public record CommandMetrics(
    ServerStatistics server,
    CommandStatistics commands,
    ErrorStatistics errors,
    SlowLog slowLog,
    BooleanSupplier hidesUserData,
    LatencyMonitor latency,
    LoadMeter load,
    SpreadScripts spreadScripts,
    InstantSource clock)
    implements CommandObserver {
  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** New statistics, which follow the settings of the slow log and the latency monitor. */
  public static CommandMetrics of(Config config, InstantSource clock, LongSupplier nanoClock) {
    SlowLog slowLog =
        new SlowLog(
            config.get(MonitoringSettings.SLOWLOG_LOG_SLOWER_THAN),
            config.get(MonitoringSettings.SLOWLOG_MAX_LEN));
    config.onChange(MonitoringSettings.SLOWLOG_LOG_SLOWER_THAN, slowLog::setThresholdMicros);
    config.onChange(MonitoringSettings.SLOWLOG_MAX_LEN, slowLog::setMaxEntries);
    config.onChange(MonitoringSettings.HIDE_USER_DATA_FROM_LOG, _ -> slowLog.clear());
    LatencyMonitor latency =
        new LatencyMonitor(clock, config.get(MonitoringSettings.LATENCY_MONITOR_THRESHOLD));
    config.onChange(MonitoringSettings.LATENCY_MONITOR_THRESHOLD, latency::setThresholdMillis);
    return new CommandMetrics(
        new ServerStatistics(nanoClock),
        new CommandStatistics(),
        new ErrorStatistics(),
        slowLog,
        () -> config.get(MonitoringSettings.HIDE_USER_DATA_FROM_LOG),
        latency,
        new LoadMeter(nanoClock),
        new SpreadScripts(nanoClock),
        clock);
  }

  /** Resets the counters; see {@link ServerStatistics#reset}. */
  public void reset(long expiredKeys) {
    server.reset(expiredKeys);
    commands.reset();
    errors.reset();
  }

  @Override
  public void completed(Invocation call, long elapsedNanos, @Nullable String error) {
    if (call.spec().is(CommandFlag.FOR_DOCTOR)) {
      return;
    }
    server.commandProcessed();
    commands.completed(call.spec().name(), elapsedNanos, error != null || call.repliesError());
    int standsFor = load.sampled();
    if (standsFor > 0 && error == null) {
      load.ran(standsFor, call.keys(), call.requestBytes() + call.replyBytes());
    }
    if (error != null) {
      failed(error);
    }
    if (slowLog.isSlow(elapsedNanos) && !call.spec().is(CommandFlag.SKIP_SLOWLOG)) {
      slowLog.add(
          clock.instant().getEpochSecond(),
          elapsedNanos / NANOS_PER_MICRO,
          hidesUserData.getAsBoolean()
              ? call.spec().withoutUserData(call.arguments())
              : call.spec().shown(call.arguments()),
          call.session().connection().remoteAddress(),
          call.session().name());
    }
    latency.observe(
        call.spec().is(CommandFlag.FAST) ? "fast-command" : "command",
        elapsedNanos / NANOS_PER_MILLI);
  }

  @Override
  public void errorReplied(String error) {
    failed(error);
  }

  @Override
  public void rejected(@Nullable CommandSpec spec, String error) {
    if (spec != null) {
      commands.rejected(spec.name());
    }
    failed(error);
  }

  @Override
  public void lookedUp(boolean found) {
    server.lookedUp(found);
  }

  @Override
  public void spreadScript(String name) {
    spreadScripts.ran(name);
  }

  private void failed(String error) {
    server.errorReplied();
    errors.count(error);
  }
}
