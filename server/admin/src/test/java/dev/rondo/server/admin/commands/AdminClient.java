package dev.rondo.server.admin.commands;

import dev.rondo.server.admin.metrics.CommandStatistics;
import dev.rondo.server.admin.metrics.InfoReport;
import dev.rondo.server.admin.metrics.KeySample;
import dev.rondo.server.admin.metrics.LatencyMonitor;
import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.admin.metrics.ProcessStats;
import dev.rondo.server.admin.metrics.ServerStats;
import dev.rondo.server.admin.metrics.SlowLog;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.session.Monitors;
import dev.rondo.storage.store.Compression;
import dev.rondo.storage.store.StoreStatistics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A node with all commands of operators, whose background work, timers and machine the test
 * simulates.
 */
final class AdminClient implements AutoCloseable {
  static final String VERSION = "7.2.5";
  static final int NODE_PORT = 6379;

  final SettableClock clock = new SettableClock();
  final Config config;
  final LatencyMonitor latency = new LatencyMonitor(clock, 1);
  final CommandStatistics statistics = new CommandStatistics();
  final SlowLog slowLog = new SlowLog(-1, 128);
  final Monitors monitors = new Monitors(clock);
  final Checkpoints checkpoints;

  /** What was done to the node, in words. */
  final List<String> events = new ArrayList<>();

  /** What waits for its time; for how long is among the events. */
  final Queue<Runnable> timers = new ArrayDeque<>();

  /** What waits for a thread; runs at once unless {@link #holdBackgroundWork} is set. */
  final Queue<Runnable> backgroundWork = new ArrayDeque<>();

  boolean holdBackgroundWork;
  private final CommandHarness harness;

  /**
   * @param directory is empty
   * @param flags settings, as on the command line
   */
  AdminClient(Path directory, String... flags) {
    this.config = ConfigSources.ofFlags(flags).resolve();
    this.checkpoints =
        new Checkpoints(
            directory.resolve("checkpoints"), this::copyData, () -> 0, clock, this::execute);
    List<CommandSpec> all = new ArrayList<>(rows());
    all.addAll(new StringCommands(() -> 512L << 20).rows());
    all.addAll(new TransactionCommands().rows());
    this.harness = CommandHarness.open(all);
  }

  /** The rows of this package but COMMAND's and ACL's. */
  List<CommandSpec> rows() {
    return Stream.of(
            new ConfigCommands(
                    config,
                    () -> events.add("reset"),
                    new Background(this::execute),
                    (changes, _, done) -> {
                      config.set(changes);
                      done.run();
                    })
                .rows(),
            new InfoCommand((sections, isDirect) -> InfoReport.render(stats(), sections, isDirect))
                .rows(),
            new PersistenceCommands(checkpoints).rows(),
            new LatencyCommands(
                    latency,
                    statistics,
                    () -> config.get(MonitoringSettings.LATENCY_MONITOR_THRESHOLD),
                    clock)
                .rows(),
            new SlowlogCommands(slowLog).rows(),
            new MemoryCommands(
                    AdminClient::stats, () -> events.add("purge"), new Background(this::execute))
                .rows(),
            new LolwutCommand(() -> VERSION, new Random(1)).rows(),
            new MonitorCommand(monitors).rows(),
            new ShutdownCommand(() -> events.add("shutdown")).rows(),
            new DebugCommand(
                    () -> config.get(NetworkSettings.ENABLE_DEBUG_COMMAND),
                    (millis, task) -> {
                      events.add("after " + millis);
                      timers.add(task);
                    },
                    paused -> events.add("expiry paused: " + paused))
                .rows(),
            new ServerCommands(clock, false).rows())
        .flatMap(List::stream)
        .toList();
  }

  private void copyData(Path target) {
    events.add("checkpoint");
    try {
      Files.createDirectory(target);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void execute(Runnable task) {
    if (holdBackgroundWork) {
      backgroundWork.add(task);
    } else {
      task.run();
    }
  }

  CommandHarness harness() {
    return harness;
  }

  /** Runs a command line and gives the reply, with blanks for line ends. */
  String run(String line) {
    return harness.runLine(line).replace("\r\n", " ").stripTrailing();
  }

  /** Statistics in which each number is different. */
  static NodeStats stats() {
    return new NodeStats(
        new NodeStats.Node(
            "0.1",
            "an os",
            "0".repeat(40),
            12,
            NODE_PORT,
            0,
            List.of("*"),
            "",
            0,
            "nio",
            1,
            "rondo",
            "",
            false,
            false),
        1_700_000_000_000_000L,
        new NodeStats.Clients(3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0),
        new NodeStats.Limits(10_000, 10, "7.2.5"),
        new NodeStats.StoredData(0, 0, "noeviction", true, 0, 0),
        new ProcessStats(100, 200, 1000, 10, 20, 300, 10_000, 1, 2),
        new ServerStats(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 14, 11, 12, 13, 400, 0, 0, 0, 0, 0, 0, 0),
        new StoreStatistics(
            60,
            40,
            25,
            30,
            40,
            20,
            5000,
            50,
            0,
            6,
            0,
            7,
            8,
            9,
            10,
            true,
            new Compression.Stats(1, 0, 0, 0, false)),
        new NodeStats.Saves(false, 0, true, -1, -1, 0, 0, 0, false, 0, 0),
        new NodeStats.Scripts(0, 0, 0, 0, 0),
        new TreeMap<>(),
        new TreeMap<>(),
        Map.of(),
        null,
        List.of(new NodeStats.Database(0, 4, 1, 0, new KeySample())),
        List.of(),
        null);
  }

  @Override
  public void close() {
    harness.close();
  }
}
