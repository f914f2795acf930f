package dev.rondo.server.tools.cli;

import com.google.errorprone.annotations.FormatMethod;
import dev.rondo.server.config.ThreadPlan;
import dev.rondo.server.tools.sizing.BuiltInCosts;
import dev.rondo.server.tools.sizing.Costs;
import dev.rondo.server.tools.sizing.SizePlan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code rondo plan}.
 *
 * @param run from which the costs were derived
 * @param smaller a setup that needs fewer nodes; null if there is none, or the nodes were given
 */
record PlanReport(
    SizePlan.Machine machine,
    Costs.Run run,
    SizePlan.Load load,
    SizePlan plan,
    SizePlan.@Nullable Load smaller) {
  private static final double MB = 1 << 20;
  private static final double GB = 1L << 30;
  private static final double BITS_OF_GIGABIT = 8 / 1e9;

  /** In a run with less load, the CPU time is mostly that of an idle node. */
  private static final double MIN_CPUS_PER_LOOP = 0.15;

  /** The figures are those of one region, unless they are called total. */
  Map<String, Object> fields() {
    double requests = load.reads() + load.writes();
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
    fields.put("has-leader", plan.hasLeader());
    fields.put("warnings", warnings());
    if (load.regions() > 1) {
      fields.put("regions", load.regions());
      fields.put("wan-bytes-per-second", load.wanBytes());
    }
    if (smaller != null) {
      Map<String, Object> setup = new LinkedHashMap<>();
      setup.put("options", options(smaller));
      setup.put("total-nodes", total(SizePlan.of(smaller, machine)));
      fields.put("smaller-setup", setup);
    }
    return fields;
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    String total = text("%,d nodes in total", total(plan));
    lines.add(
        load.regions() == 1
            ? total
            : text("%s: %d regions of %d", total, load.regions(), plan.nodes()));
    lines.addAll(hardware());
    lines.add("");
    lines.addAll(basis());
    lines.add("");
    lines.addAll(reasons());
    if (load.regions() > 1) {
      lines.addAll(wan());
    }
    if (smaller != null) {
      lines.add(alternative(smaller));
    }
    warnings().forEach(warning -> lines.add("Warning: " + warning));
    return lines;
  }

  private long total(SizePlan some) {
    return (long) some.nodes() * load.regions();
  }

  private String alternative(SizePlan.Load setup) {
    List<String> changes = new ArrayList<>();
    if (setup.clusterClients() != load.clusterClients()) {
      changes.add("clients in cluster mode");
    }
    double ratio = setup.compressionRatio();
    if (ratio != load.compressionRatio()) {
      changes.add(
          ratio > 1
              ? text("compression, if it makes your sessions %.0f times smaller", ratio)
              : "the setting compression no");
    }
    return text(
        "Another setup: %,d nodes would suffice with %s (%s).",
        total(SizePlan.of(setup, machine)), String.join(" and ", changes), options(setup));
  }

  /** The options that turn the given load into that of another setup. */
  private String options(SizePlan.Load setup) {
    List<String> options = new ArrayList<>();
    if (setup.clusterClients() != load.clusterClients()) {
      options.add("--clients cluster");
    }
    if (setup.compressionRatio() != load.compressionRatio()) {
      options.add(text("--compression-ratio %.0f", setup.compressionRatio()));
    }
    return String.join(" ", options);
  }

  private List<String> basis() {
    boolean isBuiltIn = run.equals(BuiltInCosts.RUN);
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
    if (!machine.costs().equals(Costs.of(run))) {
      lines.add("A cost from --read-cost or --write-cost replaces the measured one.");
    }
    lines.add(
        "The plan adds the messages of more nodes, and assumes that busier nodes save nothing.");
    if (isBuiltIn) {
      lines.add(
          "Slower CPUs need more nodes. Before you buy, measure yours with rondo bench --json, and pass --costs.");
    }
    return lines;
  }

  private List<String> wan() {
    int regions = load.regions();
    double megabits = load.wanBytes() * 8 / 1e6;
    return List.of(
        "Regions: each can serve all users, and stores all writes. Its CPUs and its network include"
            + " sending each write to the other regions, or receiving it from them.",
        text(
            "WAN between two regions: %,.1f Mbit/s each way with the users spread evenly, and %,.1f Mbit/s from a region that has all users.",
            megabits / regions, megabits));
  }

  private List<String> hardware() {
    double memory = plan.memoryBytes() / GB;
    return List.of(
        "Each node needs",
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
            "CPU: a read takes %,.0f microseconds on all nodes%s together, and a write %,.0f. The load"
                + " keeps %,.0f CPUs busy, including %,.1f for the %,.0f sessions that expire per"
                + " second.",
            plan.readMicros(),
            load.regions() > 1 ? " of a region" : "",
            plan.writeMicros(),
            Math.ceil(plan.cores()),
            plan.churnCores(),
            load.ends()),
        text(
            "Limits: nodes should use at most %.0f %% of each resource, also while %d of them"
                + " failed. The busiest then uses %.0f %% of its CPUs, %.0f %% of the disk's bandwidth, and"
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
        network(),
        text(
            "A lost node is replaced in about %,d seconds; on busy nodes, expect twice as long.",
            plan.replaceSeconds()));
  }

  private String network() {
    if (plan.hasLeader()) {
      return "Network: one node, the leader, holds all leases, and does most of the work. The others forward to it; Sentinel avoids that.";
    }
    return load.clusterClients()
        ? "Network: clients use the leaseholder of each session, which sends writes to the replicas."
        : "Network: clients use any node, which forwards most requests. --clients cluster avoids that.";
  }

  private List<String> warnings() {
    SizePlan.NodeLoad node = plan.degraded();
    SizePlan.Use stage = node.busiestStage();
    List<String> warnings = new ArrayList<>();
    if (!plan.isEnough()) {
      warnings.add(
          text(
              "%d nodes are too few: the busiest would use %.0f %% of its %s.",
              plan.nodes(), 100 * node.limit().share(), node.limit().resource()));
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
