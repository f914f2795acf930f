package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.number;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.words;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.util.List;

/** The settings of log, slow log, latency, events and metrics. */
public final class MonitoringSettings {
  /** Redis's levels of logging, the most verbose first. */
  public enum LogLevel {
    DEBUG,
    VERBOSE,
    NOTICE,
    WARNING,
    NOTHING
  }

  public static final Setting<LogLevel> LOGLEVEL =
      changeable(
          "loglevel", choice(List.of(LogLevel.values())), LogLevel.NOTICE, "Verbosity of the log.");

  public static final Setting<Boolean> HIDE_USER_DATA_FROM_LOG =
      changeable(
          "hide-user-data-from-log",
          yesNo(),
          false,
          "Whether the slow log shows digests instead of keys, and no values.");

  public static final Setting<String> AUDIT_LOG_DIR =
      fixed(
          "audit-log-dir",
          text(),
          "audit",
          "Directory of the audit log, relative to dir; empty for none.");

  public static final Setting<Long> AUDIT_LOG_MAX_SIZE =
      fixed(
          "audit-log-max-size",
          memory(4096, Long.MAX_VALUE),
          4L << 20,
          "Size at which a file of the audit log is rotated.");

  public static final Setting<Integer> AUDIT_LOG_KEEP =
      fixed(
          "audit-log-keep",
          integer(1, 1000),
          4,
          "Number of rotated files to keep for each file of the audit log.");

  public static final Setting<Integer> ADMIN_PORT =
      fixed(
          "admin-port",
          integer(0, 65535),
          0,
          "HTTP port for the console, /metrics (Prometheus) and /health; 0 for none.");

  public static final Setting<String> ADMIN_BIND =
      fixed(
          "admin-bind",
          text(),
          "127.0.0.1",
          "Address on which the HTTP port listens. Metrics and probes require no password.");

  public static final Setting<Boolean> ADMIN_TLS =
      fixed(
          "admin-tls",
          yesNo(),
          false,
          "Whether admin-port uses HTTPS, with the certificate in tls-cert-file.");

  public static final Setting<Integer> CONSOLE_TLS_PORT =
      fixed(
          "console-tls-port",
          integer(0, 65535),
          0,
          "Additional HTTPS port for the console, which leaves admin-port unchanged; 0"
              + " for none. If clients use TLS, logging in requires this or admin-tls.");

  public static final Setting<List<String>> CONSOLE_HOSTS =
      changeable(
          "console-hosts",
          words(64, "host names"),
          List.of(),
          "Host names at which browsers may open the console without a password, in"
              + " addition to localhost and IP addresses. They do not apply in protected mode.");

  public static final Setting<Long> SLOWLOG_LOG_SLOWER_THAN =
      changeable(
              "slowlog-log-slower-than",
              number(-1, Long.MAX_VALUE),
              10_000L,
              "Commands that take longer than this many microseconds are recorded in the slow"
                  + " log; 0 records all, and -1 none.")
          .alias("commandlog-execution-slower-than");

  public static final Setting<Integer> SLOWLOG_MAX_LEN =
      changeable(
              "slowlog-max-len",
              integer(0, 1_000_000),
              128,
              "Maximum number of entries in the slow log.")
          .alias("commandlog-slow-execution-max-len");

  public static final Setting<Long> LATENCY_MONITOR_THRESHOLD =
      changeable(
          "latency-monitor-threshold",
          number(0, Long.MAX_VALUE),
          0L,
          "Events that take at least this many milliseconds are recorded for LATENCY; 0"
              + " disables the latency monitor.");

  public static final Setting<Boolean> LATENCY_TRACKING =
      changeable("latency-tracking", yesNo(), true, "Whether INFO latencystats is available.");

  public static final Setting<Percentiles> LATENCY_TRACKING_INFO_PERCENTILES =
      changeable(
          "latency-tracking-info-percentiles",
          Percentiles.TYPE,
          new Percentiles(List.of(50.0, 99.0, 99.9)),
          "Percentiles that INFO latencystats shows.");

  public static final Setting<KeyspaceEvents> NOTIFY_KEYSPACE_EVENTS =
      changeable(
          "notify-keyspace-events",
          KeyspaceEvents.TYPE,
          KeyspaceEvents.NONE,
          "Classes of keyspace notifications to publish; K, E or both select the" + " channels.");

  public static final Setting<Long> BUSY_REPLY_THRESHOLD =
      changeable(
              "busy-reply-threshold",
              number(0, Long.MAX_VALUE),
              5_000L,
              "Time in milliseconds that a script may run before the clients that wait for it"
                  + " get BUSY.")
          .alias("lua-time-limit");

  public static final Setting<Long> CAPACITY_OPERATIONS =
      changeable(
          "capacity-operations",
          number(0, Long.MAX_VALUE),
          0L,
          "Maximum throughput of this node in operations per second, for the capacity"
              + " metrics; 0 bases them on CPU time.");

  public static final Setting<Integer> CAPACITY_MILLICORES =
      changeable(
          "capacity-millicores",
          integer(0, 10_000_000),
          0,
          "CPU allocated to this node in millicores; 0 for all CPUs that it may use. The"
              + " capacity metrics follow it at once; threads and the budget of background"
              + " work follow it at the next start.");

  public static final Setting<Integer> CAPACITY_TARGET =
      changeable(
          "capacity-target",
          integer(10, 95),
          70,
          "Target utilisation of a node in percent, for the metric that suggests a number"
              + " of nodes.");

  static final List<Setting<?>> ALL =
      List.of(
          LOGLEVEL,
          HIDE_USER_DATA_FROM_LOG,
          AUDIT_LOG_DIR,
          AUDIT_LOG_MAX_SIZE,
          AUDIT_LOG_KEEP,
          ADMIN_PORT,
          ADMIN_BIND,
          ADMIN_TLS,
          CONSOLE_TLS_PORT,
          CONSOLE_HOSTS,
          SLOWLOG_LOG_SLOWER_THAN,
          SLOWLOG_MAX_LEN,
          LATENCY_MONITOR_THRESHOLD,
          LATENCY_TRACKING,
          LATENCY_TRACKING_INFO_PERCENTILES,
          NOTIFY_KEYSPACE_EVENTS,
          BUSY_REPLY_THRESHOLD,
          CAPACITY_OPERATIONS,
          CAPACITY_MILLICORES,
          CAPACITY_TARGET);

  private MonitoringSettings() {}
}
