package dev.rondo.server.keyspace.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.lists.ListItems;
import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class AwaitedKeysTest {
  private static final Key KEY = new Key(0, Bytes.of("k"));
  private static final WaitTarget LIST = new WaitTarget(KEY, DataType.LIST);
  private static final WaitTarget SORTED_SET = new WaitTarget(KEY, DataType.SORTED_SET);

  private final SettableClock clock = new SettableClock();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Object> answers = new ArrayList<>();
  private DiskStore store;
  private Replica replica;
  private AwaitedKeys awaited;

  @BeforeEach
  void open() {
    store = HeapStores.open(1 << 20, clock, 1);
    replica =
        new Replica(store, clock, new HybridClock(clock), Deletions.PURGE, ClockPruning.DEFAULT);
    awaited = new AwaitedKeys(this::schedule, replica);
    replica.listener(awaited);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Scheduler.Timer schedule(long delayMillis, Runnable task) {
    timers.add(task);
    return () -> timers.remove(task);
  }

  @Test
  void presentEntryAnswersAtOnce() {
    push();
    await(LIST);
    assertThat(answers).containsExactly(1L);
    assertNothingIsAsked();
  }

  @Test
  void allQuestionsAreAnsweredByOneChange() {
    await(LIST);
    await(LIST);
    await(SORTED_SET);
    assertThat(answers).isEmpty();
    push();
    assertThat(answers).containsExactly(1L, 1L);
    timers.getFirst().run();
    assertThat(answers).containsExactly(1L, 1L, 0L);
    assertNothingIsAsked();
  }

  @Test
  void oldExpiriesAreNotPublished() {
    await(LIST);
    timers.getFirst().run();
    assertThat(answers).containsExactly(0L);
    push();
    assertThat(answers).containsExactly(0L);
    assertNothingIsAsked();
  }

  private void assertNothingIsAsked() {
    assertThat(timers).isEmpty();
    assertThat(awaited.isListening()).isFalse();
  }

  private void await(WaitTarget place) {
    awaited.await(place, AwaitedKeys.NOTHING, 1000, noting());
  }

  private void push() {
    Update<Boolean> update =
        (current, _) ->
            Change.edit(
                true, DataType.LIST, ListItems.of(current).pushing(List.of(new byte[] {1}), true));
    replica
        .keyspace()
        .update(
            KEY,
            Consistency.ONE,
            update,
            new Completion<>() {
              @Override
              public void success(Boolean done) {}

              @Override
              public void failure(Throwable cause) {
                throw new AssertionError(cause);
              }
            });
  }

  private Completion<Long> noting() {
    return new Completion<>() {
      @Override
      public void success(Long something) {
        answers.add(something);
      }

      @Override
      public void failure(Throwable cause) {
        answers.add(cause);
      }
    };
  }
}
