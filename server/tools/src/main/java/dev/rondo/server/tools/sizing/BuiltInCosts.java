package dev.rondo.server.tools.sizing;

/**
 * The measurement that {@code rondo plan} starts from: three busy nodes with default settings and
 * plain clients. {@code scripts/dev/benchmark plan} prints it in its first row.
 */
public final class BuiltInCosts {
  public static final String RELEASE = "0.4.0";
  public static final String MACHINE = "two shared cores of an AMD EPYC";

  private static final double REQUESTS_PER_SECOND = 20_000;

  /** The CPU time of a request, without the JIT compiler. */
  private static final double MICROS = 37;

  public static final Costs.Run RUN =
      new Costs.Run(3, 1, 3, false, REQUESTS_PER_SECOND, MICROS, 2000, 1);

  private BuiltInCosts() {}
}
