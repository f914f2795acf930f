package dev.rondo.server.tools.sizing;

/**
 * The measurements that {@code rondo plan} starts from: three nodes with default settings and plain
 * clients, at two rates. {@code scripts/dev/benchmark plan} prints the figures to enter here.
 */
public final class BuiltInCosts {
  public static final String RELEASE = "0.4.0";
  public static final String MACHINE = "two shared cores of an AMD EPYC";

  // Requests per second, and the CPU time of a request in microseconds, without the JIT compiler.
  public static final Costs.Run RUN = run(10_000, 54);
  public static final Costs.Run BUSY_RUN = run(20_000, 37);

  public static final RateCurve CURVE = RateCurve.through(RUN, BUSY_RUN);

  private BuiltInCosts() {}

  private static Costs.Run run(double requestsPerSecond, double micros) {
    return new Costs.Run(3, 1, 3, false, requestsPerSecond, micros, 2000, 1);
  }
}
