package dev.rondo.server.tools.sizing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.server.config.MemoryPlan;
import org.junit.jupiter.api.Test;

class SizePlanTest {
  private static final Costs COSTS = new Costs(10, 20);
  private static final SizePlan.Machine MACHINE = machine(4, Long.MAX_VALUE, 0.2);

  private static SizePlan.Machine machine(int cores, long diskBandwidth, double diskMillis) {
    return new SizePlan.Machine(cores, COSTS, 80, 50, diskBandwidth, diskMillis);
  }

  private static SizePlan.Load load(double reads, double writes, int failures) {
    return new SizePlan.Load(1_000_000, 1_900, 1, 0, reads, writes, 0, false, 3, failures, 1);
  }

  private static SizePlan.Load idle(long sessions, double sessionSeconds) {
    return new SizePlan.Load(sessions, 1_900, 1, sessionSeconds, 0, 0, 0, false, 3, 1, 1);
  }

  @Test
  void theMostUsedSessionsFitTheMemory() {
    // half of a fifth of 4 million sessions of 2,100 bytes
    long bytes = SizePlan.withNodes(6, idle(4_000_000, 0), MACHINE).memoryBytes();

    assertThat(MemoryPlan.of(bytes).rowBytes()).isGreaterThanOrEqualTo(840_000_000);
    assertThat(MemoryPlan.of(bytes - (1L << 30)).rowBytes()).isLessThan(840_000_000);
  }

  @Test
  void nodesShareTheDataAndTheNetwork() {
    SizePlan six = SizePlan.withNodes(6, load(600, 0, 1), MACHINE);

    assertThat(six.diskBytes() * SizePlan.TARGET)
        .as("half of a million rows of 2,000 bytes, and as many replaced ones")
        .isCloseTo(2e9, within(10.0));
    assertThat(six.networkBytes())
        .as("100 reads, and five of six from another node")
        .isEqualTo(100 * 2_050 * 11 / 6);
  }

  @Test
  void theOtherNodesCarryTheLoadAfterFailures() {
    assertThat(SizePlan.of(load(0, 0, 1), MACHINE).nodes()).isEqualTo(3);
    SizePlan one = SizePlan.of(load(500_000, 0, 1), MACHINE);
    assertThat(one.cores()).isLessThanOrEqualTo(SizePlan.TARGET * 4 * (one.nodes() - 1));
    assertThat(one.degraded().limit().resource()).isEqualTo("CPU");
    assertThat(SizePlan.of(load(500_000, 0, 0), MACHINE).nodes()).isEqualTo(one.nodes() - 1);
    assertThatThrownBy(() -> SizePlan.of(load(1e9, 0, 1), MACHINE))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("300 nodes of 4 CPUs are too few")
        .hasMessageNotContaining("cluster mode");
  }

  @Test
  void readFromTheDiskIsNotForwardedAgain() {
    SizePlan.Load tenth = new SizePlan.Load(1_000_000, 1_900, 1, 0, 1_000, 0, 0.1, false, 3, 1, 1);
    double more =
        SizePlan.withNodes(6, tenth, MACHINE).readMicros()
            - SizePlan.withNodes(6, load(1_000, 0, 1), MACHINE).readMicros();
    assertThat(more).isBetween(6.99, 7.01);
  }

  @Test
  void replacementFetchesTheSessionsOfOneNode() {
    assertThat(SizePlan.withNodes(15, idle(50_000_000, 0), MACHINE).replaceSeconds())
        .isEqualTo(364);
  }

  @Test
  void sessionsExpireOnEachReplica() {
    SizePlan lasting = SizePlan.withNodes(6, idle(1_800_000, 0), MACHINE);
    SizePlan expiring = SizePlan.withNodes(6, idle(1_800_000, 1800), MACHINE);

    assertThat(lasting.cores()).isZero();
    assertThat(expiring.cores()).as("3,000 times 50 us").isCloseTo(0.15, within(1e-9));
    assertThat(expiring.diskBytes()).as("with tombstones").isGreaterThan(lasting.diskBytes());
  }

  @Test
  void aSlowDiskNeedsMoreNodes() {
    SizePlan plan = SizePlan.of(load(0, 20_000, 1), machine(4, 50_000_000, 0.2));

    // 60,000 stored writes of 5,940 bytes with those of the collector, at 35 MB per second
    assertThat(plan.nodes()).isEqualTo(11 + 1);
    assertThat(plan.degraded().limit().resource()).isEqualTo("disk bandwidth");
  }

  @Test
  void aSerialStageNeedsMoreNodesWhateverTheCores() {
    SizePlan.Load cold = new SizePlan.Load(1_000, 1_900, 1, 0, 20_000, 0, 1, true, 3, 1, 1);

    SizePlan plan = SizePlan.of(cold, machine(8, Long.MAX_VALUE, 1));

    assertThat(plan.degraded().limit().resource()).isEqualTo("read threads");
    assertThat(SizePlan.of(cold, machine(8, Long.MAX_VALUE, 0.1)).nodes()).isLessThan(plan.nodes());
  }

  @Test
  void theCollectorLimitsManyWritesOnASlowDisk() {
    SizePlan.Load writes = new SizePlan.Load(1_000, 1_900, 1, 0, 0, 200_000, 0, true, 3, 1, 1);

    SizePlan plan = SizePlan.of(writes, machine(8, Long.MAX_VALUE, 5));

    assertThat(plan.degraded().limit().resource()).isEqualTo("collector");
  }

  @Test
  void aRegionSendsEachWriteToEachOtherRegion() {
    SizePlan one = SizePlan.withNodes(6, load(0, 60_000, 1), MACHINE);
    SizePlan three =
        SizePlan.withNodes(
            6, new SizePlan.Load(1_000_000, 1_900, 1, 0, 0, 60_000, 0, false, 3, 1, 3), MACHINE);

    assertThat(three.networkBytes() - one.networkBytes())
        .isCloseTo(2 * 10_000 * 2_150L, within(1L));
    assertThat(three.cores()).isGreaterThan(1.4 * one.cores());
    assertThat(three.diskBytes()).isEqualTo(one.diskBytes());
  }

  @Test
  void recommendsClusterClientsIfTheCpusAreTheLimit() {
    SizePlan.Load plain = load(500_000, 0, 1);
    SizePlan.Load smaller = SizePlan.smallerSetup(plain, MACHINE).orElseThrow();

    assertThat(smaller).isEqualTo(plain.withSetup(true, 1));
    assertThat(SizePlan.of(smaller, MACHINE).nodes())
        .isLessThan(SizePlan.of(plain, MACHINE).nodes());
    assertThat(SizePlan.smallerSetup(smaller, MACHINE)).isEmpty();
  }

  @Test
  void theLeaderOfThreeNodesDoesMostOfTheirWork() {
    SizePlan.Load plain = load(100_000, 0, 0);
    SizePlan three = SizePlan.withNodes(3, plain, MACHINE);

    assertThat(three.hasLeader()).isTrue();
    assertThat(three.degraded().cpu() * MACHINE.cores())
        .as("all reads, and one end of forwarding two of three")
        .isCloseTo((10 + 17 * 2.0 / 3 / 2) / 10, within(1e-9));
    assertThat(SizePlan.withNodes(4, plain, MACHINE).hasLeader()).isFalse();
    assertThat(SizePlan.withNodes(3, plain.withSetup(true, 1), MACHINE).hasLeader()).isFalse();
  }

  @Test
  void recommendsCompressionOnlyIfTheDiskIsTheLimit() {
    SizePlan.Machine slowDisk = machine(4, 50_000_000, 0.2);
    SizePlan.Load writes = load(0, 20_000, 1);
    SizePlan.Load compressedReads = load(5_000_000, 0, 1).withSetup(true, 3);

    assertThat(SizePlan.smallerSetup(writes, slowDisk)).contains(writes.withSetup(false, 3));
    assertThat(SizePlan.smallerSetup(compressedReads, MACHINE))
        .contains(compressedReads.withSetup(true, 1));
  }

  @Test
  void coresBeyondTheEventLoopsDoNotCount() {
    SizePlan.Load load = load(2_000_000, 0, 1);

    assertThat(SizePlan.of(load, machine(64, Long.MAX_VALUE, 0.2)).nodes())
        .isEqualTo(SizePlan.of(load, machine(10, Long.MAX_VALUE, 0.2)).nodes())
        .isLessThan(SizePlan.of(load, machine(6, Long.MAX_VALUE, 0.2)).nodes());
  }

  @Test
  void compressionSavesMemoryAndDiskButNoNetwork() {
    SizePlan plain =
        SizePlan.withNodes(
            6,
            new SizePlan.Load(100_000_000, 1_900, 1, 0, 5_000, 1_000, 0, false, 3, 1, 1),
            MACHINE);
    SizePlan compressed =
        SizePlan.withNodes(
            6,
            new SizePlan.Load(100_000_000, 1_900, 3.8, 0, 5_000, 1_000, 0, false, 3, 1, 1),
            MACHINE);

    assertThat((double) compressed.diskBytes() / plain.diskBytes()).isBetween(0.29, 0.31);
    assertThat(compressed.memoryBytes()).isLessThan(plain.memoryBytes() / 2);
    assertThat(compressed.degraded().diskTraffic()).isLessThan(plain.degraded().diskTraffic());
    assertThat(compressed.cores()).isGreaterThan(plain.cores());
    assertThat(compressed.networkBytes()).isEqualTo(plain.networkBytes());
    assertThat(compressed.replaceSeconds()).isEqualTo(plain.replaceSeconds());
  }
}
