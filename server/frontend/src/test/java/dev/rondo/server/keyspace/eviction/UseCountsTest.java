package dev.rondo.server.keyspace.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Counters as OBJECT FREQ of redis-server 7.0 shows them. */
class UseCountsTest {
  private static final long MINUTE_MILLIS = 60_000;

  private final SettableClock clock = new SettableClock();
  private final Random random = new Random(1);
  private final UseCounts counts = new UseCounts(clock, random::nextDouble, () -> 10, () -> 1);

  private static Key key(String name) {
    return new Key(0, name.getBytes(StandardCharsets.UTF_8));
  }

  private void use(Key key, int times) {
    for (int i = 0; i < times; i++) {
      counts.used(key);
    }
  }

  @Test
  void startsAtFiveAndCountsTheSecondUse() {
    assertThat(counts.of(key("k"))).isZero();
    use(key("k"), 1);
    assertThat(counts.of(key("k"))).isEqualTo(UseCounts.INITIAL);
    use(key("k"), 1);
    assertThat(counts.of(key("k"))).isEqualTo(UseCounts.INITIAL + 1);
    assertThat(counts.of(key("other"))).isZero();
  }

  /**
   * The table in redis.conf: with a factor of 10, 1000 uses count about 18 and 100,000 about 142.
   */
  @Test
  void growsWithTheLogarithmOfTheUses() {
    use(key("some"), 1_000);
    use(key("many"), 100_000);
    use(key("most"), 1_000_000);

    assertThat(counts.of(key("some"))).isBetween(12, 25);
    assertThat(counts.of(key("many"))).isBetween(120, 165);
    assertThat(counts.of(key("most"))).isEqualTo(UseCounts.MAX);
  }

  @Test
  void losesOneForEachMinuteWithoutUse() {
    use(key("k"), 1);
    clock.advanceMillis(2 * MINUTE_MILLIS);
    assertThat(counts.of(key("k"))).isEqualTo(UseCounts.INITIAL - 2);
    clock.advanceMillis(60 * MINUTE_MILLIS);
    assertThat(counts.of(key("k"))).isZero();
  }
}
