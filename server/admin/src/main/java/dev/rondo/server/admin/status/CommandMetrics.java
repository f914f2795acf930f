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
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.json.Json;
import dev.rondo.server.session.AbsentConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Stage;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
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

  private static final Map<Stage, String> WAIT_EVENTS =
      Map.of(
          Stage.QUEUE,
          "wait-queue",
          Stage.FORWARDING,
          "wait-forwarding",
          Stage.LEASE,
          "wait-lease",
          Stage.REPLICAS,
          "wait-replicas",
          Stage.DISK,
          "wait-disk");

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
    if (slowLog.isSlow(elapsedNanos)
        && !call.isRequest()
        && !call.spec().is(CommandFlag.SKIP_SLOWLOG)
        && !(call.session().connection() instanceof AbsentConnection)) {
      log(
          call.spec(),
          call.arguments(),
          call.session(),
          elapsedNanos,
          Map.of(Stage.EXECUTION, elapsedNanos));
    }
    latency.observe(
        call.spec().is(CommandFlag.FAST) ? "fast-command" : "command",
        elapsedNanos / NANOS_PER_MILLI);
  }

  @Override
  public boolean isSlow(long nanos) {
    return slowLog.isSlow(nanos);
  }

  @Override
  public boolean answered(Command command, Session session, Timeline timeline) {
    long nanos = timeline.totalNanos();
    if (latency.records(nanos / NANOS_PER_MILLI)) {
      WAIT_EVENTS.forEach(
          (stage, event) -> latency.observe(event, timeline.nanosIn(stage) / NANOS_PER_MILLI));
    }
    if (!slowLog.isSlow(nanos) || !isWorthLogging(command, timeline)) {
      return false;
    }
    Map<Stage, Long> stages = new EnumMap<>(Stage.class);
    for (Stage stage : Stage.values()) {
      stages.put(stage, timeline.nanosIn(stage));
    }
    log(command.spec(), command.arguments(), session, nanos, stages);
    return true;
  }

  private boolean isWorthLogging(Command command, Timeline timeline) {
    long nanos = timeline.totalNanos();
    if (!command.isKnown() || !command.hasArity() || command.is(CommandFlag.FOR_DOCTOR)) {
      return false;
    }
    // the commands of an EXEC that ran here have entries of their own, as in Redis
    if (command.is(CommandFlag.SKIP_SLOWLOG)
        && timeline.nanosIn(Stage.FORWARDING) == 0
        && !slowLog.isSlow(nanos - timeline.nanosIn(Stage.EXECUTION))) {
      return false;
    }
    return slowLog.isSlow(nanos - timeline.nanosIn(Stage.QUEUE))
        || slowLog.samplesQueued(clock.millis() / 1000, nanos);
  }

  private void log(
      CommandSpec spec,
      byte[][] arguments,
      Session session,
      long nanos,
      Map<Stage, Long> stageNanos) {
    Map<String, Long> stages = new LinkedHashMap<>();
    for (Stage stage : Stage.values()) {
      stages.put(Json.name(stage), stageNanos.getOrDefault(stage, 0L) / NANOS_PER_MICRO);
    }
    slowLog.add(
        clock.instant().getEpochSecond(),
        nanos / NANOS_PER_MICRO,
        stages,
        hidesUserData.getAsBoolean() ? spec.withoutUserData(arguments) : spec.shown(arguments),
        session.connection().remoteAddress(),
        session.name());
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
