package dev.rondo.server.tools.sizing;

/**
 * The CPU time of requests in a cluster of any size, from that of one measured run. "The costs
 * behind rondo plan" in {@code docs/internals/CAPACITY.md} explains the model.
 *
 * @param read a GET on its leaseholder
 * @param write a write on its leaseholder
 */
public record Costs(Cost read, Cost write, RateCurve curve) {
  /** The mix of {@code rondo bench} has five reads for each write. */
  static final double READ_SHARE = 5.0 / 6;

  private static final double MICROS_PER_SECOND = 1e6;

  /**
   * The CPU time of one kind of request, in microseconds.
   *
   * @param busyMicros at the end of the rate curve
   * @param leastMicros the least that is assumed at any rate
   */
  public record Cost(double busyMicros, double leastMicros) {
    /** A cost that follows the rate curve to its end. */
    public static Cost whenBusy(double micros) {
      return new Cost(micros, micros);
    }

    double micros(double rateFactor) {
      return Math.max(leastMicros, busyMicros * rateFactor);
    }
  }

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

    /** The CPU time that a read took on its leaseholder. */
    double readMicros(double workPerLoop) {
      PeerTraffic traffic = traffic();
      return micros * requestsPerSecond / traffic.work(traffic.linkFactor(workPerLoop));
    }
  }

  /** The CPU time of a read and of a write in microseconds, on all nodes of a region together. */
  record Prices(double read, double write) {}

  /** The high end of the costs: requests get no cheaper than they were in the run. */
  public static Costs of(Run run, RateCurve curve) {
    double measured = run.readMicros(curve.busyWork());
    double busy = measured / curve.factor(run.traffic());
    return new Costs(
        new Cost(busy, measured),
        new Cost(PeerTraffic.WRITE * busy, PeerTraffic.WRITE * measured),
        curve);
  }

  /** The low end of the costs: requests get cheaper along the rate curve. */
  public Costs lowEnd() {
    return new Costs(Cost.whenBusy(read.busyMicros()), Cost.whenBusy(write.busyMicros()), curve);
  }

  Prices prices(PeerTraffic traffic) {
    double rateFactor = curve.factor(traffic);
    double linkFactor = traffic.linkFactor(curve.busyWork());
    return new Prices(
        read.micros(rateFactor) * traffic.readFactor(linkFactor),
        write.micros(rateFactor) * traffic.writeFactor(linkFactor));
  }
}
