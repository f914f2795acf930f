package dev.rondo.storage.version;

import static dev.rondo.storage.version.VectorClock.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.version.VectorClock.Order;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class VectorClockTest {
  private static final long SX = 0x10;
  private static final long SY = 0x20;
  private static final long SZ = 0x30;

  /** The history of figure 3 of the Dynamo paper (DeCandia et al. 2007, section 4.4). */
  @Test
  void isThatOfDynamosFigure() {
    VectorClock d1 = increment(EMPTY, SX);
    VectorClock d2 = increment(d1, SX);
    VectorClock d3 = increment(d2, SY);
    VectorClock d4 = increment(d2, SZ);
    VectorClock d5 = increment(d3.merge(d4), SX);

    assertThat(d1).hasToString("D([10,1])");
    assertThat(d2).hasToString("D([10,2])");
    assertThat(d3).hasToString("D([10,2],[20,1])");
    assertThat(d4).hasToString("D([10,2],[30,1])");
    assertThat(d5).hasToString("D([10,3],[20,1],[30,1])");

    assertThat(compare(d2, d1)).isEqualTo(Order.AFTER);
    assertThat(compare(d1, d2)).isEqualTo(Order.BEFORE);
    assertThat(compare(d3, d2)).isEqualTo(Order.AFTER);
    assertThat(compare(d4, d1)).isEqualTo(Order.AFTER);
    assertThat(compare(d3, d4)).isEqualTo(Order.CONCURRENT);
    assertThat(compare(d4, d3)).isEqualTo(Order.CONCURRENT);
    assertThat(compare(d5, d3)).isEqualTo(Order.AFTER);
    assertThat(compare(d5, d4)).isEqualTo(Order.AFTER);
  }

  @Test
  void everythingIsAfterTheEmptyClock() {
    assertThat(compare(increment(EMPTY, SX), EMPTY)).isEqualTo(Order.AFTER);
    assertThat(compare(EMPTY, increment(EMPTY, SX))).isEqualTo(Order.BEFORE);
    assertThat(compare(EMPTY, EMPTY)).isEqualTo(Order.EQUAL);
    assertThat(EMPTY.merge(EMPTY)).isEqualTo(EMPTY);
  }

  @Test
  void includesTheWritesItHasSeen() {
    VectorClock clock = increment(increment(EMPTY, SX), SX);
    assertThat(clock.includes(new Dot(SX, 1, 0))).isTrue();
    assertThat(clock.includes(new Dot(SX, 2, 0))).isTrue();
    assertThat(clock.includes(new Dot(SX, 3, 0))).isFalse();
    assertThat(clock.includes(new Dot(SY, 1, 0))).isFalse();
  }

  @Test
  void aFloorCountsForEveryActor() {
    VectorClock clock = EMPTY.advance(SX, 5).advance(SY, 9).withFloor(5);
    assertThat(clock).hasToString("D([0,5],[20,9])").isEqualTo(clock.withFloor(3));
    assertThat(clock.floor()).isEqualTo(5);
    assertThat(clock.includes(new Dot(SX, 5, 0))).isTrue();
    assertThat(clock.includes(new Dot(SZ, 5, 0))).isTrue();
    assertThat(clock.includes(new Dot(SX, 6, 0))).isFalse();
    assertThat(compare(clock, EMPTY.advance(SX, 5).advance(SY, 9))).isEqualTo(Order.AFTER);
    assertThat(compare(clock, EMPTY.advance(SX, 6))).isEqualTo(Order.CONCURRENT);
    assertThat(clock.advance(SX, 6)).hasToString("D([0,5],[10,6],[20,9])");
    assertThatThrownBy(() -> clock.advance(SZ, 5)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> clock.advance(0, 7)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void supersededDeletionIsCoveredWithItsFloor() {
    VectorClock deletion = EMPTY.withFloor(5).advance(SX, 6);
    assertThat(compare(deletion, EMPTY.advance(SX, 7).advance(SY, 8))).isEqualTo(Order.BEFORE);
    assertThat(compare(deletion, EMPTY.advance(SX, 7))).isEqualTo(Order.CONCURRENT);
    assertThat(compare(deletion, EMPTY.advance(SY, 7).advance(SZ, 8))).isEqualTo(Order.CONCURRENT);
  }

  @Test
  void keepsActorsInOrderAlsoNegativeOnes() {
    VectorClock clock = increment(increment(increment(increment(EMPTY, SY), -5), SZ), SX);
    assertThat(clock)
        .isEqualTo(VectorClock.of(new long[] {-5, SX, SY, SZ}, new long[] {1, 1, 1, 1}));
    assertThat(clock.indexOf(SY)).isEqualTo(2);
    assertThat(clock.indexOf(99)).isNegative();
  }

  @Test
  void refusesPartsOutOfOrder() {
    assertThatThrownBy(() -> VectorClock.of(new long[] {2, 1}, new long[] {1, 1}))
        .isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> VectorClock.of(new long[] {1, 1}, new long[] {1, 1}))
        .isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> VectorClock.of(new long[] {1}, new long[] {0}))
        .isInstanceOf(StoreException.class);
  }

  @Test
  void mergeIsTheLeastClockAfterBoth() {
    Random random = new Random(RandomSeed.get(42));
    for (int i = 0; i < 20_000; i++) {
      VectorClock a = anyClock(random);
      VectorClock b = anyClock(random);
      VectorClock merged = a.merge(b);
      assertThat(merged).isEqualTo(b.merge(a)).hasSameHashCodeAs(b.merge(a));
      assertThat(compare(merged, a)).isIn(Order.EQUAL, Order.AFTER);
      assertThat(compare(merged, b)).isIn(Order.EQUAL, Order.AFTER);
      for (long actor = 1; actor <= 5; actor++) {
        assertThat(merged.counterOf(actor))
            .isEqualTo(Math.max(a.counterOf(actor), b.counterOf(actor)));
      }
      assertThat(compare(a, b)).isEqualTo(opposite(compare(b, a)));
      assertThat(compare(a, b) == Order.EQUAL).isEqualTo(a.equals(b));
    }
  }

  private static VectorClock anyClock(Random random) {
    VectorClock clock = EMPTY;
    for (int events = random.nextInt(6); events > 0; events--) {
      clock = increment(clock, 1 + random.nextInt(5));
    }
    return random.nextInt(3) == 0 ? clock.withFloor(random.nextInt(4)) : clock;
  }

  private static Order opposite(Order order) {
    return switch (order) {
      case BEFORE -> Order.AFTER;
      case AFTER -> Order.BEFORE;
      case EQUAL, CONCURRENT -> order;
    };
  }

  @Test
  void hashIsTheSameInEveryRelease() {
    assertThat(VectorClock.EMPTY.hashCode()).isEqualTo(1);
    assertThat(VectorClock.of(new long[] {7}, new long[] {3}).hashCode()).isEqualTo(1181);
    assertThat(VectorClock.of(new long[] {-2, 7}, new long[] {1L << 40, 3}).hashCode())
        .isEqualTo(Arrays.hashCode(new long[] {-2, 1L << 40, 7, 3}));
  }

  private static VectorClock increment(VectorClock clock, long actor) {
    return clock.advance(actor, clock.counterOf(actor) + 1);
  }

  private static Order compare(VectorClock one, VectorClock other) {
    return Order.of(one.covers(other), other.covers(one));
  }
}
