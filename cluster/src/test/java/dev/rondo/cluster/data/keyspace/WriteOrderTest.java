package dev.rondo.cluster.data.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteOrderTest {
  private final List<Integer> log = new ArrayList<>();
  private final WriteOrder order = new WriteOrder(() -> log.add(-1));

  @Test
  void writeWaitsForAllEarlierOnesAlthoughOneHasFailed() {
    WriteOrder.Turn first = order.next();
    WriteOrder.Turn failed = order.next();
    WriteOrder.Turn last = order.next();
    last.whenDue(() -> log.add(3));
    failed.end();
    assertThat(log).isEmpty();
    first.end();
    assertThat(log).containsExactly(3);
    last.end();
    assertThat(log).containsExactly(3, -1);
    assertThat(order.next().isDue()).isTrue();
  }

  @Test
  void longPipelineDoesNotOverflowTheStack() {
    WriteOrder.Turn first = order.next();
    for (int i = 0; i < 50_000; i++) {
      int number = i;
      WriteOrder.Turn turn = order.next();
      turn.whenDue(() -> {
        log.add(number);
        turn.end();
      });
    }
    first.end();
    assertThat(log.subList(0, 50_000)).isSorted().doesNotContain(-1);
  }
}
