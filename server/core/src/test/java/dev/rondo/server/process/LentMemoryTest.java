package dev.rondo.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LentMemoryTest {
  private static final long ALL = 600L << 20;

  private final AtomicLong collections = new AtomicLong(5);
  private final AtomicLong lent = new AtomicLong();
  private final LentMemory memory = new LentMemory(ALL, collections::get, lent::set);

  @Test
  void rareFullCollectionsLeaveTheLoan() {
    for (int tick = 0; tick < 3000; tick++) {
      collections.addAndGet(tick % 1000 == 0 ? 1 : 0);
      memory.tick();
      assertThat(lent).hasValue(ALL);
    }
  }

  @Test
  void halvesTheLoanAtEachFurtherFullCollectionAndLetsItGrowBack() {
    memory.tick();
    assertThat(lent).hasValue(ALL);

    for (int i = 0; i < 3; i++) {
      collections.incrementAndGet();
      memory.tick();
    }
    assertThat(lent).hasValue(ALL / 4);

    IntStream.range(0, 1500).forEach(_ -> memory.tick());
    assertThat(lent).hasValueBetween(ALL / 2, ALL - 1);
    IntStream.range(0, 1500).forEach(_ -> memory.tick());
    assertThat(lent).hasValue(ALL);
  }
}
