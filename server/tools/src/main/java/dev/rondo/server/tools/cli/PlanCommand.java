package dev.rondo.server.tools.cli;

import dev.rondo.server.config.InvalidSettingException;
import dev.rondo.server.config.MemorySize;
import dev.rondo.server.json.Json;
import dev.rondo.server.tools.sizing.BuiltInCosts;
import dev.rondo.server.tools.sizing.Costs;
import dev.rondo.server.tools.sizing.SizePlan;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code rondo plan}: how large a cluster a load needs. */
@Command(
    name = "plan",
    description = {
      "Estimates the nodes, memory, disk and network that a workload needs.",
      "It uses measured costs, and needs no running server."
          + " Numbers may end in k, m or g, and sizes in kb, mb or gb."
    },
    sortOptions = false)
final class PlanCommand implements Callable<Integer> {
  private static final int MAX_COPIES = 16;
  private static final int MAX_RATIO = 1000;

  @Option(
      names = "--sessions",
      paramLabel = "N",
      required = true,
      converter = Amount.class,
      description = "Number of concurrent sessions.")
  private long sessions;

  @Option(
      names = "--session-size",
      paramLabel = "SIZE",
      defaultValue = "2kb",
      converter = Amount.class,
      description = "Size of a session. Default: ${DEFAULT-VALUE}")
  private long sessionBytes;

  @Option(
      names = "--compression-ratio",
      paramLabel = "RATIO",
      description =
          "The rondo_compression_ratio that INFO shows for your sessions. Default: that of the"
              + " run in --costs, or 1")
  private @Nullable Double compressionRatio;

  @Option(
      names = "--session-minutes",
      paramLabel = "MINUTES",
      defaultValue = "30",
      description =
          "Lifetime of a session until it expires; 0 means no expiry. Default: ${DEFAULT-VALUE}")
  private double sessionMinutes;

  @Option(
      names = "--reads",
      paramLabel = "N",
      required = true,
      converter = Amount.class,
      description = "Reads per second at peak load.")
  private long reads;

  @Option(
      names = "--writes",
      paramLabel = "N",
      required = true,
      converter = Amount.class,
      description = "Writes per second.")
  private long writes;

  @Option(
      names = "--clients",
      paramLabel = "TYPE",
      defaultValue = "plain",
      description =
          "Type of the clients: plain (nodes forward their requests) or cluster. Default:"
              + " ${DEFAULT-VALUE}")
  private String clients = "plain";

  @Option(
      names = "--copies",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Replication factor, as in the setting cluster-replicas. Default: ${DEFAULT-VALUE}")
  private int copies;

  @Option(
      names = "--regions",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of regions, each of which can serve the whole load. Default: ${DEFAULT-VALUE}")
  private int regions;

  @Option(
      names = "--failures",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of simultaneous node failures to tolerate. Default: ${DEFAULT-VALUE}")
  private int failures;

  @Option(
      names = "--cores",
      paramLabel = "N",
      defaultValue = "8",
      description = "CPU cores per node. Default: ${DEFAULT-VALUE}")
  private int cores;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Predicts the load for this number of nodes per region. Default: the smallest sufficient number")
  private @Nullable Integer nodes;

  @Option(
      names = "--costs",
      paramLabel = "FILE",
      description = "Output of 'rondo bench --json' for a small cluster on your hardware.")
  private @Nullable Path costsFile;

  @Option(
      names = "--read-cost",
      paramLabel = "MICROS",
      description =
          "CPU time of a read on a busy standalone node, in microseconds. Default:"
              + " derived from --costs, or from built-in measurements")
  private @Nullable Double readMicros;

  @Option(
      names = "--write-cost",
      paramLabel = "MICROS",
      description = "CPU time of a write, in microseconds, measured like --read-cost.")
  private @Nullable Double writeMicros;

  @Option(
      names = "--expiry-cost",
      paramLabel = "MICROS",
      defaultValue = "50",
      description =
          "CPU time to expire and purge a session on one replica, in microseconds."
              + " Default: ${DEFAULT-VALUE}")
  private double endMicros;

  @Option(
      names = "--disk-read-cost",
      paramLabel = "MICROS",
      defaultValue = "70",
      description = "CPU time of a disk read, in microseconds. Default: ${DEFAULT-VALUE}")
  private double diskReadMicros;

  @Option(
      names = "--disk-reads",
      paramLabel = "PERCENT",
      defaultValue = "5",
      description = "Percentage of reads that go to disk. Default: ${DEFAULT-VALUE}")
  private double diskPercent;

  @Option(
      names = "--disk-bandwidth",
      paramLabel = "SIZE",
      defaultValue = "500mb",
      converter = Amount.class,
      description = "Throughput of a node's disk, in bytes per second. Default: ${DEFAULT-VALUE}")
  private long diskBandwidth;

  @Option(
      names = "--disk-latency",
      paramLabel = "MILLIS",
      defaultValue = "0.2",
      description = "Latency of a disk read, in milliseconds. Default: ${DEFAULT-VALUE}")
  private double diskMillis;

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** A number or size in Redis's notation. */
  static final class Amount implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return MemorySize.parse(text);
      } catch (InvalidSettingException _) {
        throw new TypeConversionException(
            "'" + text + "' is not an amount, such as 500, 50m or 2kb");
      }
    }
  }

  @Override
  public Integer call() {
    PlanReport report;
    try {
      Costs.Run run = costsFile == null ? BuiltInCosts.RUN : CostsFile.read(costsFile);
      SizePlan.Load load =
          load(Objects.requireNonNullElse(compressionRatio, run.compressionRatio()));
      SizePlan.Machine machine = machine(Costs.of(run));
      check(load, machine.costs());
      SizePlan plan =
          nodes == null ? SizePlan.of(load, machine) : SizePlan.withNodes(nodes, load, machine);
      SizePlan.Load smaller =
          nodes == null ? SizePlan.smallerSetup(load, machine).orElse(null) : null;
      report = new PlanReport(machine, run, load, plan, smaller);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.of(report.fields()));
    } else {
      report.lines().forEach(out::println);
    }
    return 0;
  }

  private SizePlan.Load load(double ratio) {
    return new SizePlan.Load(
        sessions,
        sessionBytes,
        ratio,
        60 * sessionMinutes,
        (double) reads,
        (double) writes,
        diskPercent / 100,
        clients.equals("cluster"),
        copies,
        failures,
        regions);
  }

  private SizePlan.Machine machine(Costs measured) {
    Costs costs =
        new Costs(
            Objects.requireNonNullElse(readMicros, measured.readMicros()),
            Objects.requireNonNullElse(writeMicros, measured.writeMicros()));
    return new SizePlan.Machine(cores, costs, diskReadMicros, endMicros, diskBandwidth, diskMillis);
  }

  private void check(SizePlan.Load load, Costs costs) {
    String mistake = null;
    if (copies < 1 || copies > MAX_COPIES) {
      mistake = "--copies must be 1 to " + MAX_COPIES;
    } else if (regions < 1) {
      mistake = "--regions must be 1 or more";
    } else if (failures < 0 || cores < 1) {
      mistake = "--failures must be 0 or more, and --cores 1 or more";
    } else if (!(costs.readMicros() > 0 && costs.writeMicros() > 0)) {
      mistake = "--read-cost and --write-cost must be more than 0";
    } else if (!(diskReadMicros > 0 && diskPercent >= 0 && diskPercent <= 100)) {
      mistake = "--disk-read-cost must be more than 0, and --disk-reads 0 to 100";
    } else if (!(sessionMinutes >= 0 && endMicros >= 0)) {
      mistake = "--session-minutes and --expiry-cost must be 0 or more";
    } else if (!(diskBandwidth > 0 && diskMillis >= 0)) {
      mistake = "--disk-bandwidth must be more than 0, and --disk-latency 0 or more";
    } else if (!(load.compressionRatio() >= 1 && load.compressionRatio() <= MAX_RATIO)) {
      mistake = "--compression-ratio must be 1 to " + MAX_RATIO;
    } else if (!load.clusterClients() && !clients.equals("plain")) {
      mistake = "--clients must be plain or cluster";
    } else if (nodes != null && (nodes < copies || nodes > SizePlan.MAX_NODES)) {
      mistake = "--nodes must be from --copies to " + SizePlan.MAX_NODES;
    } else if (failures > load.tolerable()) {
      mistake =
          "%d copies tolerate %d failed nodes, because a majority must answer: %d need --copies %d"
              .formatted(copies, load.tolerable(), failures, 2 * failures + 1);
    }
    if (mistake != null) {
      throw new ParameterException(spec.commandLine(), mistake);
    }
  }
}
