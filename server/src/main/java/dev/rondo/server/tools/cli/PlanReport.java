package dev.rondo.server.tools.cli;

import dev.rondo.server.config.ThreadPlan;
import dev.rondo.server.tools.sizing.Costs;
import dev.rondo.server.tools.sizing.SizePlan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The output of {@code rondo plan}.
 *
 * @param run from which the costs were derived
 */
record PlanReport(SizePlan.Load load, SizePlan.Machine machine, Costs.Run run, SizePlan plan) {
  private static final double MB = 1 << 20;
  private static final double GB = 1L << 30;
  private static final double BITS_OF_GIGABIT = 8 / 1e9;

  /** In a run with less load, the CPU time is mostly that of an idle node. */
  private static final double MIN_CPUS_PER_LOOP = 0.15;

  Map<String, Object> fields() {
    double requests = load.reads() + load.writes();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("nodes", plan.nodes());
    fields.put("node-memory", plan.memoryBytes());
    fields.put("disk-bytes", plan.diskBytes());
    fields.put("network-bytes-per-second", plan.networkBytes());
    fields.put("busy-cores", Math.round(plan.cores()));
    fields.put("replace-seconds", plan.replaceSeconds());
    fields.put("nanos-per-request", requests == 0 ? 0 : Math.round(plan.cores() * 1e9 / requests));
    fields.put("disk-bytes-per-second", plan.degraded().diskTraffic());
    fields.put("disk-reads-per-second", Math.round(plan.degraded().diskReads()));
    fields.put("limit", plan.degraded().limit().resource());
    fields.put("warnings", warnings());
    return fields;
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>(summary());
    lines.add("");
    lines.addAll(reasons());
    lines.add("");
    warnings().forEach(warning -> lines.add("Warning: " + warning));
    lines.add(
        text(
            "The costs are extrapolated from a run on %d nodes: %.0f microseconds per request at"
                + " %,.0f per second.%s",
            run.nodes(),
            run.micros(),
            run.requestsPerSecond(),
            run.equals(Costs.DEFAULT_RUN)
                ? " Machines differ by a factor of two and more. Before you buy some, run rondo"
                    + " bench --json on a few, and pass its output with --costs."
                : ""));
    return lines;
  }

  private List<String> summary() {
    double memory = plan.memoryBytes() / GB;
    return List.of(
        text("%,d nodes, each with", plan.nodes()),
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
    SizePlan.NodeLoad node = plan.degraded();
    return List.of(
        text(
            "CPU: a read takes %.0f microseconds on all nodes together, and a write %.0f. The load"
                + " keeps %,.1f CPUs busy, including %,.1f for the %,.0f sessions that expire per"
                + " second.",
            plan.readMicros(), plan.writeMicros(), plan.cores(), plan.churnCores(), load.ends()),
        text(
            "Limits: nodes should use at most %.0f %% of each resource, also while %d of them"
                + " failed. They then use %.0f %% of their CPUs, %.0f %% of the disk's bandwidth, and"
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
    SizePlan.NodeLoad node = plan.degraded();
    SizePlan.Use stage = node.busiestStage();
    List<String> warnings = new ArrayList<>();
    if (!plan.isEnough()) {
      warnings.add(
          text(
              "%d nodes are too few: each would use %.0f %% of its %s.",
              plan.nodes(), 100 * node.limit().share(), node.limit().resource()));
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

  private static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
