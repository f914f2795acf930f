package dev.rondo.server.node;

import com.sun.management.OperatingSystemMXBean;
import dev.rondo.cluster.placement.share.Demand;
import dev.rondo.server.routing.ClusterRouting;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Measures what this node's clients ask of it, for its claim to leases. Thread-safe. */
final class ClientDemand implements Supplier<Demand> {
  /** Many clients ask Sentinel only when they connect, and then stay with the node it has named. */
  private static final long SENTINEL_MEMORY_NANOS = TimeUnit.HOURS.toNanos(1);

  private final ClusterRouting commands;
  private final Supplier<double[]> loopLoads;
  private final OperatingSystemMXBean machine =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private volatile long sentinelEndNanos = System.nanoTime();

  ClientDemand(ClusterRouting commands, Supplier<double[]> loopLoads) {
    this.commands = commands;
    this.loopLoads = loopLoads;
  }

  /** A client has used the Sentinel port. */
  void sentinelIsUsed() {
    sentinelEndNanos = System.nanoTime() + SENTINEL_MEMORY_NANOS;
  }

  @Override
  public Demand get() {
    return new Demand(
        commands.localCommands() + commands.forwardedCommands(),
        commands.readCommands(),
        commands.directCommands(),
        System.nanoTime() - sentinelEndNanos < 0,
        Arrays.stream(loopLoads.get()).average().orElseThrow(),
        machine.getCpuLoad());
  }
}
