package dev.rondo.storage.background;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.threads.StoreThreads;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The caller does the work itself when its helpers begin late. */
class ParallelReadsTest {
  private final List<Runnable> offered = new ArrayList<>();

  private StoreThreads busyThreads() {
    return (StoreThreads)
        Proxy.newProxyInstance(
            StoreThreads.class.getClassLoader(),
            new Class<?>[] {StoreThreads.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "cpus" -> 8;
                  case "nanoTime" -> 0L;
                  case "offerFetch" -> offered.add((Runnable) arguments[0]);
                  default -> null;
                });
  }

  @Test
  void lateHelperDoesNothingWhenTheCallerHasReusedItsList() {
    ParallelReads reads = new BackgroundBudget(busyThreads()).of(BackgroundJob.COLLECTION).reads();
    List<Integer> keys = new ArrayList<>(List.of(1, 2, 3, 4));
    List<Integer> done = new ArrayList<>();

    assertThat(reads.runAll(keys, done::add)).hasSize(4);
    keys.addAll(List.of(5, 6, 7, 8));
    offered.forEach(Runnable::run);

    assertThat(offered).hasSize(3);
    assertThat(done).containsExactly(1, 2, 3, 4);
  }
}
