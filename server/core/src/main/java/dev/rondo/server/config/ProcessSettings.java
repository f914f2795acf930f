package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings of the process: background, supervisor, log file and pid file. */
public final class ProcessSettings {
  /** Which program started the node and waits until it is ready. */
  public enum Supervisor {
    NO,
    UPSTART,
    SYSTEMD,
    AUTO
  }

  public static final Setting<Boolean> DAEMONIZE =
      fixed(
          "daemonize",
          yesNo(),
          false,
          "Whether to run in the background. The command rondo server then returns once"
              + " the node serves clients.");

  public static final Setting<Supervisor> SUPERVISED =
      fixed(
          "supervised",
          choice(List.of(Supervisor.values())),
          Supervisor.NO,
          "With systemd or auto, the node stays in the foreground and notifies systemd"
              + " when it is ready, for units with Type=notify.");

  public static final Setting<String> PIDFILE =
      fixed(
          "pidfile",
          text(),
          "",
          "File that contains the process id while the node runs; empty for none.");

  public static final Setting<String> LOGFILE =
      fixed(
          "logfile",
          text(),
          "",
          "Log file, which may be rotated by renaming it at any time; empty for standard error.");

  static final List<Setting<?>> ALL = List.of(DAEMONIZE, SUPERVISED, PIDFILE, LOGFILE);

  private ProcessSettings() {}

  /** The file that a setting names, relative to the data directory as in Redis; null for none. */
  public static @Nullable Path file(Config config, Setting<String> setting) {
    String name = config.get(setting);
    return name.isEmpty()
        ? null
        : config.get(StorageSettings.DIR).toAbsolutePath().resolve(name).normalize();
  }
}
