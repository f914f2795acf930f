package dev.rondo.server.command.scripting.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.request.scratch.LocalTransaction;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.request.scratch.ScratchView;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scripts that wait for one key. Each appends a letter to it, and returns the new value. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ScriptGroupTest {
  private static final Key KEY = new Key(0, "{tag}k".getBytes(UTF_8));
  private static final Key OTHER = new Key(0, "{tag}other".getBytes(UTF_8));

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger commits = new AtomicInteger();
  private final Queue<RuntimeException> failuresOfCommits = new ConcurrentLinkedQueue<>();
  private final Queue<CompletableFuture<Runnable>> delayedCommits = new ConcurrentLinkedQueue<>();
  private DiskStore store;
  private Replica replica;
  private ScriptThreads scriptThreads;
  private ScriptTransactions transactions;

  /** Counts its commits, and lets them fail. */
  private final class Observed implements OpenTransaction {
    private final OpenTransaction real;

    Observed(OpenTransaction real) {
      this.real = real;
    }

    @Override
    public void begin(Completion<Done> done) {
      real.begin(done);
    }

    @Override
    public ScratchView newView() {
      return real.newView();
    }

    @Override
    public void commit(Completion<Outcome> done) {
      commits.incrementAndGet();
      RuntimeException failure = failuresOfCommits.poll();
      CompletableFuture<Runnable> delayed = delayedCommits.poll();
      if (delayed != null) {
        delayed.complete(() -> done.success(future(real::commit).join()));
      } else if (failure == null) {
        real.commit(done);
      } else {
        done.failure(failure);
      }
    }

    @Override
    public void validate(Completion<Outcome> done) {
      real.validate(done);
    }

    @Override
    public void close() {
      real.close();
    }
  }

  @BeforeEach
  void open() {
    InstantSource clock = InstantSource.system();
    store = HeapStores.open(1 << 20, clock, 1);
    replica =
        new Replica(store, clock, new HybridClock(clock), Deletions.PURGE, ClockPruning.DEFAULT);
    scriptThreads =
        new ScriptThreads(2, () -> new Dialect("7.2.5"), new Random(1), nanos::get, () -> 60_000L);
    OpenTransaction.Factory local = LocalTransaction.of(replica);
    transactions =
        new ScriptTransactions(
            scriptThreads,
            (keyspace, keys, consistency, work, host) ->
                new Observed(local.open(keyspace, keys, consistency, work, host)),
            1 << 20,
            _ -> true,
            Runnable::run);
  }

  @AfterEach
  void close() {
    scriptThreads.close();
    store.close();
  }

  private static <T> CompletableFuture<T> future(Consumer<Completion<T>> start) {
    CompletableFuture<T> future = new CompletableFuture<>();
    start.accept(Completions.of(future::complete, future::completeExceptionally));
    return future;
  }

  private CompletableFuture<String> start(Key key, Transaction<String> work) {
    return future(
        done -> transactions.run(replica.keyspace(), List.of(key), Consistency.ONE, work, done));
  }

  /** Starts scripts while their slot is taken, so that all wait before the first runs. */
  private List<CompletableFuture<String>> startTogether(List<Transaction<String>> scripts) {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    var _ =
        start(
            OTHER,
            _ -> {
              gate.join();
              throw CommandException.refusal("ERR ends without a commit");
            });
    List<CompletableFuture<String>> results = new ArrayList<>();
    scripts.forEach(script -> results.add(start(KEY, script)));
    gate.complete(true);
    return results;
  }

  private static List<String> replies(List<CompletableFuture<String>> results) {
    return results.stream().map(CompletableFuture::join).toList();
  }

  private static Transaction<String> append(String letter) {
    return view -> {
      String value = text(view.read(KEY)) + letter;
      view.update(KEY, (_, _) -> Change.putString(true, value.getBytes(UTF_8)));
      return value;
    };
  }

  /** In its first run it does something else, too. */
  private static Transaction<String> appendAndOnce(String letter, Runnable task) {
    AtomicBoolean hasRun = new AtomicBoolean();
    return view -> {
      if (!hasRun.getAndSet(true)) {
        task.run();
      }
      return append(letter).run(view);
    };
  }

  private static String text(@Nullable Entry entry) {
    return entry == null ? "" : new String(entry.stringValue(), UTF_8);
  }

  private String stored() {
    return text(
        ScriptGroupTest.<Entry>future(
                done -> replica.keyspace().read(KEY, true, Consistency.ONE, done))
            .join());
  }

  private void set(String value) {
    ScriptGroupTest.<Boolean>future(done ->
            replica
                .keyspace()
                .update(
                    KEY,
                    Consistency.ONE,
                    (_, _) -> Change.putString(true, value.getBytes(UTF_8)),
                    done))
        .join();
  }

  private Execution running() {
    return Objects.requireNonNull(Objects.requireNonNull(scriptThreads.current()).execution());
  }

  @Test
  void waitingScriptsRunInTheirOrderAndShareOneCommit() {
    var results = startTogether(List.of(append("a"), append("b"), append("c")));
    assertThat(replies(results)).containsExactly("a", "ab", "abc");
    assertThat(stored()).isEqualTo("abc");
    assertThat(commits).hasValue(1);
  }

  @Test
  @Timeout(value = 25, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a deadlock lasts 30 s
  void aGroupLetsAScriptRunThatHasLockedItsKey() {
    CompletableFuture<Runnable> delayed = new CompletableFuture<>();
    delayedCommits.add(delayed);
    CompletableFuture<String> earlier = start(KEY, append("a"));
    Runnable conflictAndLock = delayed.join();
    set("x");

    var results = startTogether(List.of(appendAndOnce("b", conflictAndLock), append("c")));

    assertThat(earlier.join()).isEqualTo("xa");
    assertThat(replies(results)).containsExactly("xab", "xabc");
  }

  @Test
  void aScriptThatComesAfterTheKeysWereReadDoesNotJoin() {
    CompletableFuture<CompletableFuture<String>> late = new CompletableFuture<>();
    Transaction<String> leader =
        view -> {
          set("new");
          late.complete(start(KEY, later -> text(later.read(KEY))));
          return text(view.read(KEY));
        };
    assertThat(start(KEY, leader).join()).isEmpty();
    assertThat(late.join().join()).isEqualTo("new");
  }

  @Test
  void afterAConflictAllRunAgainAndPublishOnce() {
    AtomicInteger published = new AtomicInteger();
    Transaction<String> publishing =
        view -> {
          running().afterCommit(published::incrementAndGet, 1);
          return append("b").run(view);
        };
    var results =
        startTogether(List.of(append("a"), publishing, appendAndOnce("c", () -> set("-"))));
    assertThat(replies(results)).containsExactly("-a", "-ab", "-abc");
    assertThat(commits).hasValue(2);
    assertThat(published).hasValue(1);
  }

  @Test
  void aFollowerThatFailsLeavesNoEffect() {
    Transaction<String> failing =
        view -> {
          throw CommandException.refusal("ERR " + append("x").run(view));
        };
    var results = startTogether(List.of(append("a"), failing, append("c")));
    assertThatThrownBy(results.remove(1)::join).hasRootCauseMessage("ERR ax");
    assertThat(replies(results)).containsExactly("a", "ac");
    assertThat(stored()).isEqualTo("ac");
  }

  @Test
  void aSlowFollowerHoldsUpNoEarlierOneAndLeavesNoEffectIfItIsKilled() {
    CompletableFuture<Boolean> killed = new CompletableFuture<>();
    CompletableFuture<Boolean> runsAlone = new CompletableFuture<>();
    Transaction<String> endless =
        view -> {
          append("x").run(view);
          nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
          if (running().interruption(0) == null) {
            runsAlone.complete(true);
            killed.join();
          }
          return running().interruption(0);
        };
    var results = startTogether(List.of(append("a"), append("b"), endless, append("d")));
    assertThat(replies(results.subList(0, 2))).containsExactly("a", "ab");
    runsAlone.join();
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(2));
    scriptThreads.kill(false);
    assertThat(results.get(2)).isNotDone();
    nanos.set(0); // otherwise the last script would get BUSY
    killed.complete(true);
    assertThat(results.get(2).join()).startsWith("Script killed");
    assertThat(results.get(3).join()).isEqualTo("abd");
  }

  @Test
  void aMemberThatIsKilledAfterItsRunLeavesNoEffect() {
    CompletableFuture<Execution> victim = new CompletableFuture<>();
    var results =
        startTogether(
            List.of(
                append("a"),
                appendAndOnce("x", () -> victim.complete(running())),
                appendAndOnce("c", () -> victim.join().request(Execution.Stop.KILLED))));
    assertThatThrownBy(results.remove(1)::join)
        .hasMessageContaining("Script killed")
        .cause()
        .as("a batch must not run it again")
        .returns(WriteOutcome.UNKNOWN, WriteOutcome::of);
    assertThat(replies(results)).containsExactly("a", "ac");
    assertThat(stored()).isEqualTo("ac");
  }

  @Test
  void afterARefusedCommitEachRunsAlone() {
    failuresOfCommits.add(ClusterException.unavailable("a key of one member"));
    var results = startTogether(List.of(append("a"), append("b"), append("c")));
    assertThat(replies(results)).containsExactly("a", "ab", "abc");
    assertThat(commits).hasValue(4);
  }

  @Test
  void afterAnUnknownOutcomeNoneRunsAgain() {
    failuresOfCommits.add(ClusterException.timeout("unknown"));
    for (var result : startTogether(List.of(append("a"), append("b")))) {
      assertThatThrownBy(result::join).hasRootCauseMessage("unknown");
    }
    assertThat(commits).hasValue(1);
  }

  @Test
  void whatTheMembersWriteIsBoundedButNotTheSizeOfTheirCollections() {
    replies(startTogether(List.of(add(0, 3000), add(3000, 1), add(3001, 1), add(3002, 1))));
    assertThat(commits).hasValue(2);
  }

  @Test
  void aLargeFollowerGetsACommitOfItsOwn() {
    replies(startTogether(List.of(add(0, 1), add(1, 3000))));

    assertThat(commits).hasValue(2);
  }

  /** Adds members of 1 KB to a set. */
  private static Transaction<String> add(int first, int count) {
    ElementEdits edits = new ElementEdits();
    for (int i = first; i < first + count; i++) {
      edits.add("%1000d".formatted(i).getBytes(UTF_8));
    }
    return view -> view.update(KEY, (_, _) -> Change.edit("", DataType.SET, edits));
  }

  @Test
  void scriptsOfAnotherOriginHaveTheirOwnCommit() {
    var results = startTogether(List.of(append("a"), append("b").withClient(7, null, null)));
    assertThat(replies(results)).containsExactly("a", "ab");
    assertThat(commits).hasValue(2);
  }
}
