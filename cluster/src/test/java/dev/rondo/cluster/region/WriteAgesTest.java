package dev.rondo.cluster.region;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WriteAgesTest {
  @Test
  void isNeverLaterThanTheOldestWriteThatIsLeft() {
    Random random = new Random(1);
    WriteAges ages = new WriteAges();
    long[] began = new long[2000];
    for (int i = 0; i < began.length; i++) {
      began[i] = 100L * i - (random.nextInt(50) == 0 ? random.nextInt(10_000) : 0);
      ages.add(i + 1, began[i]);
    }

    for (int position = 0; position < began.length; position++) {
      long oldest = Arrays.stream(began, position, began.length).min().orElseThrow();
      assertThat(ages.oldestMillis(position)).isBetween(oldest - 250, oldest);
    }
    assertThat(ages.oldestMillis(began.length)).isEqualTo(Long.MAX_VALUE);
  }
}
