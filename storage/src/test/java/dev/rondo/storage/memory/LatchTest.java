package dev.rondo.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LatchTest {
  private static final class Counter extends Latch {
    private long count;

    void add(int times) {
      for (int i = 0; i < times; i++) {
        lock();
        count++;
        unlock();
      }
    }
  }

  private final Counter counter = new Counter();

  @Test
  void threadsLoseNoneOfEachOthersChanges() {
    List<CompletableFuture<Void>> threads =
        Stream.generate(() ->
                CompletableFuture.runAsync(
                    () -> counter.add(500_000), task -> new Thread(task).start()))
            .limit(4)
            .toList();

    threads.forEach(CompletableFuture::join);

    assertThat(counter.count).isEqualTo(2_000_000);
  }

  @Test
  void threadThatPausesGoesOnWhenTheHolderHasFinished() throws InterruptedException {
    Thread waiting = new Thread(() -> counter.add(1));
    counter.lock();
    waiting.start();
    while (waiting.isAlive() && waiting.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    assertThat(counter.count).isZero();

    counter.unlock();
    waiting.join();

    assertThat(counter.count).isEqualTo(1);
  }
}
