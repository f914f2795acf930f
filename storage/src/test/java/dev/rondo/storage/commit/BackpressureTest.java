package dev.rondo.storage.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.threads.PlatformThreads;
import dev.rondo.storage.threads.StoreThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackpressureTest {
  private final AtomicBoolean full = new AtomicBoolean(true);
  private final StoreThreads threads = new PlatformThreads(1);
  private final Backpressure backpressure = new Backpressure(full::get, threads);

  /** A change that notes how it ended. */
  private static final class Change implements StoreThreads.Task {
    final CompletableFuture<String> outcome = new CompletableFuture<>();

    @Override
    public void run() {
      outcome.complete("applied");
    }

    @Override
    public void fail(StoreException reason) {
      outcome.completeExceptionally(reason);
    }

    String outcome() {
      return outcome.orTimeout(60, TimeUnit.SECONDS).join();
    }
  }

  @AfterEach
  void close() {
    threads.close();
  }

  @Test
  void changesStayParkedUntilThereIsRoom() {
    Change change = new Change();
    assertThat(backpressure.park(change)).isTrue();
    backpressure.release();
    Change next = new Change();
    threads.execute(next);
    assertThat(next.outcome()).isEqualTo("applied");
    assertThat(change.outcome).isNotDone();
    full.set(false);
    backpressure.release();
    assertThat(change.outcome()).isEqualTo("applied");
  }

  @Test
  void isStalledWhileTheTableTakesNothingForLong() {
    backpressure.secondPassed();
    assertThat(backpressure.isStalled()).isFalse();
    IntStream.range(0, 20).forEach(_ -> backpressure.secondPassed());
    assertThat(backpressure.isStalled()).isTrue();
    full.set(false);
    backpressure.tableWritten();
    assertThat(backpressure.isStalled()).isFalse();
  }

  @Test
  void changesFailWhileTheTableCannotBeWritten() {
    Change parked = new Change();
    Change later = new Change();
    backpressure.park(parked);
    backpressure.tableFailed(StoreException.io("flush: no space", new Exception()));
    assertThat(backpressure.park(later)).isTrue();
    for (Change change : new Change[] {parked, later}) {
      assertThat(change.outcome.handle((_, failure) -> failure).join())
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> {
                assertThat(e.kind()).isEqualTo(StoreException.Kind.DISK_FULL);
                assertThat(e).hasMessage("changed rows cannot be written: flush: no space");
              });
    }
  }

  @Test
  void changesAreAcceptedOnceTheTableIsWrittenAgain() {
    backpressure.tableFailed(StoreException.io("flush: no space", new Exception()));
    full.set(false);
    backpressure.tableWritten();
    assertThat(backpressure.park(new Change())).isFalse();
    full.set(true);
    Change change = new Change();
    backpressure.park(change);
    assertThat(change.outcome).isNotDone();
  }
}
