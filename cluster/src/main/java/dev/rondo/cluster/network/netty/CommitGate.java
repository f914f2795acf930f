package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.Lists;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.Store;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the replies of one event loop, to clients and other nodes, until the changes before
 * them are committed. One for each event loop, used only there.
 *
 * <p>At the end of an iteration with replies it commits once for all of them. If the commit is done
 * at once, the replies are sent immediately. Otherwise they wait here, in order, while the event
 * loop continues. If a commit fails, none of its replies is sent. Senders that need no commit pass
 * without waiting, and cause none.
 *
 * <p>After 128 KB of requests and replies it commits early, while the bytes are in the CPU's cache.
 * That costs more system calls, so the limit counts bytes and not requests.
 */
public final class CommitGate implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(CommitGate.class);

  /** A connection with replies to send. */
  public interface Sender {
    /** Called when the commit begins. */
    default void seal() {}

    /** Whether it must wait for the commit, or behind its own replies that wait. */
    default boolean needsCommit() {
      return true;
    }

    /** Sends the replies now. */
    void leave();

    /** Takes the replies out of the connection's buffer to wait; later ones enter again. */
    Held hold();
  }

  /** Replies that wait for a commit. */
  public interface Held {
    /** Sends the replies. */
    void leave();

    /** Drops the replies, because their changes are lost, and closes the connection. */
    void drop();
  }

  /** Replies that wait for the same commit. */
  private static final class Group {
    private final List<Held> answers = new ArrayList<>();
    private boolean decided;
    private @Nullable StoreException failure;
  }

  private final StoreCommitter committer;
  private final Executor loop;
  private final Executor endOfIteration;
  private final long earlyBytes;
  private final Deque<Group> waiting = new ArrayDeque<>();
  private List<Sender> entered = new ArrayList<>();
  private long failures;
  private long handledBytes;

  /**
   * @param loop runs tasks on the gate's event loop, from any thread
   * @param endOfIteration runs tasks there at the end of the current iteration
   * @param earlyBytes see {@link #handled}
   */
  public CommitGate(
      StoreCommitter committer, Executor loop, Executor endOfIteration, long earlyBytes) {
    this.earlyBytes = earlyBytes;
    this.committer = committer;
    this.loop = loop;
    this.endOfIteration = endOfIteration;
  }

  /** Sends replies after the commit at the end of this iteration. */
  public void enter(Sender sender) {
    if (entered.isEmpty()) {
      endOfIteration.execute(this);
    }
    entered.add(sender);
  }

  /**
   * How many commits have failed. If that changes while a request is in flight, the request must
   * get no reply: another thread may have made its change before the failure, and a later commit
   * succeeds.
   */
  public long failures() {
    return failures;
  }

  /**
   * Counts the bytes of requests that were read, and of their replies. Once they reach {@code
   * earlyBytes}, the gate commits before the end of the iteration. So this method must not be
   * called while a request runs.
   */
  public void handled(long bytes) {
    handledBytes += bytes;
    if (handledBytes >= earlyBytes) {
      run();
    }
  }

  /** The end of an iteration: commits, and sends or holds all replies. */
  @Override
  public void run() {
    handledBytes = 0;
    if (entered.isEmpty()) {
      return;
    }
    List<Sender> leaving = sealEntered();
    while (!entered.isEmpty()) {
      leaving.addAll(sealEntered()); // a reply that enters meanwhile depends on this commit, too
    }
    if (!Lists.any(leaving, Sender::needsCommit)) {
      forEach(leaving, Sender::leave);
      return;
    }
    Group group = new Group();
    Store.Commit commit;
    try {
      commit = committer.commit(failure -> loop.execute(() -> decide(group, failure)));
    } catch (StoreException e) {
      commit = Store.Commit.DONE;
      group.failure = e;
    }
    if (commit == Store.Commit.DONE && group.failure == null && waiting.isEmpty()) {
      forEach(leaving, Sender::leave);
      return;
    }
    List<Sender> passing = new ArrayList<>();
    for (Sender sender : leaving) {
      if (sender.needsCommit()) {
        group.answers.add(sender.hold());
      } else {
        passing.add(sender);
      }
    }
    waiting.add(group);
    if (commit == Store.Commit.DONE) {
      decide(group, group.failure);
    }
    forEach(passing, Sender::leave);
  }

  private List<Sender> sealEntered() {
    List<Sender> sealed = entered;
    entered = new ArrayList<>(sealed.size());
    forEach(sealed, Sender::seal);
    return sealed;
  }

  private void decide(Group group, @Nullable StoreException failure) {
    group.decided = true;
    failures += failure == null ? 0 : 1;
    group.failure = failure;
    for (Group head = waiting.peek(); head != null && head.decided; head = waiting.peek()) {
      waiting.remove();
      letOut(head);
    }
  }

  private static void letOut(Group group) {
    if (group.failure == null) {
      forEach(group.answers, Held::leave);
    } else {
      LOG.error(
          "a commit failed, so {} replies and batches are dropped",
          group.answers.size(),
          group.failure);
      forEach(group.answers, Held::drop);
    }
  }

  /** Runs a step for each sender. A sender that fails does not hold up the others. */
  private static <T> void forEach(List<T> senders, Consumer<T> step) {
    for (T sender : senders) {
      try {
        step.accept(sender);
      } catch (RuntimeException e) {
        LOG.error("a reply or a batch could not be sent", e);
      }
    }
  }
}
