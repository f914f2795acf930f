package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RangeMergeQueueTest {
  private final RangeMergeQueue queue = new RangeMergeQueue();
  private final List<Completion<Boolean>> started = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  private void run(int key) {
    run(key, false);
  }

  private void run(int key, boolean isFar) {
    queue.run(
        new RangeMergeQueue.Line(new Key(0, new byte[] {(byte) key}), isFar),
        true,
        started::add,
        Completions.of(_ -> {}, failures::add));
  }

  @Test
  void runsAFewKeysAtATime() {
    IntStream.range(0, 10).forEach(this::run);
    assertThat(started).hasSize(RangeMergeQueue.MAX_RUNNING);
    started.getFirst().failure(new IllegalStateException());
    assertThat(started).hasSize(RangeMergeQueue.MAX_RUNNING + 1);
  }

  @Test
  void mergeWithinTheDataCentreDoesNotWaitForThoseFromAnother() {
    IntStream.range(0, 10).forEach(key -> run(key, true));
    IntStream.range(0, RangeMergeQueue.MAX_WAITING_PER_KEY).forEach(_ -> run(0, true));
    started.clear();

    run(0, false);

    assertThat(started).hasSize(1);
    assertThat(failures).isEmpty();
  }

  @Test
  void limitsWhatWaitsForOneKeyAndLetsOthersPass() {
    IntStream.range(0, RangeMergeQueue.MAX_WAITING_PER_KEY + 2).forEach(_ -> run(1));
    assertThat(started).hasSize(1);
    assertThat(failures).hasSize(1);
    run(2);
    assertThat(started).hasSize(2);
  }
}
