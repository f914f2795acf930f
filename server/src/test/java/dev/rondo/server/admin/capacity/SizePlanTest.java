package dev.rondo.server.admin.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.server.config.MemoryPlan;
import org.junit.jupiter.api.Test;

class SizePlanTest {
  private static final Costs COSTS = new Costs(10, 20, 0, 0.3, 0.4, 100, 100, 0);

  private static SizePlan.Load load(double reads, double writes, int failures) {
    return new SizePlan.Load(1_000_000, 1_900, reads, writes, 3, failures, 4);
  }

  @Test
  void aRequestCostsMoreWhenItSeldomReachesTheCoordinator() {
    SizePlan three = SizePlan.withNodes(3, load(1_000, 1_000, 1), COSTS);
    SizePlan six = SizePlan.withNodes(6, load(1_000, 1_000, 1), COSTS);

    assertThat(three.readMicros()).as("two of three are forwarded").isCloseTo(12, within(1e-9));
    assertThat(six.readMicros()).as("five of six are forwarded").isCloseTo(12.5, within(1e-9));
    assertThat(three.writeMicros())
        .as("two replicas, and two of three times the coordinator")
        .isCloseTo(20 + 8 * (2 + 2.0 / 3), within(1e-9));
    assertThat(three.cores()).isCloseTo((12 + 41.333) / 1_000, within(1e-4));
  }

  @Test
  void aNodeAloneSendsNothing() {
    SizePlan.Load alone = new SizePlan.Load(1_000, 1_900, 1_000, 1_000, 1, 0, 4);

    SizePlan one = SizePlan.withNodes(1, alone, COSTS);

    assertThat(one.readMicros()).isEqualTo(10);
    assertThat(one.writeMicros()).isEqualTo(20);
  }

  @Test
  void theMostUsedSessionsFitTheMemory() {
    // half of a fifth of 4 million sessions of 2,000 bytes
    SizePlan.Load many = new SizePlan.Load(4_000_000, 1_900, 0, 0, 3, 1, 4);

    long bytes = SizePlan.withNodes(6, many, COSTS).memoryBytes();

    assertThat(MemoryPlan.of(bytes).rowBytes()).isGreaterThanOrEqualTo(800_000_000);
    assertThat(MemoryPlan.of(bytes - (1L << 30)).rowBytes()).isLessThan(800_000_000);
  }

  @Test
  void nodesShareTheDataAndTheNetwork() {
    SizePlan six = SizePlan.withNodes(6, load(600, 0, 1), COSTS);

    assertThat(six.diskBytes() * SizePlan.TARGET)
        .as("half of a million rows of 2,000 bytes, and as many replaced ones")
        .isCloseTo(2e9, within(10.0));
    assertThat(six.networkBytes())
        .as("100 reads, and five of six from another node")
        .isEqualTo(100 * 1_900 * 11 / 6);
  }

  @Test
  void theOtherNodesCarryTheLoadAfterFailures() {
    assertThat(SizePlan.of(load(0, 0, 1), COSTS).nodes()).isEqualTo(3);
    SizePlan one = SizePlan.of(load(1_000_000, 0, 1), COSTS);
    assertThat(one.cores()).isLessThanOrEqualTo(SizePlan.TARGET * 4 * (one.nodes() - 1));
    assertThat(SizePlan.of(load(1_000_000, 0, 0), COSTS).nodes()).isEqualTo(one.nodes() - 1);
    assertThatThrownBy(() -> SizePlan.of(load(1e9, 0, 1), COSTS))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("300 nodes of 4 processors are too few");
  }

  @Test
  void readFromTheDiskIsNotForwardedAgain() {
    SizePlan.Load load = load(1_000, 0, 1);
    double more =
        SizePlan.withNodes(6, load, Costs.of(10, 20, 7)).readMicros()
            - SizePlan.withNodes(6, load, Costs.of(10, 20, 0)).readMicros();
    assertThat(more).isBetween(6.99, 7.01);
  }

  @Test
  void replacementFetchesTheSessionsOfOneNode() {
    SizePlan plan =
        SizePlan.withNodes(15, new SizePlan.Load(50_000_000, 1900, 0, 0, 3, 1, 8), COSTS);
    assertThat(plan.replaceSeconds()).isEqualTo(364);
  }
}
