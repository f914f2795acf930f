package dev.rondo.server.tools.sizing;

/** Compares the model with measurements. */
public final class Predictions {
  private Predictions() {}

  /** The CPU time of a request that some costs predict for another run. */
  public static double micros(Costs costs, Costs.Run run) {
    Costs.Prices prices = costs.prices(run.traffic());
    return Costs.READ_SHARE * prices.read() + (1 - Costs.READ_SHARE) * prices.write();
  }
}
