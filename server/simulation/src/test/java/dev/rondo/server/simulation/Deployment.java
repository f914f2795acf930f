package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.placement.share.ShareSettings;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.edge.net.PipelineOrder;
import java.time.Duration;
import java.util.List;

/**
 * The layout, level and settings of a cluster, as a seed chooses them. Each choice has its own
 * random stream, so a new one changes no other.
 *
 * @param wanDelay one way
 * @param wanBytesPerSecond from each region to all others; 0 for no limit
 * @param level of the clients; each of these is linearizable
 * @param isGathered false if cluster clients spread the leases of three nodes
 */
record Deployment(
    List<String> regions,
    int nodes,
    int seeds,
    List<String> racks,
    Duration wanDelay,
    long wanBytesPerSecond,
    Level level,
    int slowPercent,
    ShareSettings shares,
    boolean sharesConnections,
    boolean isGathered,
    PipelineOrder.Mode pipelineOrder) {
  private static final List<String> REGIONS = List.of("east", "west", "north");

  /** Regions must converge without anti-entropy, so no pass begins by itself. */
  private static final RepairSettings ONLY_WHEN_ASKED =
      new RepairSettings(() -> 16L << 20, 3_600_000, 3_600_000, 1000, 60_000, 30_000);

  /** One cluster in five has two regions. */
  static Deployment any(Simulation simulation) {
    return of(
        simulation,
        choose(simulation, "regions", List.of(1, 1, 1, 1, 2)),
        choose(
            simulation,
            "level",
            List.of(
                Level.Named.QUORUM,
                Level.Named.QUORUM,
                Level.Named.SERIAL,
                Level.Named.LOCAL_QUORUM)));
  }

  /** As {@link #any}, but one cluster in three has two regions and LOCAL writes. */
  static Deployment oftenWithRegions(Simulation simulation) {
    return simulation.schedule().variant("regions", List.of(false, false, true))
        ? of(simulation, 2, Level.Named.LOCAL_QUORUM)
        : any(simulation);
  }

  static Deployment withRegions(Simulation simulation) {
    return of(
        simulation,
        choose(simulation, "regions", List.of(2, 2, 2, 2, 3)),
        Level.Named.LOCAL_QUORUM);
  }

  private static Deployment of(Simulation simulation, int regions, Level level) {
    int nodes =
        SimCluster.REPLICAS * regions + simulation.randomFor("nodes").nextInt(regions == 1 ? 3 : 2);
    return new Deployment(
        regions == 1 ? List.of("") : REGIONS.subList(0, regions),
        nodes,
        regions == 1 ? choose(simulation, "seeds", List.of(3, nodes)) : nodes,
        choose(
            simulation, "racks", List.of(List.of(""), List.of("a", "b"), List.of("a", "b", "c"))),
        Duration.ofMillis(simulation.randomFor("WAN").nextInt(5, 60)),
        (regions - 1) * choose(simulation, "bandwidth", List.of(0, 500_000, 2_000_000)),
        level,
        simulation.randomFor("stores").nextInt(20),
        oneIn(4, simulation, "shares") ? new ShareSettings(0, 0) : ShareSettings.DEFAULT,
        oneIn(3, simulation, "connections"),
        !oneIn(3, simulation, "direct port"),
        pipelineOrder(simulation));
  }

  static PipelineOrder.Mode pipelineOrder(Simulation simulation) {
    return oneIn(3, simulation, "order") ? PipelineOrder.Mode.SLOT : PipelineOrder.Mode.CONNECTION;
  }

  private static <T> T choose(Simulation simulation, String name, List<T> choices) {
    return choices.get(simulation.randomFor(name).nextInt(choices.size()));
  }

  private static boolean oneIn(int count, Simulation simulation, String name) {
    return simulation.randomFor(name).nextInt(count) == 0;
  }

  /**
   * SERIAL must be linearizable with {@code sloppy-quorum yes}; the other levels get the default.
   */
  boolean isSloppy() {
    return level == Level.Named.SERIAL;
  }

  /** A cluster whose nodes are yet to be started. */
  SimCluster build(Simulation simulation) {
    SimCluster cluster =
        SimCluster.of(simulation, nodes)
            .seeds(seeds)
            .centres(regions)
            .racks(racks)
            .pipelineOrder(pipelineOrder)
            .gathered(isGathered)
            .wanDelay(wanDelay)
            .sloppy(isSloppy())
            .slowPercent(slowPercent)
            .repair(regions.size() > 1 ? ONLY_WHEN_ASKED : RepairSettings.DEFAULT)
            .build();
    cluster.limitWan(wanBytesPerSecond);
    cluster.level = level;
    cluster.shares = shares;

    cluster.sharesConnections = sharesConnections;
    return cluster;
  }
}
