package dev.rondo.cluster.request.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Level;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class CommandGroupsTest implements CommandGroups.Starter {
  private static final List<Key> KEYS = List.of(new Key(0, new byte[] {'x'}));

  private static final Fence CLOSED =
      new Fence() {
        @Override
        public void check() {
          throw new ClosedException();
        }

        @Override
        public void await(Completion<Done> done) {
          done.failure(ClusterException.unavailable("the sender does not answer"));
        }
      };

  private final CommandGroups groups =
      new CommandGroups(new Timers(() -> 0, () -> {}), Runnable::run);

  /** The transactions in flight. A success runs and commits one. */
  private final Queue<Completion<Done>> open = new ArrayDeque<>();

  private final List<String> replies = new ArrayList<>();

  @Override
  public <T> void run(Transaction<T> work, Completion<T> done) {
    open.add(
        Completions.then(
            done, _ -> work.fence().await(Completions.attempt(done, _ -> work.run(null)))));
  }

  @Override
  public boolean mayHaveRun(Transaction<?> work) {
    return work.retryGuard() != null;
  }

  private void begin(Transaction<String> work) {
    groups.run(
        KEYS,
        Level.Named.QUORUM,
        this,
        work,
        Completions.of(replies::add, _ -> replies.add("failed")));
  }

  /** Leaves a group of b and some other work in flight. */
  private void beginGroupWith(Transaction<String> work) {
    begin(_ -> "a");
    begin(_ -> "b");
    begin(work);
    open.remove().success(Done.DONE);
  }

  private int commitAll() {
    int count = 0;
    for (; !open.isEmpty(); count++) {
      open.remove().success(Done.DONE);
    }
    return count;
  }

  @Test
  void waitingTransactionsRunAsOne() {
    beginGroupWith(_ -> "c");
    assertThat(commitAll()).isEqualTo(1);
    assertThat(replies).containsExactly("a", "b", "c");
  }

  @Test
  void failureOfOneMemberSparesTheOthers() {
    beginGroupWith(_ -> {
      throw new IllegalStateException();
    });
    commitAll();
    assertThat(replies).containsExactly("a", "b", "failed");
  }

  @Test
  void eachMemberKeepsItsFence() {
    beginGroupWith(Transaction.of(Transaction.Kind.ISOLATED, _ -> "c").withFence(CLOSED));
    commitAll();
    assertThat(replies).containsExactly("a", "b", "failed");
  }

  @Test
  void retryRunsAlone() {
    beginGroupWith(
        Transaction.of(Transaction.Kind.ISOLATED, _ -> "c")
            .withClient(0, new RetryGuard(1, false), null));
    assertThat(commitAll()).isEqualTo(3);
    assertThat(replies).containsExactly("a", "b", "c");
  }

  @Test
  void groupThatMayHaveCommittedDoesNotRunAgain() {
    beginGroupWith(_ -> "c");
    open.remove().failure(ClusterException.timeout("no answer"));
    assertThat(open).isEmpty();
    assertThat(replies).containsExactly("a", "failed", "failed");
  }

  @Test
  void refusalOfTheCommonKeysIsNotRetriedByEachMember() {
    beginGroupWith(_ -> "c");
    open.remove().failure(ClusterException.unavailable("no majority"));
    assertThat(open).isEmpty();
    assertThat(replies).containsExactly("a", "failed", "failed");
  }

  @Test
  void groupStartsWhenItIsFullOrHasWaited() {
    for (int i = 0; i < 66; i++) {
      begin(_ -> "a");
    }
    groups.tick(49_000_000);
    assertThat(open).hasSize(2);
    groups.tick(50_000_000);
    assertThat(open).hasSize(3);
  }
}
