package dev.rondo.server.command.geo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.RandomSeed;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FixedPointTest {
  @Test
  void roundsTheExactValueAlsoNextToATie() {
    SplittableRandom random = new SplittableRandom(RandomSeed.get());
    for (int i = 0; i < 5000; i++) {
      double tie = ((random.nextLong(Long.MAX_VALUE) >> random.nextInt(60)) + 1.5) / 1e4;
      for (double number : new double[] {tie, Math.nextUp(tie), -Math.nextDown(tie), tie * 1.37}) {
        assertThat(FixedPoint.format(number, 4))
            .isEqualTo(new BigDecimal(number).setScale(4, RoundingMode.HALF_EVEN).toPlainString());
      }
    }
  }
}
