package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.json.Json;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.BenchReport;
import dev.rondo.server.tools.bench.CpuCost;
import dev.rondo.server.tools.bench.CpuMeter;
import dev.rondo.server.tools.bench.DiscoveredRoutes;
import dev.rondo.server.tools.bench.IntervalStats;
import dev.rondo.server.tools.bench.Plot;
import dev.rondo.server.tools.bench.RealisticSessions;
import dev.rondo.server.tools.bench.Routes;
import dev.rondo.server.tools.bench.SessionEvents;
import dev.rondo.server.tools.bench.SessionWorkload;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.client.NettyConnectionLoop;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code rondo bench}: a session workload for any server that speaks Redis's protocol. */
@Command(
    name = "bench",
    sortOptions = false,
    description = {
      "Runs a load test with a session workload against Rondo or Redis.",
      "Requests are sent at a fixed rate, and latency is measured from the time at"
          + " which each request was due. The report also has errors, missing sessions, lost"
          + " writes and the servers' CPU time."
    })
final class BenchCommand implements Callable<Integer> {
  private static final String HEADER =
      " second requests/s   p50 ms   p99 ms p99.9 ms   max ms  late % errors missing   lost disconnects";
  private static final String DEFAULT = " Default: ${DEFAULT-VALUE}";

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--servers",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Comma-separated servers or Sentinels, used instead of --host and --port.")
  private List<String> servers = new ArrayList<>();

  @Option(names = "--cluster", description = "Acts as a Redis Cluster client.")
  private boolean isCluster;

  @Option(
      names = "--sentinel-master",
      paramLabel = "NAME",
      description = "Treats the addresses as Sentinels, and follows the master with this name.")
  private String master = "";

  @Option(
      names = "--sentinel-password",
      paramLabel = "PASSWORD",
      description = "Password of the Sentinels. Default: REDIS_SENTINEL_AUTH, or none")
  private String sentinelPassword;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "Single commands: strings, hashes, growing or churn. Web requests: express, spring,"
              + " spring-indexed, login, php, limiter, timeline, post, like, presence, counter or page."
              + DEFAULT)
  private String mix = "strings";

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Prefix of all keys." + DEFAULT)
  private String prefix = "rondo-bench:";

  @Option(names = "--sessions", paramLabel = "N", description = "Number of sessions." + DEFAULT)
  private int sessions = 10_000;

  @Option(
      names = "--bytes",
      paramLabel = "BYTES",
      description = "Size of a session in bytes." + DEFAULT)
  private int bytes = 2000;

  @Option(
      names = "--realistic",
      description =
          "Sends compressible sessions of about 1,850 bytes, as web frameworks store them,"
              + " instead of random bytes.")
  private boolean isRealistic;

  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      description = "TTL of a session in seconds." + DEFAULT)
  private int ttl = 86_400;

  @Option(
      names = "--no-fill",
      description = "Reuses the sessions of an earlier run instead of creating them.")
  private boolean skipsFill;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Requests per second; 0 measures the maximum throughput." + DEFAULT)
  private int rate = 1000;

  @Option(names = "--clients", paramLabel = "N", description = "Number of clients." + DEFAULT)
  private int clients = 48;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Number of connections that the clients share. Default: one for each client")
  private @Nullable Integer connections;

  @Option(
      names = "--pipeline",
      paramLabel = "N",
      description = "Pipeline depth: the number of requests that a client sends at once." + DEFAULT)
  private int pipeline = 1;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Seconds of load before the measurement starts." + DEFAULT)
  private int warmUp = 2;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description =
          "Duration of the measurement. Default: 30, unless --requests or --phases is given")
  private @Nullable Integer seconds;

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "Stops after this number of requests.")
  private long requests = Long.MAX_VALUE;

  @Option(
      names = "--phases",
      description =
          "Starts a new phase for each line of standard input, named by that line. The"
              + " run stops at the end of the input.")
  private boolean readsPhases;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      description =
          "Seconds covered by each row of the table and each point of the plot." + DEFAULT)
  private int interval = 1;

  @Option(names = "--json", description = "Prints JSON instead of the table.")
  private boolean json;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Writes a plot of the results over time to this SVG file.")
  private @Nullable Path svg;

  @Option(names = "--title", paramLabel = "TEXT", description = "Title of the plot.")
  private String title = "rondo bench";

  @Spec private CommandSpec spec = CommandSpec.create();

  BenchCommand(Map<String, String> environment) {
    sentinelPassword = environment.getOrDefault("REDIS_SENTINEL_AUTH", "");
  }

  @Override
  @SuppressWarnings("try") // the subscribers only need to exist
  public Integer call() throws IOException {
    Bench.Load load = load();
    Workload workload = workload();
    Path directory = svg == null ? null : svg.toAbsolutePath().getParent();
    require(
        directory == null || Files.isWritable(directory), "--svg: cannot write to " + directory);
    BenchReport report;
    try (Routes routes = routes();
        NettyConnectionLoop loop = new NettyConnectionLoop();
        SessionEvents _ = new SessionEvents(workload, serversOf(routes), this::note)) {
      Bench bench = new Bench(loop, routes, workload, load);
      if (!skipsFill) {
        bench.fill();
      }
      if (readsPhases) {
        Thread.ofVirtual().name("rondo-phases").start(() -> readPhases(bench));
      }
      // loading the formatter with the first row would delay requests
      var _ = String.format(Locale.ROOT, "%5.2f %5d", 0.1, 1L);
      CpuMeter cpu = new CpuMeter(serversOf(routes), this::note);
      printTable(HEADER);
      report = bench.measure(this::printRow, cpu);
      report = report.with(cpu.use(report.total(), new CpuCost.Traffic(mix(), bytes, isCluster)));
    }
    print(report);
    if (svg != null) {
      Files.writeString(svg, Plot.svg(title, report));
    }
    return 0;
  }

  private Bench.Load load() {
    requireRange("--clients", clients, 1, 10_000);
    int shared = Objects.requireNonNullElse(connections, clients);
    requireRange("--connections", shared, 1, clients);
    requireRange("--pipeline", pipeline, 1, 10_000);
    requireRange("--rate", rate, 0, 10_000_000);
    requireRange("--warm-up", warmUp, 0, 86_400);
    requireRange("--interval", interval, 1, 3600);
    requireRange("--timeout", node.timeout().toMillis(), 1, 3_600_000);
    require(requests > 0, "--requests must be positive");
    int longest = interval * Bench.MAX_INTERVALS;
    int duration =
        Objects.requireNonNullElse(
            seconds, readsPhases || requests != Long.MAX_VALUE ? longest : 30);
    requireRange("with this --interval, --seconds", duration, 1, longest);
    return new Bench.Load(
        clients,
        shared,
        pipeline,
        rate,
        Duration.ofSeconds(warmUp),
        Duration.ofSeconds(duration),
        requests,
        Duration.ofSeconds(interval),
        node.timeout());
  }

  private Workload workload() {
    requireRange("--sessions", sessions, 1, 100_000_000);
    requireRange("--bytes", bytes, mix.equals("strings") ? SessionWorkload.MIN_BYTES : 1, 1 << 20);
    require(ttl > 0, "--ttl must be positive");
    require(!prefix.isEmpty(), "--prefix must not be empty");
    if (mix().isWeb()) {
      for (String option : List.of("--bytes", "--realistic", "--ttl")) {
        require(
            !spec.commandLine().getParseResult().hasMatchedOption(option),
            option + " does not apply to the workload " + mix);
      }
      return Workload.of(mix(), prefix, sessions, new SplittableRandom());
    }
    if (isRealistic) {
      require(
          !spec.commandLine().getParseResult().hasMatchedOption("--bytes"),
          "--realistic and --bytes exclude each other");
      require(mix() != Workload.Mix.GROWING, "--realistic does not apply to the workload growing");
      bytes = RealisticSessions.MEAN_BYTES;
    }
    return new SessionWorkload(
        mix(), prefix, sessions, bytes, isRealistic, ttl, new SplittableRandom());
  }

  private Workload.Mix mix() {
    Optional<Workload.Mix> named = Workload.Mix.labelled(mix);
    List<String> labels = Arrays.stream(Workload.Mix.values()).map(Workload.Mix::label).toList();
    require(named.isPresent(), "--workload must be one of " + String.join(", ", labels));
    return named.orElseThrow();
  }

  private List<ServerAddress> serversOf(Routes routes) {
    byte[] key = prefix.getBytes(UTF_8);
    return IntStream.range(0, clients).mapToObj(client -> routes.serverFor(client, key)).toList();
  }

  private Routes routes() throws IOException {
    require(!isCluster || master.isEmpty(), "--cluster and --sentinel-master exclude each other");
    ServerAddress first = node.server(node.timeout());
    List<ServerAddress> all =
        servers.isEmpty()
            ? List.of(first)
            : servers.stream().map(text -> address(first, text)).toList();
    if (isCluster) {
      return DiscoveredRoutes.ofCluster(all, this::note);
    } else if (!master.isEmpty()) {
      return DiscoveredRoutes.ofSentinel(all, master, sentinelPassword, this::note);
    } else if (all.size() == 1) {
      RedisConnection.openAndPing(all.getFirst())
          .close(); // a wrong address or password fails at once
    }
    return Routes.plain(all, clients);
  }

  private ServerAddress address(ServerAddress template, String text) {
    Matcher parts = Pattern.compile("\\[?([^/@\\[\\]]+)]?:(\\d{1,5})").matcher(text);
    require(parts.matches(), "--servers takes HOST:PORT,HOST:PORT,...");
    int port = Integer.parseInt(parts.group(2));
    requireRange("a port", port, 1, 65_535);
    return template.at(parts.group(1), port);
  }

  private void readPhases(Bench bench) {
    try {
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String name = input.readLine(); name != null; name = input.readLine()) {
        bench.beginPhase(name);
      }
    } catch (IOException | InterruptedException e) {
      note("cannot read the phases: " + e);
    } finally {
      bench.stop();
    }
  }

  private void print(BenchReport report) {
    if (json) {
      spec.commandLine().getOut().println(Json.of(report));
    }
    printTable("");
    printTable(HEADER);
    report.phases().forEach(this::printRow);
    printRow(report.total());
    report.errors().forEach((message, count) -> printTable("errors: " + count + " x " + message));
    if (report.cpu() != null) {
      printTable(report.cpu().toString());
    }
    if (report.writes() != null) {
      printTable(report.writes().toString());
    }
  }

  private void printRow(IntervalStats row) {
    printTable(
        String.format(
            Locale.ROOT,
            "%7.0f %10.0f %8.2f %8.2f %8.2f %8.2f %7.2f %6d %7d %6d %11d  %s",
            row.startSeconds(),
            row.perSecond(),
            row.p50Millis(),
            row.p99Millis(),
            row.p999Millis(),
            row.maxMillis(),
            row.latePercent(),
            row.errors(),
            row.missing(),
            row.lost(),
            row.disconnects(),
            row.name()));
  }

  private void printTable(String line) {
    if (!json) {
      spec.commandLine().getOut().println(line.stripTrailing());
    }
  }

  private void note(String line) {
    spec.commandLine().getErr().println("rondo: " + line);
  }

  private void requireRange(String option, long value, long min, long max) {
    require(value >= min && value <= max, option + " must be from " + min + " to " + max);
  }

  private void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }
}
