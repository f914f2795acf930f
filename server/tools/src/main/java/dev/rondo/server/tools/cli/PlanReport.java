package dev.rondo.server.tools.cli;

import com.google.errorprone.annotations.FormatMethod;
import dev.rondo.server.config.ThreadPlan;
import dev.rondo.server.tools.sizing.BuiltInCosts;
import dev.rondo.server.tools.sizing.Costs;
import dev.rondo.server.tools.sizing.PlanRange;
import dev.rondo.server.tools.sizing.SizePlan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code rondo plan}.
 *
 * @param run from which the costs were derived
 * @param smaller a setup that needs fewer nodes; null if there is none, or the nodes were given
 */
record PlanReport(
    SizePlan.Machine machine, Costs.Run run, PlanRange range, @Nullable PlanRange smaller) {
  private static final double MB = 1 << 20;
  private static final double GB = 1L << 30;
  private static final double BITS_OF_GIGABIT = 8 / 1e9;

  /** In a run with less load, the CPU time is mostly that of an idle node. */
  private static final double MIN_CPUS_PER_LOOP = 0.15;

  /** The figures at the top level are those of the high end, for one region. */
  Map<String, Object> fields() {
    SizePlan.Load load = range.load();
    Map<String, Object> fields = fields(range.high());
    fields.put("warnings", warnings());
    if (load.regions() > 1) {
      fields.put("regions", load.regions());
      fields.put("wan-bytes-per-second", load.wanBytes());
    }
    fields.put("low-end", fields(range.low()));
    if (smaller != null) {
      Map<String, Object> setup = new LinkedHashMap<>();
      setup.put("options", options(smaller.load()));
      setup.put("total-nodes", total(smaller.high()));
      setup.put("low-end-total-nodes", total(smaller.low()));
      fields.put("smaller-setup", setup);
    }
    return fields;
  }

  private Map<String, Object> fields(SizePlan plan) {
    double requests = range.load().reads() + range.load().writes();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("nodes", plan.nodes());
    fields.put("total-nodes", total(plan));
    fields.put("node-memory", plan.memoryBytes());
    fields.put("disk-bytes", plan.diskBytes());
    fields.put("network-bytes-per-second", plan.networkBytes());
    fields.put("busy-cores", Math.round(plan.cores()));
    fields.put("replace-seconds", plan.replaceSeconds());
    fields.put("nanos-per-request", requests == 0 ? 0 : Math.round(plan.cores() * 1e9 / requests));
    fields.put("disk-bytes-per-second", plan.degraded().diskTraffic());
    fields.put("disk-reads-per-second", Math.round(plan.degraded().diskReads()));
    fields.put("limit", plan.degraded().limit().resource());
    return fields;
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    String total = span(range, this::total) + " nodes in total";
    int regions = range.load().regions();
    lines.add(
        regions == 1
            ? total
            : text("%s: %d regions of %s", total, regions, span(range, SizePlan::nodes)));
    if (smaller != null) {
      lines.add(recommendation(smaller));
    }
    lines.add("");
    lines.addAll(basis());
    lines.add("");
    if (range.low().nodes() < range.high().nodes()) {
      lines.addAll(hardware(range.low()));
    }
    lines.addAll(hardware(range.high()));
    lines.add("");
    lines.addAll(reasons());
    if (regions > 1) {
      lines.addAll(wan());
    }
    warnings().forEach(warning -> lines.add("Warning: " + warning));
    return lines;
  }

  private long total(SizePlan plan) {
    return (long) plan.nodes() * range.load().regions();
  }

  /** A figure at both ends, or once if they are equal. */
  private static String span(PlanRange plans, ToDoubleFunction<SizePlan> figure) {
    String low = text("%,.0f", figure.applyAsDouble(plans.low()));
    String high = text("%,.0f", figure.applyAsDouble(plans.high()));
    return low.equals(high) ? high : low + " to " + high;
  }

  private String recommendation(PlanRange setup) {
    List<String> changes = new ArrayList<>();
    if (setup.load().clusterClients() != range.load().clusterClients()) {
      changes.add("clients in cluster mode");
    }
    double ratio = setup.load().compressionRatio();
    if (ratio != range.load().compressionRatio()) {
      changes.add(
          ratio > 1
              ? text("compression, if it makes your sessions %.0f times smaller", ratio)
              : "the setting compression no");
    }
    return text(
        "Recommended: %s nodes with %s (%s)",
        span(setup, this::total), String.join(" and ", changes), options(setup.load()));
  }

  /** The options that turn the given load into that of another setup. */
  private String options(SizePlan.Load setup) {
    List<String> options = new ArrayList<>();
    if (setup.clusterClients() != range.load().clusterClients()) {
      options.add("--clients cluster");
    }
    if (setup.compressionRatio() != range.load().compressionRatio()) {
      options.add(text("--compression-ratio %.0f", setup.compressionRatio()));
    }
    return String.join(" ", options);
  }

  private List<String> basis() {
    boolean isBuiltIn = run.equals(BuiltInCosts.RUN);
    Costs costs = machine.costs();
    List<String> lines = new ArrayList<>();
    lines.add(
        text(
            "Measured: %.0f microseconds of CPU time per request, on %d nodes at %,.0f requests per second%s.",
            run.micros(),
            run.nodes(),
            run.requestsPerSecond(),
            isBuiltIn
                ? text(
                    ", with Rondo %s and default settings on %s",
                    BuiltInCosts.RELEASE, BuiltInCosts.MACHINE)
                : ""));
    if (!costs.equals(Costs.of(run, costs.curve()))) {
      lines.add("A cost from --read-cost or --write-cost replaces the measured one at both ends.");
    }
    if (costs.equals(costs.lowEnd())) {
      lines.add(
          "There is no range: the costs are those of busy nodes, and no further saving is assumed.");
    } else {
      lines.add(
          text(
              "Low end: busier nodes need less per request, as %s, from %.0f to %.0f microseconds at %,.0f per second.",
              isBuiltIn ? "measured there" : "in the built-in measurement",
              BuiltInCosts.RUN.micros(),
              BuiltInCosts.BUSY_RUN.micros(),
              BuiltInCosts.BUSY_RUN.requestsPerSecond()));
      lines.add(
          "High end: a node's own work per request stays as measured. Both ends add the messages between nodes.");
    }
    if (isBuiltIn) {
      lines.add(
          "Slower CPUs need more nodes. Before you buy, measure yours with rondo bench --json, and pass --costs.");
    }
    return lines;
  }

  private List<String> wan() {
    int regions = range.load().regions();
    double megabits = range.load().wanBytes() * 8 / 1e6;
    return List.of(
        "Regions: each can serve all users, and stores all writes. Its CPUs and its network include"
            + " sending each write to the other regions, or receiving it from them.",
        text(
            "WAN between two regions: %,.1f Mbit/s each way with the users spread evenly, and %,.1f Mbit/s from a region that has all users.",
            megabits / regions, megabits));
  }

  private List<String> hardware(SizePlan plan) {
    double memory = plan.memoryBytes() / GB;
    return List.of(
        text("With %,d nodes, each needs", total(plan)),
        text("  %,d CPUs", machine.cores()),
        text("  %,.0f GB of memory, of which node-memory %.0fgb", Math.ceil(memory * 1.25), memory),
        text(
            "  %,.0f GB of disk (SSD), for %,.0f MB and %,.0f reads per second",
            Math.max(1, Math.ceil(plan.diskBytes() / GB)),
            Math.ceil(plan.degraded().diskTraffic() / MB),
            plan.degraded().diskReads()),
        text(
            "  %.1f Gbit/s of network in each direction",
            Math.max(0.1, plan.networkBytes() * BITS_OF_GIGABIT)));
  }

  private List<String> reasons() {
    SizePlan.Load load = range.load();
    SizePlan plan = range.high();
    SizePlan.NodeLoad node = plan.degraded();
    return List.of(
        text(
            "CPU: a read takes %s microseconds on all nodes%s together, and a write %s. The load"
                + " keeps %s CPUs busy, including %,.1f for the %,.0f sessions that expire per"
                + " second.",
            span(range, SizePlan::readMicros),
            load.regions() > 1 ? " of a region" : "",
            span(range, SizePlan::writeMicros),
            span(range, end -> Math.ceil(end.cores())),
            plan.churnCores(),
            load.ends()),
        text(
            "Limits: nodes should use at most %.0f %% of each resource, also while %d of them"
                + " failed. At the high end, they then use %.0f %% of their CPUs, %.0f %% of the disk's bandwidth, and"
                + " %.0f %% of the busiest serial stage, the %s.",
            100 * SizePlan.TARGET,
            load.failures(),
            100 * node.cpu(),
            100 * node.disk(),
            100 * node.busiestStage().share(),
            node.busiestStage().resource()),
        text(
            "Disk: each session is on %d nodes. Replaced and expired sessions may take as much room"
                + " again, and a disk should be at most %.0f %% full.",
            load.copies(), 100 * SizePlan.TARGET),
        text(
            "Memory: room for the %.0f %% of the sessions that are used most; the others are read"
                + " from the disk. The system needs a fifth beside node-memory.",
            100 * SizePlan.IN_MEMORY),
        load.compressionRatio() > 1
            ? text(
                "Compression: sessions are %.1f times smaller in memory and on disk.",
                load.compressionRatio())
            : "Compression: none is assumed. Pass the ratio of your sessions with --compression-ratio.",
        load.clusterClients()
            ? "Network: clients use the leaseholder of each session, which sends writes to the replicas."
            : "Network: clients use any node, which forwards most requests. --clients cluster avoids that.",
        text(
            "A lost node is replaced in about %,d seconds; on busy nodes, expect twice as long.",
            plan.replaceSeconds()));
  }

  private List<String> warnings() {
    SizePlan.Load load = range.load();
    SizePlan plan = range.high();
    SizePlan.NodeLoad node = plan.degraded();
    SizePlan.Use stage = node.busiestStage();
    List<String> warnings = new ArrayList<>();
    if (!plan.isEnough()) {
      warnings.add(
          text(
              "%d nodes are too few%s: each would use %.0f %% of its %s.",
              plan.nodes(),
              range.low().isEnough() ? " at the high end" : "",
              100 * node.limit().share(),
              node.limit().resource()));
    }
    if (total(plan) > SizePlan.MAX_NODES) {
      warnings.add(
          text("a cluster can have at most %d nodes in all regions together.", SizePlan.MAX_NODES));
    }
    int counted = Math.min(machine.cores(), SizePlan.MAX_USED_CORES);
    double allowed = Math.ceil(counted * node.cpu() / stage.share());
    if (allowed < counted && plan.nodes() > load.copies()) {
      warnings.add(
          text(
              "the ceiling of the %s lets a node use only %.0f of its %d CPUs.",
              stage.resource(), allowed, machine.cores()));
    } else if (counted < machine.cores()) {
      warnings.add(
          text(
              "the plan counts only %d of a node's %d CPUs, because it has %d event loops by default. Set io-threads %d, and measure.",
              counted,
              machine.cores(),
              ThreadPlan.MAX_LOOPS,
              ThreadPlan.advisedLoops(machine.cores()).orElseThrow()));
    }
    if (run.cpusPerLoop() < MIN_CPUS_PER_LOOP) {
      warnings.add("the nodes of the measured run were nearly idle; measure at a higher --rate.");
    }
    if (load.sessionBytes() > 2 * run.sessionBytes()) {
      warnings.add(
          text(
              "the costs are those of sessions of %,d bytes; measure with --bytes %d.",
              run.sessionBytes(), load.sessionBytes()));
    }
    return warnings;
  }

  @FormatMethod
  private static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
