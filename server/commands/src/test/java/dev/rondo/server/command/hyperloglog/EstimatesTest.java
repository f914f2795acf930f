package dev.rondo.server.command.hyperloglog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.key.Key;
import org.junit.jupiter.api.Test;

final class EstimatesTest {
  private final Estimates estimates = new Estimates();
  private int computed;

  private long count(int first) {
    return estimates.of(
        new Key(0, new byte[1]),
        new byte[] {(byte) first, 0},
        value -> {
          computed++;
          return value[0];
        });
  }

  @Test
  void computesAnEstimateOnceForEachValue() {
    assertThat(new long[] {count(5), count(5), count(6), count(6)}).containsExactly(5, 5, 6, 6);
    assertThat(computed).isEqualTo(2);
  }
}
