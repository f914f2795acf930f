package dev.rondo.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.RandomSeed;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class MemoryPlanTest {
  private static final long MB = 1L << 20;
  private static final long GB = 1L << 30;

  @ParameterizedTest
  @CsvSource({
    // node, heap, direct, block cache, kept for rows, lent to them, payload: in MB, rounded down
    "448, 135, 48, 64, 4, 0, 30",
    "512, 192, 48, 64, 16, 10, 40",
    "1024, 630, 64, 64, 294, 156, 120",
    "2048, 1507, 64, 96, 758, 541, 280",
    "4096, 3169, 128, 192, 1572, 1337, 600",
    "8192, 6492, 256, 384, 3632, 2496, 1024",
    "65536, 57446, 1024, 3072, 48217, 7273, 1024"
  })
  void dividesTheMemory(
      long node, long heap, long direct, long blocks, long kept, long lent, long payload) {
    MemoryPlan plan = MemoryPlan.of(node * MB);

    assertThat(plan.heapBytes() / MB).isEqualTo(heap);
    assertThat(plan.directBytes() / MB).isEqualTo(direct);
    assertThat(plan.blockCacheBytes() / MB).isEqualTo(blocks);
    assertThat(plan.keptRowBytes() / MB).isEqualTo(kept);
    assertThat(plan.lentRowBytes() / MB).isEqualTo(lent);
    assertThat(plan.clientBytes() / MB).isEqualTo(2 * payload);
  }

  static LongStream nodeSizes() {
    return sizesFrom(448L << 20);
  }

  static LongStream largeNodeSizes() {
    return sizesFrom(4L << 30);
  }

  /** The smallest and the largest, and odd ones between. */
  private static LongStream sizesFrom(long smallest) {
    long largest = 1L << 40;
    return LongStream.concat(
        LongStream.of(smallest, smallest + 1, largest),
        new Random(RandomSeed.get(7)).longs(100, smallest, largest));
  }

  @ParameterizedTest
  @MethodSource("nodeSizes")
  void neverPlansMoreThanThereIs(long node) {
    MemoryPlan plan = MemoryPlan.of(node);

    assertThat(
            plan.heapBytes()
                + plan.directBytes()
                + plan.blockCacheBytes()
                + plan.nativeBytes()
                + plan.scriptBytes()
                + plan.runtimeBytes())
        .isLessThanOrEqualTo(node)
        .isGreaterThan(node - 4 * MB);
    assertThat(plan.keptRowBytes() + plan.clientBytes()).isLessThan(plan.heapBytes());
    assertThat(plan.rowBytes()).isPositive();
  }

  @ParameterizedTest
  @MethodSource("largeNodeSizes")
  void holdsAHalfGigabyteValueTwiceFromFourGigabytesOn(long node) {
    MemoryPlan plan = MemoryPlan.of(node);

    assertThat(plan.clientBytes()).isGreaterThan(2 * (512 * MB + plan.regionBytes()) + MB);
    assertThat(plan.heapBytes() - plan.keptRowBytes()).isGreaterThan(2 * 512 * MB + 256 * MB);
  }

  @ParameterizedTest
  @CsvSource({"4, 1", "8, 2", "16, 4", "24, 6", "32, 8", "512, 8"})
  void takesAQuarterOfTheMachineByDefault(long machineGigabytes, long nodeGigabytes) {
    assertThat(MemoryPlan.of(Config.defaults(), machineGigabytes * GB).nodeBytes())
        .isEqualTo(nodeGigabytes * GB);
  }

  /** A container of half a gigabyte used to get a node of a whole one. */
  @ParameterizedTest
  @CsvSource({"256, 448", "512, 448", "1024, 896", "1536, 1024", "3072, 1024"})
  void leavesSomethingToTheSystemOfASmallMachine(long machineMegabytes, long nodeMegabytes) {
    assertThat(MemoryPlan.of(Config.defaults(), machineMegabytes * MB).nodeBytes())
        .isEqualTo(nodeMegabytes * MB);
  }

  @ParameterizedTest
  @CsvSource({
    "448, 2, 14",
    "1024, 2, 32",
    "2048, 4, 32",
    "4096, 4, 64",
    "8192, 4, 128",
    "65536, 4, 128"
  })
  void smallNodesHaveFewerAndSmallerInterpreters(long node, int threads, long each) {
    MemoryPlan plan = MemoryPlan.of(node * MB);

    assertThat(plan.scriptThreads()).isEqualTo(threads);
    assertThat(plan.interpreterBytes()).isEqualTo(each * MB);
  }

  /** Clients that send all their requests before they take a reply. */
  @ParameterizedTest
  @CsvSource({"1024, 80", "4096, 200"})
  void hasRoomForWhatWaits(long node, long waiting) {
    assertThat(MemoryPlan.of(node * MB).clientBytes() / 8 * 7).isGreaterThan(waiting * MB);
  }

  @Test
  void takesWhatTheConfigSays() {
    Config config = ConfigSources.ofFlags("--node-memory", "3gb").resolve();

    assertThat(MemoryPlan.of(config, 64 * GB).nodeBytes()).isEqualTo(3 * GB);
  }

  @Test
  void shrinksWithASmallerHeapAndNotWithALargerOne() {
    MemoryPlan plan = MemoryPlan.of(4 * GB);

    MemoryPlan small = plan.withinHeap(256 * MB);

    assertThat(small.clientBytes()).isEqualTo(144 * MB);
    assertThat(small.keptRowBytes()).isEqualTo(16 * MB);
    assertThat(small.blockCacheBytes()).isEqualTo(plan.blockCacheBytes());
    assertThat(plan.withinHeap(100 * GB)).isEqualTo(plan);
  }

  @Test
  void refusesTooLittle() {
    assertThatThrownBy(() -> MemoryPlan.of(447 * MB)).isInstanceOf(IllegalArgumentException.class);
  }
}
