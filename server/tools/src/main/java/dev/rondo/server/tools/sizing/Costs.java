package dev.rondo.server.tools.sizing;

/**
 * The CPU time of requests in a cluster of any size, from that of one measured run. "The costs
 * behind rondo plan" in {@code docs/internals/CAPACITY.md} explains the model.
 *
 * @param readMicros the CPU time of a GET on its leaseholder
 * @param writeMicros the CPU time of a write on its leaseholder
 */
public record Costs(double readMicros, double writeMicros) {
  /** The mix of {@code rondo bench} has five reads for each write. */
  static final double READ_SHARE = 5.0 / 6;

  private static final double MICROS_PER_SECOND = 1e6;

  /**
   * A run of {@code rondo bench} with its default workload.
   *
   * @param loops the event loops of each node
   * @param micros the CPU time of a request, on all nodes together
   */
  public record Run(
      int nodes,
      int loops,
      int copies,
      boolean clusterClients,
      double requestsPerSecond,
      double micros,
      long sessionBytes,
      double compressionRatio) {
    /** The CPUs that the run kept busy for each event loop. */
    public double cpusPerLoop() {
      return requestsPerSecond * micros / MICROS_PER_SECOND / nodes / loops;
    }

    PeerTraffic traffic() {
      double reads = requestsPerSecond * READ_SHARE;
      return new PeerTraffic(
          nodes, loops, copies, 1, clusterClients, reads, requestsPerSecond - reads);
    }
  }

  /** The CPU time of a read and of a write in microseconds, on all nodes of a region together. */
  record Prices(double read, double write) {}

  /** The costs of a run. Requests on busier nodes are assumed to get no cheaper. */
  public static Costs of(Run run) {
    PeerTraffic traffic = run.traffic();
    double read = run.micros() * run.requestsPerSecond() / traffic.work(traffic.linkFactor());
    return new Costs(read, PeerTraffic.WRITE * read);
  }

  Prices prices(PeerTraffic traffic) {
    double linkFactor = traffic.linkFactor();
    return new Prices(
        readMicros * traffic.readFactor(linkFactor), writeMicros * traffic.writeFactor(linkFactor));
  }
}
