package dev.rondo.server.tools.sizing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CostsTest {
  private static final Costs COSTS = new Costs(10, 20);
  private static final double BUSY = 1e6;

  private static Costs.Run three(double rate, double micros) {
    return new Costs.Run(3, 1, 3, false, rate, micros, 2000, 1);
  }

  @Test
  void aRequestCostsMoreWhenItSeldomReachesTheLeaseholder() {
    Costs.Prices three = COSTS.prices(new PeerTraffic(3, 1, 3, 1, false, BUSY, BUSY));
    Costs.Prices six = COSTS.prices(new PeerTraffic(6, 1, 3, 1, false, BUSY, BUSY));

    assertThat(three.read()).isCloseTo(10 + 17 * 2.0 / 3, within(1e-9));
    assertThat(six.read()).isCloseTo(10 + 17 * 5.0 / 6, within(1e-9));
    assertThat(three.write())
        .as("two replicas, and two of three times the leaseholder")
        .isCloseTo(20 + 23 * (2 + 2.0 / 3), within(1e-9));
  }

  @Test
  void aNodeAloneSendsNothing() {
    assertThat(COSTS.prices(new PeerTraffic(1, 1, 1, 1, false, BUSY, BUSY)))
        .isEqualTo(new Costs.Prices(10, 20));
  }

  @Test
  void clusterClientsAreNotForwarded() {
    Costs.Prices prices = COSTS.prices(new PeerTraffic(6, 1, 3, 1, true, BUSY, BUSY));

    assertThat(prices.read()).isEqualTo(10);
    assertThat(prices.write()).isCloseTo(20 + 23 * 2, within(1e-9));
  }

  @Test
  void manyLinksMakeSendingDearer() {
    double writes = 1e5;
    assertThat(COSTS.prices(new PeerTraffic(20, 1, 3, 1, true, BUSY, writes)).write())
        .isGreaterThan(1.4 * COSTS.prices(new PeerTraffic(3, 1, 3, 1, true, BUSY, writes)).write());
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 1, false, 60000, 17",
    "3, 1, 3, false, 5000, 183",
    "3, 7, 3, true, 90000, 40",
    "5, 2, 2, false, 100, 900"
  })
  void predictsTheRunThatItWasDerivedFrom(
      int nodes, int loops, int copies, boolean clusterClients, double rate, double micros) {
    Costs.Run run = new Costs.Run(nodes, loops, copies, clusterClients, rate, micros, 2000, 1);

    assertThat(Predictions.micros(Costs.of(run), run)).isCloseTo(micros, within(1e-6));
  }

  @Test
  void takesNoCreditForMoreLoad() {
    Costs costs = Costs.of(new Costs.Run(1, 1, 1, false, 5_000, 32, 2000, 1));
    Costs.Run busier = new Costs.Run(1, 1, 1, false, 60_000, 17, 2000, 1);

    assertThat(Predictions.micros(costs, busier)).isCloseTo(32, within(1e-6));
  }

  @Test
  void halfTheMeasuredCostHalvesThePrediction() {
    Costs.Run large = new Costs.Run(20, 7, 3, false, 1_200_000, 0, 2000, 1);

    assertThat(Predictions.micros(Costs.of(three(10_000, 61)), large))
        .isCloseTo(Predictions.micros(Costs.of(three(10_000, 122)), large) / 2, within(1e-6));
  }

  @Test
  void idleEventLoopsOfARunDoNotCount() {
    assertThat(Costs.of(new Costs.Run(3, 7, 3, false, 10_000, 122, 2000, 1)))
        .isEqualTo(Costs.of(three(10_000, 122)));
  }

  @Test
  void eachOtherRegionAddsASendToAWrite() {
    assertThat(COSTS.prices(new PeerTraffic(6, 1, 3, 3, true, BUSY, BUSY)).write())
        .isCloseTo(20 + 23 * (2 + 2), within(1e-9));
  }

  /** Two measurements on one machine. */
  @Test
  void plainClientsPredictClusterClientsAtTheSameRate() {
    Costs.Run cluster = new Costs.Run(3, 1, 3, true, 15_000, 69, 2000, 1);

    assertThat(Predictions.micros(Costs.of(three(15_000, 88)), cluster))
        .isCloseTo(cluster.micros(), withinPercentage(20));
  }
}
