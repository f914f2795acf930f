package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.capacity.SizePlan;
import dev.rondo.server.config.InvalidSettingException;
import dev.rondo.server.config.MemorySize;
import dev.rondo.server.support.json.Json;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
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
      "Computes how many nodes a load needs, and their memory, disk and network.",
      "It uses measured costs, and needs no server. Amounts may end in k, m or g, and sizes in",
      "kb, mb or gb."
    },
    sortOptions = false)
final class PlanCommand implements Callable<Integer> {
  private static final double GB = 1L << 30;
  private static final double BITS_OF_GIGABIT = 8 / 1e9;
  private static final int MAX_COPIES = 16;

  @Option(
      names = "--sessions",
      required = true,
      converter = Amount.class,
      description = "How many sessions there are at once.")
  private long sessions;

  @Option(
      names = "--session-size",
      defaultValue = "2kb",
      converter = Amount.class,
      description = "The size of a session. Default: ${DEFAULT-VALUE}")
  private long sessionBytes;

  @Option(
      names = "--reads",
      required = true,
      converter = Amount.class,
      description = "Reads per second, at the busiest time.")
  private long reads;

  @Option(
      names = "--writes",
      required = true,
      converter = Amount.class,
      description = "Writes per second.")
  private long writes;

  @Option(
      names = "--copies",
      defaultValue = "3",
      description = "Copies of each session: cluster-replicas. Default: ${DEFAULT-VALUE}")
  private int copies;

  @Option(
      names = "--failures",
      defaultValue = "1",
      description = "How many nodes may fail at once. Default: ${DEFAULT-VALUE}")
  private int failures;

  @Option(
      names = "--cores",
      defaultValue = "8",
      description = "Processors of each node. Default: ${DEFAULT-VALUE}")
  private int cores;

  @Option(
      names = "--read-cost",
      defaultValue = "20",
      description = {
        "Microseconds of processor time that a read takes on one node of your machines, without a",
        "cluster; scripts/bench measures it. Default: ${DEFAULT-VALUE}"
      })
  private double readMicros;

  @Option(
      names = "--write-cost",
      defaultValue = "30",
      description = "The same for a write. Default: ${DEFAULT-VALUE}")
  private double writeMicros;

  @Option(
      names = "--disk-read-cost",
      defaultValue = "70",
      description = "The same for a read from the disk. Default: ${DEFAULT-VALUE}")
  private double diskReadMicros;

  @Option(
      names = "--disk-reads",
      defaultValue = "5",
      description = "Percent of the reads that need the disk. Default: ${DEFAULT-VALUE}")
  private double diskPercent;

  @Option(names = "--json", description = "Prints JSON, on one line.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** A number or size in Redis's notation. */
  static final class Amount implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return MemorySize.parse(text);
      } catch (InvalidSettingException e) {
        throw new TypeConversionException(
            "'" + text + "' is not an amount, such as 500, 50m or 2kb");
      }
    }
  }

  @Override
  public Integer call() {
    SizePlan.Load load =
        new SizePlan.Load(sessions, sessionBytes, reads, writes, copies, failures, cores);
    check(load);
    SizePlan plan;
    try {
      plan =
          SizePlan.of(
              load,
              readMicros,
              writeMicros,
              Math.max(0, diskReadMicros - readMicros) * diskPercent / 100);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.of(fields(plan)));
    } else {
      lines(load, plan).forEach(out::println);
    }
    return 0;
  }

  private void check(SizePlan.Load load) {
    String mistake = null;
    if (copies < 1 || copies > MAX_COPIES) {
      mistake = "--copies must be 1 to " + MAX_COPIES;
    } else if (failures < 0 || cores < 1) {
      mistake = "--failures must be 0 or more, and --cores 1 or more";
    } else if (!(readMicros > 0 && writeMicros > 0)) {
      mistake = "--read-cost and --write-cost must be more than 0";
    } else if (!(diskReadMicros > 0 && diskPercent >= 0 && diskPercent <= 100)) {
      mistake = "--disk-read-cost must be more than 0, and --disk-reads 0 to 100";
    } else if (failures > load.tolerable()) {
      mistake =
          "%d copies tolerate %d failed nodes, because a majority must answer: %d need --copies %d"
              .formatted(copies, load.tolerable(), failures, 2 * failures + 1);
    }
    if (mistake != null) {
      throw new ParameterException(spec.commandLine(), mistake);
    }
  }

  private static Map<String, Object> fields(SizePlan plan) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("nodes", plan.nodes());
    fields.put("node-memory", plan.memoryBytes());
    fields.put("disk-bytes", plan.diskBytes());
    fields.put("network-bytes-per-second", plan.networkBytes());
    fields.put("busy-cores", Math.round(plan.cores()));
    fields.put("replace-seconds", plan.replaceSeconds());
    return fields;
  }

  private static List<String> lines(SizePlan.Load load, SizePlan plan) {
    double memory = plan.memoryBytes() / GB;
    return List.of(
        text("%,d nodes, each with", plan.nodes()),
        text("  %,d processors", load.coresOfNode()),
        text("  %,.0f GB of memory, of which node-memory %.0fgb", Math.ceil(memory * 1.25), memory),
        text("  %,.0f GB of disk (SSD)", Math.max(1, Math.ceil(plan.diskBytes() / GB))),
        text("  %.1f Gbit/s of network in each direction", gigabits(plan)),
        "",
        text(
            "Processors: a read takes %.0f microseconds on all nodes together, and a write %.0f."
                + " The load keeps %,.0f processors busy. Nodes should use at most %.0f %% of"
                + " theirs, also while %d of them failed.",
            plan.readMicros(),
            plan.writeMicros(),
            plan.cores(),
            100 * SizePlan.TARGET,
            load.failures()),
        text(
            "Disk: each session is on %d nodes. Replaced and expired sessions may take as much room"
                + " again, and a disk should be at most %.0f %% full.",
            load.copies(), 100 * SizePlan.TARGET),
        text(
            "Memory: room for the %.0f %% of the sessions that are used most; the others are read"
                + " from the disk. The system needs a fifth beside node-memory.",
            100 * SizePlan.IN_MEMORY),
        "Network: clients use any node, which gets sessions from others and sends them copies.",
        text(
            "A lost node is replaced in about %,d seconds; on busy nodes, expect twice as long.",
            plan.replaceSeconds()),
        "",
        "Machines differ by a factor of two and more. Before you buy some, measure a read and a write"
            + " on one of them, and name them with --read-cost and --write-cost.");
  }

  private static double gigabits(SizePlan plan) {
    return Math.max(0.1, plan.networkBytes() * BITS_OF_GIGABIT);
  }

  private static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
