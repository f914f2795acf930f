package dev.rondo.server.tools.sizing;

/**
 * How the CPU time of a request falls as a node gets more work, because more requests share each
 * wake-up. The curve ends at the busiest measurement: no further saving is assumed.
 *
 * @param busyWork the {@link PeerTraffic#workPerNode} of that measurement
 * @param exponent the CPU time of a request falls with this power of the work
 */
public record RateCurve(double busyWork, double exponent) {
  /** Below this share of the busy work, each request has its own wake-ups, and gets no dearer. */
  private static final double IDLE_SHARE = 0.04;

  /** The curve through two runs on one machine, of which the second has the higher rate. */
  public static RateCurve through(Costs.Run run, Costs.Run busyRun) {
    double busyWork = busyRun.traffic().workPerNode();
    double saving = run.readMicros(busyWork) / busyRun.readMicros(busyWork);
    double exponent = Math.log(saving) / Math.log(busyWork / run.traffic().workPerNode());
    return new RateCurve(busyWork, Math.max(0, exponent));
  }

  /** The CPU time of a request under this traffic, as a multiple of that on a busy node. */
  double factor(PeerTraffic traffic) {
    double share = Math.clamp(traffic.workPerNode() / busyWork, IDLE_SHARE, 1);
    return Math.pow(share, -exponent);
  }
}
