package dev.rondo.server.tools.sizing;

/**
 * The CPU time of requests in a cluster of any size, from that of one measured run. "The costs
 * behind rondo plan" in {@code docs/internals/CAPACITY.md} explains the model.
 *
 * @param readMicros a GET on its leaseholder, in microseconds, if the node is busy
 * @param writeMicros a write there
 * @param busyCpus the CPUs for each event loop from which a node counts as busy
 */
public record Costs(double readMicros, double writeMicros, double busyCpus) {
  /** The run behind the default costs: three nodes on two cores, with plain clients. */
  public static final Run DEFAULT_RUN = new Run(3, 1, 3, false, 10_000, 65, 2000, 1);

  /** The mix of {@code rondo bench} has five reads for each write. */
  private static final double READ_SHARE = 5.0 / 6;

  private static final double READS_PER_WRITE = 1.5;

  /** Forwarding a read, on both nodes, as a multiple of a read. */
  private static final double FORWARD = 1.7;

  /** Sending a write to one more node, on both nodes, as a multiple of a write. */
  private static final double SEND = 1.15;

  /** The requests per second and link at which those two apply. */
  private static final double FULL_LINK = 3300;

  /** Below this, nearly each request has a message of its own. */
  private static final double SPARSE_LINK = 500;

  private static final double LINK_EXPONENT = 0.3;
  private static final double BUSY_CPUS = 0.5;

  /** The most that an idle node's wake-ups multiply the cost of a request by. */
  private static final double MAX_IDLE_FACTOR = 4;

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
  }

  /** The CPU time of a read and of a write in microseconds, on all nodes together. */
  record Prices(double read, double write) {}

  /** The costs with which the model gives the result of a run. */
  public static Costs of(Run run) {
    PeerTraffic traffic =
        new PeerTraffic(
            run.nodes(),
            run.loops(),
            run.copies(),
            run.clusterClients(),
            run.requestsPerSecond() * READ_SHARE,
            run.requestsPerSecond() * (1 - READ_SHARE));
    Prices inReads = new Costs(1, READS_PER_WRITE, BUSY_CPUS).whenBusy(traffic);
    double readsPerRequest = READ_SHARE * inReads.read() + (1 - READ_SHARE) * inReads.write();
    double read = run.micros() / readsPerRequest / idleFactor(BUSY_CPUS / run.cpusPerLoop());
    return new Costs(read, READS_PER_WRITE * read, Math.max(BUSY_CPUS, run.cpusPerLoop()));
  }

  /**
   * A node with less load wakes up for fewer requests at a time, so their cost rises with the
   * square root. No credit is taken for more load than {@link #busyCpus}.
   */
  Prices prices(PeerTraffic traffic) {
    Prices busy = whenBusy(traffic);
    double micros = traffic.reads() * busy.read() + traffic.writes() * busy.write();
    double cpusPerLoop = micros / MICROS_PER_SECOND / traffic.nodes() / traffic.loops();
    double factor = idleFactor(Math.sqrt(busyCpus / cpusPerLoop));
    return new Prices(factor * busy.read(), factor * busy.write());
  }

  private static double idleFactor(double unbounded) {
    return Math.max(1, Math.min(MAX_IDLE_FACTOR, unbounded));
  }

  /** More nodes have more links, whose messages then carry fewer requests. */
  private Prices whenBusy(PeerTraffic traffic) {
    double perLink = Math.max(SPARSE_LINK, Math.min(FULL_LINK, traffic.perLink()));
    double thinning = Math.pow(FULL_LINK / perLink, LINK_EXPONENT);
    return new Prices(
        readMicros * (1 + traffic.sentPerRead() * FORWARD * thinning),
        writeMicros * (1 + traffic.sentPerWrite() * SEND * thinning));
  }
}
