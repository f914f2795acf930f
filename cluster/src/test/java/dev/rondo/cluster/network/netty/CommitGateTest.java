package dev.rondo.cluster.network.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.store.Store.CommitListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/**
 * The gate on an event loop that is a queue of tasks, with commits that end when the test ends
 * them.
 */
final class CommitGateTest {
  private final StoreException broken = StoreException.io("broken", new Exception());

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final Queue<Runnable> endOfIteration = new ArrayDeque<>();
  private final Deque<CommitListener> pending = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();
  private StoreCommitter committer = _ -> Commit.DONE;
  private final CommitGate gate = new CommitGate(this::commit, loop::add, endOfIteration::add, 100);

  private Commit commit(CommitListener listener) {
    events.add("commit");
    return committer.commit(listener);
  }

  /** An answer that can leave at once or be held, and says what became of it. */
  private final class Answer implements CommitGate.Sender, CommitGate.Held {
    private final String name;

    Answer(String name) {
      this.name = name;
    }

    @Override
    public void leave() {
      events.add(name);
    }

    @Override
    public CommitGate.Held hold() {
      return this;
    }

    @Override
    public void drop() {
      events.add(name + " fails");
    }
  }

  private void endIteration() {
    run(endOfIteration);
  }

  private static void run(Queue<Runnable> tasks) {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private void commitsStayPending() {
    committer =
        listener -> {
          pending.add(listener);
          return Commit.PENDING;
        };
  }

  @Test
  void oneCommitReleasesAllRepliesOfIteration() {
    gate.enter(new Answer("a1"));
    gate.enter(new Answer("b2"));
    gate.enter(new Answer("a3"));
    assertThat(events).isEmpty();
    endIteration();
    assertThat(events).containsExactly("commit", "a1", "b2", "a3");
    gate.enter(new Answer("b4"));
    endIteration();
    assertThat(events).endsWith("a3", "commit", "b4");
  }

  @Test
  void manyBytesLeaveBeforeTheEndOfTheIteration() {
    gate.enter(new Answer("a1"));
    gate.handled(99);
    assertThat(events).isEmpty();

    gate.handled(1);
    assertThat(events).containsExactly("commit", "a1");

    gate.enter(new Answer("b2"));
    gate.handled(1);
    assertThat(events).endsWith("a1");
    endIteration();
    assertThat(events).containsExactly("commit", "a1", "commit", "b2");
  }

  @Test
  void senderThatThrowsHoldsUpNoOther() {
    gate.enter(
        new CommitGate.Sender() {
          @Override
          public void leave() {
            throw new IllegalStateException("a bug");
          }

          @Override
          public CommitGate.Held hold() {
            return new Answer("held");
          }
        });
    gate.enter(new Answer("a1"));

    endIteration();

    assertThat(events).containsExactly("commit", "a1");
  }

  @Test
  void repliesWaitForAPendingCommit() {
    commitsStayPending();
    gate.enter(new Answer("a1"));
    endIteration();
    assertThat(events).containsExactly("commit");
    pending.remove().committed(null);
    assertThat(events).as("decided on the loop alone").containsExactly("commit");
    run(loop);
    assertThat(events).containsExactly("commit", "a1");
  }

  @Test
  void repliesKeepTheirOrder() {
    commitsStayPending();
    gate.enter(new Answer("a1"));
    endIteration();
    gate.enter(new Answer("a2"));
    endIteration();
    committer = _ -> Commit.DONE;
    gate.enter(new Answer("a3"));
    endIteration();
    CommitListener first = pending.remove();
    pending.remove().committed(null);
    run(loop);
    assertThat(events).containsExactly("commit", "commit", "commit");
    first.committed(null);
    run(loop);
    assertThat(events).endsWith("commit", "a1", "a2", "a3");
  }

  @Test
  void failedCommitDropsReplies() {
    commitsStayPending();
    gate.enter(new Answer("a1"));
    gate.enter(new Answer("b2"));
    endIteration();
    gate.enter(new Answer("a3"));
    endIteration();
    pending.remove().committed(broken);
    run(loop);
    assertThat(events).containsExactly("commit", "commit", "a1 fails", "b2 fails");
    pending.remove().committed(null);
    run(loop);
    assertThat(events).endsWith("b2 fails", "a3");
  }

  @Test
  void throwingCommitDropsItsRepliesInOrder() {
    commitsStayPending();
    gate.enter(new Answer("a1"));
    endIteration();
    committer =
        _ -> {
          throw broken;
        };
    gate.enter(new Answer("b2"));
    endIteration();
    assertThat(events).containsExactly("commit", "commit");
    pending.remove().committed(null);
    run(loop);
    assertThat(events).endsWith("commit", "a1", "b2 fails");
  }
}
