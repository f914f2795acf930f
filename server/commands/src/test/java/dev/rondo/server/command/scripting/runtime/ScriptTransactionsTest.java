package dev.rondo.server.command.scripting.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.request.scratch.LocalTransaction;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Patience;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Attempts and what becomes of them, with work that is no script. */
class ScriptTransactionsTest {
  private static final Key KEY = new Key(0, bytes("k"));
  private static final Key OTHER = new Key(0, bytes("other"));

  private final AtomicLong millis = new AtomicLong(1_700_000_000_000L);
  private final InstantSource clock = () -> Instant.ofEpochMilli(millis.get());
  private final AtomicLong nanos = new AtomicLong();
  private DiskStore store;
  private Replica replica;
  private ScriptThreads scriptThreads;
  private ScriptTransactions transactions;

  @BeforeEach
  void open() {
    store = HeapStores.open(1 << 20, clock, 1);
    replica =
        new Replica(store, clock, new HybridClock(clock), Deletions.PURGE, ClockPruning.DEFAULT);
    scriptThreads =
        new ScriptThreads(2, () -> new Dialect("7.2.5"), new Random(1), nanos::get, () -> 60_000L);
    transactions =
        new ScriptTransactions(
            scriptThreads, LocalTransaction.of(replica), 1 << 20, _ -> true, Runnable::run);
  }

  @AfterEach
  void close() {
    scriptThreads.close();
    store.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void put(Transaction.View view, Key key, String value) {
    view.update(key, (_, _) -> Change.putString(true, bytes(value)));
  }

  private static String text(@Nullable Entry entry) {
    return entry == null ? "none" : new String(entry.stringValue(), StandardCharsets.UTF_8);
  }

  private static <T> CompletableFuture<T> future(Consumer<Completion<T>> start) {
    CompletableFuture<T> future = new CompletableFuture<>();
    start.accept(
        new Completion<>() {
          @Override
          public void success(T value) {
            future.complete(value);
          }

          @Override
          public void failure(Throwable cause) {
            future.completeExceptionally(cause);
          }
        });
    return future;
  }

  private <T> CompletableFuture<T> start(Key key, Transaction<T> work) {
    return future(
        done -> transactions.run(replica.keyspace(), List.of(key), Consistency.ONE, work, done));
  }

  private <T> T transact(Transaction<T> work) throws Exception {
    return start(KEY, work).get(30, TimeUnit.SECONDS);
  }

  private CompletableFuture<Boolean> startPut(Key key, String value) {
    return future(done ->
        replica
            .keyspace()
            .update(key, Consistency.ONE, (_, _) -> Change.putString(true, bytes(value)), done));
  }

  private void putFromOutside(Key key, String value) {
    startPut(key, value).join();
  }

  private void update(Key key, Update<Boolean> update) {
    ScriptTransactionsTest.<Boolean>future(
            done -> replica.keyspace().update(key, Consistency.ONE, update, done))
        .join();
  }

  private String stored(Key key) {
    return text(
        ScriptTransactionsTest.<Entry>future(
                done -> replica.keyspace().read(key, true, Consistency.ONE, done))
            .join());
  }

  @Test
  void nothingIsSeenBeforeTheEnd() throws Exception {
    String seen =
        transact(view -> {
          put(view, KEY, "new");
          return text(view.read(KEY)) + " " + stored(KEY);
        });
    assertThat(seen).isEqualTo("new none");
    assertThat(stored(KEY)).isEqualTo("new");
  }

  @Test
  void otherWritesWaitForTheSecondAttempt() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    List<CompletableFuture<Boolean>> late = new ArrayList<>();
    String read =
        transact(view -> {
          String before = text(view.read(KEY));
          if (attempts.incrementAndGet() == 1) {
            startPut(KEY, "early").join();
          } else {
            late.add(startPut(KEY, "late"));
            before += " " + stored(KEY);
          }
          put(view, KEY, "script");
          put(view, OTHER, "of attempt " + attempts);
          return before + " " + late;
        });
    assertThat(attempts).hasValue(2);
    assertThat(read).startsWith("early early ").contains("Not completed");
    late.get(0).get(30, TimeUnit.SECONDS);
    assertThat(stored(KEY)).isEqualTo("late");
    assertThat(stored(OTHER)).isEqualTo("of attempt 2");
  }

  @Test
  void localScriptDoesNotWaitForOneOfAnotherLevel() throws Exception {
    CompletableFuture<Boolean> began = new CompletableFuture<>();
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    CompletableFuture<Boolean> global = start(KEY, _ -> began.complete(true) && mayEnd.join());
    began.get(30, TimeUnit.SECONDS);
    Consistency levels = new Consistency(Level.Named.LOCAL_ONE, Level.Named.LOCAL_ONE);

    CompletableFuture<String> local =
        future(done ->
            transactions.run(
                replica.keyspace(), List.of(KEY), levels, view -> text(view.read(KEY)), done));

    try {
      assertThat(local.get(30, TimeUnit.SECONDS)).isEqualTo("none");
    } finally {
      mayEnd.complete(true);
    }
    assertThat(global.get(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void keysThatWereNotDeclaredAreComparedToo() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    transact(view -> {
      String now = text(view.read(OTHER));
      if (attempts.incrementAndGet() == 1) {
        putFromOutside(OTHER, "outside");
      }
      put(view, KEY, now);
      return true;
    });
    assertThat(attempts).hasValue(2);
    assertThat(stored(KEY)).isEqualTo("outside");
  }

  /** Each has run once in vain, and then needs the key that the other one has locked first. */
  @Test
  void scriptsThatNeedEachOthersKeysBothEnd() throws Exception {
    CyclicBarrier together = new CyclicBarrier(2);
    CompletableFuture<Integer> one = start(KEY, crossing(KEY, OTHER, together));
    CompletableFuture<Integer> other = start(OTHER, crossing(OTHER, KEY, together));
    assertThat(one.get(30, TimeUnit.SECONDS)).isGreaterThan(1);
    assertThat(other.get(30, TimeUnit.SECONDS)).isGreaterThan(1);
    assertThat(stored(KEY)).hasSize("none".length() + 2);
    assertThat(stored(OTHER)).hasSize("none".length() + 2);
  }

  private Transaction<Integer> crossing(Key first, Key second, CyclicBarrier together) {
    AtomicInteger attempts = new AtomicInteger();
    return view -> {
      int attempt = attempts.incrementAndGet();
      String before = text(view.read(first));
      if (attempt == 1) {
        putFromOutside(first, "none");
      }
      if (attempt <= 2) {
        await(together);
      }
      put(view, first, before + "+");
      put(view, second, text(view.read(second)) + "+");
      return attempt;
    };
  }

  private static void await(CyclicBarrier together) {
    try {
      together.await(60, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anExpiryDuringTheSecondAttemptDoesNotSpoilIt() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    long end = clock.millis() + 1000;
    transact(view -> {
      put(view, new Key(0, bytes("seen")), text(view.read(KEY)) + text(view.read(OTHER)));
      if (attempts.incrementAndGet() == 1) {
        update(KEY, (_, _) -> Change.putString(true, bytes("a"), end));
        update(OTHER, (_, _) -> Change.putString(true, bytes("b"), end));
      } else {
        view.update(OTHER, (_, _) -> Change.expire(true, end + 100_000));
        millis.set(end + 1);
      }
      return view.read(KEY) == null;
    });
    assertThat(attempts).hasValue(2);
    assertThat(stored(new Key(0, bytes("seen")))).isEqualTo("ab");
    assertThat(stored(KEY)).isEqualTo("none");
    assertThat(stored(OTHER)).isEqualTo("b");
  }

  @Test
  void aScriptThatHasWrittenCanBeKilled() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    CompletableFuture<String> killed =
        start(
            KEY,
            view -> {
              put(view, KEY, "script");
              if (attempts.incrementAndGet() == 1) {
                putFromOutside(KEY, "early");
                return "";
              }
              CompletableFuture<Boolean> late = startPut(KEY, "late");
              nanos.addAndGet(TimeUnit.MINUTES.toNanos(2));
              scriptThreads.kill(false);
              ScriptThread here = Objects.requireNonNull(scriptThreads.current());
              Execution execution = Objects.requireNonNull(here.execution());
              return execution.interruption(0) + " " + late.isDone();
            });
    assertThat(killed.get(30, TimeUnit.SECONDS)).startsWith("Script killed").endsWith("false");
    assertThat(attempts).hasValue(2);
    Patience.await().untilAsserted(() -> assertThat(stored(KEY)).isEqualTo("late"));
  }

  @Test
  void aSlowScriptBlocksOnlyThoseOnItsKeys() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    List<CompletableFuture<Integer>> slow = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      CountDownLatch begun = new CountDownLatch(1);
      Key key = new Key(0, bytes("{tag}" + i));
      slow.add(
          start(
              key,
              _ -> {
                begun.countDown();
                return awaitEnd(end);
              }));
      assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    }
    CompletableFuture<Integer> sameKey = start(new Key(0, bytes("{tag}0")), _ -> 2);
    assertThat(start(KEY, _ -> 3).get(60, TimeUnit.SECONDS)).isEqualTo(3);
    assertThat(sameKey).isNotDone();
    end.countDown();
    assertThat(sameKey.get(60, TimeUnit.SECONDS)).isEqualTo(2);
    for (CompletableFuture<Integer> each : slow) {
      assertThat(each.get(60, TimeUnit.SECONDS)).isEqualTo(1);
    }
  }

  private static int awaitEnd(CountDownLatch end) {
    try {
      return end.await(60, TimeUnit.SECONDS) ? 1 : 0;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void changesOfChangesAreApplied() throws Exception {
    putFromOutside(KEY, "a");
    String seen =
        transact(view -> {
          view.update(KEY, (_, _) -> Change.delete(true));
          String gone = text(view.read(KEY));
          put(view, KEY, "b");
          view.update(KEY, (_, now) -> Change.expire(true, now + 100_000));
          return gone + " " + text(view.read(KEY)) + " " + view.size(0);
        });
    assertThat(seen).isEqualTo("none b 1");
    assertThat(stored(KEY)).isEqualTo("b");
    assertThat(store.sizeWithExpiry(0)).isEqualTo(1);
  }

  /** Would take minutes if each change or key cost more than the one before. */
  @Test
  @Tag("heavy")
  void manyChangesAndKeysEndInTime() throws Exception {
    int count = 40_000;
    long size =
        transact(view -> {
          for (int i = 0; i < count; i++) {
            byte[] member = bytes("m" + i);
            view.update(
                KEY, (_, _) -> Change.edit(true, DataType.SET, new ElementEdits().add(member)));
            put(view, new Key(0, member), "v");
          }
          return view.size(0);
        });
    assertThat(size).isEqualTo(count + 1);
    assertThat(replica.keyspace().size(0)).isEqualTo(count + 1);
  }

  @Test
  void databasesThatAreSwappedAreSeenSwapped() throws Exception {
    Key there = KEY.inDatabase(1);
    putFromOutside(KEY, "zero");
    putFromOutside(OTHER.inDatabase(1), "one");
    String read =
        transact(view -> {
          view.swap(0, 1);
          put(view, KEY, "new");
          return text(view.read(KEY)) + " " + text(view.read(there)) + " " + view.size(0);
        });
    assertThat(read).isEqualTo("new zero 2");
    assertThat(stored(KEY)).isEqualTo("new");
    assertThat(stored(there)).isEqualTo("zero");
    assertThat(stored(OTHER)).isEqualTo("one");
  }
}
