package dev.rondo.cluster.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BatcherTest {
  private static Batcher<String> filled(Batcher.Limits limits, String... items) {
    Batcher<String> batcher =
        new Batcher<>(limits, (first, later) -> first.charAt(0) == later.charAt(0));
    for (String item : items) {
      batcher.add(item, 1, item.length());
    }
    return batcher;
  }

  private static List<String> take(Batcher<String> batcher) {
    List<String> batches = new ArrayList<>();
    while (batcher.hasNext()) {
      batches.add(String.join(" ", batcher.next()));
    }
    return batches;
  }

  @Test
  void aBatchEndsAtEachLimitAndALargeItemIsAlone() {
    Batcher<String> batcher =
        filled(new Batcher.Limits(3, 6), "a", "a", "a", "a1", "a234", "a", "a234567", "a");

    assertThat(take(batcher)).containsExactly("a a a", "a1 a234", "a", "a234567", "a");
  }

  @Test
  void anItemNeverJoinsAnEarlierBatchThanTheLatest() {
    assertThat(take(filled(new Batcher.Limits(9, 99), "a1", "a2", "b1", "a3")))
        .containsExactly("a1 a2", "b1", "a3");
  }

  @Test
  void batchesWaitForThoseInFlight() {
    Batcher<String> batcher = filled(new Batcher.Limits(1, 99, 2), "a1", "a2", "a3");

    assertThat(take(batcher)).containsExactly("a1", "a2");
    assertThat(batcher.waitingBytes()).isEqualTo(2);
    batcher.ended();
    assertThat(take(batcher)).containsExactly("a3");
  }
}
