package dev.rondo.cluster.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Completions;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyQueueTest {
  private static final Key A = TestPeers.key("a");
  private static final Key B = TestPeers.key("b");

  private final KeyQueue queue = new KeyQueue();
  private final List<KeyQueue.Turn> granted = new ArrayList<>();
  private final List<Throwable> refusals = new ArrayList<>();

  private void join(Key... keys) {
    queue.join(List.of(keys), Completions.of(granted::add, refusals::add));
  }

  @Test
  void turnWaitsForEachOfItsKeys() {
    join(A);
    join(B);
    join(A, B);
    join(B, A);

    granted.get(0).close();
    assertThat(granted).hasSize(2);
    granted.get(1).close();
    assertThat(granted).hasSize(3);
    granted.get(2).close();
    assertThat(granted).hasSize(4);
  }

  @Test
  void queueIsBoundedAndEndsWithoutRecursion() {
    join(A);
    for (int i = 0; i < KeyQueue.MAX_TURNS; i++) {
      queue.join(List.of(A), Completions.of(KeyQueue.Turn::close, refusals::add));
    }

    granted.get(0).close();

    assertThat(queue.ended()).isEqualTo(KeyQueue.MAX_TURNS);
    assertThat(refusals).singleElement().asString().contains("too many commands");
  }
}
