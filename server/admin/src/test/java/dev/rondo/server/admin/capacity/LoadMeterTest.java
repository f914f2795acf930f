package dev.rondo.server.admin.capacity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LoadMeterTest {
  private static final double TOLERANCE = 0.05;

  private long nowNanos;
  private final LoadMeter meter = new LoadMeter(() -> nowNanos);

  private static Key key(String name) {
    return new Key(0, name.getBytes(UTF_8));
  }

  /** Runs a command so many times a second, for some seconds. */
  private void run(int perSecond, int seconds, Key key, long bytes) {
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < perSecond; i++) {
        int standsFor = meter.sampled();
        if (standsFor > 0) {
          meter.ran(standsFor, List.of(key), bytes);
        }
      }
      pass(1);
    }
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowNanos += TimeUnit.SECONDS.toNanos(1);
      meter.tick();
    }
  }

  @Test
  void steadyRateIsReported() {
    Key key = key("k");
    run(100, 5, key, 250);
    LoadMeter.Load load = meter.load(10);
    assertThat(load.operations()).isCloseTo(100, within(100 * TOLERANCE));
    assertThat(load.bytes()).isCloseTo(25_000, within(25_000 * TOLERANCE));
    assertThat(load.slots()).hasSize(1);
    assertThat(load.slots().getFirst().slot()).isEqualTo(key.slot());
    assertThat(load.slots().getFirst().operations()).isEqualTo(load.operations());
    assertThat(load.keys().getFirst().key()).isEqualTo(key);
    run(100, 300, key, 250);
    assertThat(meter.load(10).operations()).isCloseTo(100, within(100 * TOLERANCE));
  }

  @Test
  void theHottestComeFirst() {
    for (int i = 0; i < 50; i++) {
      run(1, 1, key("cold" + i), 1);
      run(20, 1, key("hot"), 1);
    }
    LoadMeter.Load load = meter.load(3);
    assertThat(load.keys()).hasSize(3);
    assertThat(load.keys().getFirst().key()).isEqualTo(key("hot"));
    assertThat(load.slots()).hasSize(3);
    assertThat(load.slots().getFirst().slot()).isEqualTo(key("hot").slot());
  }

  @Test
  void thePastFades() {
    run(1000, 120, key("before"), 1);
    pass(LoadMeter.MEMORY_SECONDS);
    assertThat(meter.load(1).operations()).isBetween(200.0, 450.0);
    pass(20 * LoadMeter.MEMORY_SECONDS);
    assertThat(meter.load(1).slots()).isEmpty();
    assertThat(meter.load(1).keys()).isEmpty();
  }

  @Test
  void whenThereAreManyASampleStandsForAll() {
    run(200_000, 20, key("k"), 10);
    int asked = 6_400;
    int sampled = 0;
    for (int i = 0; i < asked; i++) {
      sampled += meter.sampled() > 0 ? 1 : 0;
    }
    assertThat(sampled).isBetween(asked / LoadMeter.MAX_PERIOD, asked / 40);
    assertThat(meter.load(1).operations()).isCloseTo(200_000, within(200_000 * TOLERANCE));
  }

  @Test
  void suddenLoadIsSampledWithinItsFirstSecond() {
    int samples = 0;
    for (int i = 0; i < 200_000; i++) {
      int standsFor = meter.sampled();
      if (standsFor > 0) {
        meter.ran(standsFor, List.of(key("k")), 10);
        samples++;
      }
    }
    pass(1);

    assertThat(samples).isLessThan(10_000);
    assertThat(meter.load(1).operations()).isCloseTo(200_000, within(200_000 * TOLERANCE));
  }

  @Test
  void severalKeysCountEachAndShareTheBytes() {
    List<Key> keys = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      keys.add(key("k" + i));
    }
    meter.ran(1, keys, 1000);
    meter.ran(1, List.of(), 1000);
    pass(1);
    LoadMeter.Load load = meter.load(10);
    assertThat(load.keys()).hasSize(4);
    assertThat(load.operations()).isCloseTo(4, within(0.2));
    assertThat(load.bytes()).isCloseTo(1000, within(50.0));
  }

  @Test
  void longKeysAreCountedAndNotKept() {
    meter.ran(1, List.of(key("x".repeat(2000))), 1);
    assertThat(meter.load(1).keys()).isEmpty();
    assertThat(meter.load(1).slots()).hasSize(1);
  }
}
