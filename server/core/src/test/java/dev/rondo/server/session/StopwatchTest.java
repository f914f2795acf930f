package dev.rondo.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StopwatchTest {
  private final Stopwatch stopwatch = new Stopwatch();

  @Test
  void commandOfASeriesStartsWhenTheLastOneEnded() {
    stopwatch.series(true);
    assertThat(stopwatch.start(() -> 1)).isEqualTo(1);
    assertThat(stopwatch.end(() -> 2)).isEqualTo(2);

    assertThat(stopwatch.start(() -> 3)).isEqualTo(2);
    assertThat(stopwatch.start(() -> 4)).isEqualTo(4);
  }

  @Test
  void idleTimeOfAClientDoesNotCount() {
    assertThat(stopwatch.end(() -> 1)).isEqualTo(1);
    assertThat(stopwatch.start(() -> 100)).isEqualTo(100);
    assertThat(stopwatch.end(() -> 101)).isEqualTo(101);

    stopwatch.series(true);
    assertThat(stopwatch.start(() -> 200)).isEqualTo(200);
  }
}
