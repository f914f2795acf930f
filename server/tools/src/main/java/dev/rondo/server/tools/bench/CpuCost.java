package dev.rondo.server.tools.bench;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time of all servers during a run, with what {@code rondo plan --costs} must know about
 * that run.
 *
 * @param nanosPerRequest of all servers together, including their background work
 * @param requestsPerSecond including those that failed
 * @param errorPercent rounded down
 * @param eventLoops of all servers together; 0 if they do not say
 * @param replicas of each key; null unless the servers are Rondo, and allow CONFIG GET
 * @param compressionPercent the lowest compression ratio of a server, times 100; null if none says
 */
public record CpuCost(
    long servers,
    long nanosPerRequest,
    long requestsPerSecond,
    long errorPercent,
    long eventLoops,
    @Nullable Long replicas,
    @Nullable Long compressionPercent,
    Traffic traffic) {
  /** What the clients have sent, and how. */
  public record Traffic(Workload.Mix workload, long sessionBytes, boolean clusterClients) {}

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "CPU time of %d %s: %.1f us per request, %.2f CPUs busy",
        servers,
        servers == 1 ? "server" : "servers",
        nanosPerRequest / 1e3,
        nanosPerRequest / 1e9 * requestsPerSecond);
  }
}
