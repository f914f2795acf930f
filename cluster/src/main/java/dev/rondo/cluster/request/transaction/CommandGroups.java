package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Level;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import dev.rondo.cluster.request.scratch.GroupCommit;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link GroupCommit} for the MULTI blocks that wait for the same keys. While one group
 * runs, the blocks that arrive form the next group. Since they have the same keys and level, none
 * waits for anything that it would not wait for alone. Thread-safe.
 */
final class CommandGroups {
  /**
   * The longest wait for the running group. After it, the next group starts anyway, and waits for
   * the keys under the usual deadlines.
   */
  private static final long MAX_WAIT_MILLIS = 50;

  /** Runs any work on certain keys at a certain level. */
  interface Starter {
    <T extends @Nullable Object> void run(Transaction<T> work, Completion<T> done);

    /** Whether another attempt of forwarded work may have run. */
    boolean mayHaveRun(Transaction<?> work);
  }

  private record Subject(List<Key> keys, Level level) {}

  private static final class Member<T extends @Nullable Object> implements GroupCommit.Member {
    final Transaction<T> work;
    final Completion<T> done;

    /** Delivers the result of the last run. */
    private @Nullable Runnable reply;

    Member(Transaction<T> work, Completion<T> done) {
      this.work = work;
      this.done = done;
    }

    void runOn(Transaction.View view) {
      T result = work.run(view);
      reply = () -> done.success(result);
    }

    void runAlone(Starter starter, Runnable ended) {
      starter.run(work, Completions.after(ended, done));
    }

    @Override
    public Fence fence() {
      return work.fence();
    }

    @Override
    public void fail(Throwable cause) {
      done.failure(cause);
    }

    @Override
    public void succeed() {
      WriteOrder.Turn turn = work.turn();
      if (turn != null) {
        turn.end();
      }
      Objects.requireNonNull(reply).run();
    }
  }

  /**
   * The queue of the transactions that have the same keys and level. Guarded by the lock of the
   * enclosing object.
   */
  private static final class Line implements GroupCommit.Runner<Member<?>> {
    final Subject subject;
    final Starter starter;
    final List<Member<?>> waiting = new ArrayList<>(1);
    int runningGroups;
    long dueNanos;

    Line(Subject subject, Starter starter) {
      this.subject = subject;
      this.starter = starter;
    }

    @Override
    public boolean follow(Member<?> member, Transaction.View view) {
      if (starter.mayHaveRun(member.work)) {
        return false; // the retry guard must see only this member's changes
      }
      try {
        member.runOn(view);
        return true;
      } catch (RuntimeException failure) {
        throw new GroupCommit.SplitException(
            failure); // its client gets the failure when it runs alone
      }
    }

    /**
     * A refusal concerns all members, because they have the same keys and level. A closed fence is
     * the exception, because each member has its own.
     */
    @Override
    public boolean concernsAll(Throwable cause) {
      return cause instanceof ClusterException refusal
          && refusal.outcome() == WriteOutcome.NOT_APPLIED
          && !(cause instanceof Fence.ClosedException);
    }

    @Override
    public void runAlone(Member<?> leader, List<Member<?>> followers) {
      leader.runAlone(starter, () -> {});
      followers.forEach(follower -> follower.runAlone(starter, () -> {}));
    }
  }

  private final Timers timers;
  private final Executor later;

  @GuardedBy("this")
  private final Map<Subject, Line> lines = new LinkedHashMap<>();

  /**
   * @param later starts the next group, so that groups that end at once do not nest
   */
  CommandGroups(Timers timers, Executor later) {
    this.later = later;
    this.timers = timers;
  }

  /**
   * Runs work alone or in a group.
   *
   * @param work must be of the kind ISOLATED and have no origin, and its turn must be due
   */
  <T extends @Nullable Object> void run(
      List<Key> keys, Level level, Starter starter, Transaction<T> work, Completion<T> done) {
    join(new Subject(keys, level), starter, new Member<>(work, done)).run();
  }

  /** Starts the groups that have waited long enough. */
  void tick(long nowNanos) {
    List<Runnable> due = new ArrayList<>(0);
    synchronized (this) {
      for (Line line : lines.values()) {
        if (!line.waiting.isEmpty() && nowNanos - line.dueNanos >= 0) {
          due.add(takeGroup(line));
        }
      }
    }
    due.forEach(Runnable::run);
  }

  // The tasks that the following methods return must run outside the lock.

  private synchronized Runnable join(Subject subject, Starter starter, Member<?> member) {
    Line line = lines.computeIfAbsent(subject, _ -> new Line(subject, starter));
    if (line.waiting.isEmpty()) {
      line.dueNanos = timers.deadlineIn(MAX_WAIT_MILLIS);
    }
    line.waiting.add(member);
    return line.runningGroups == 0 || line.waiting.size() == GroupCommit.MAX_MEMBERS
        ? takeGroup(line)
        : () -> {};
  }

  private synchronized Runnable leave(Line line) {
    line.runningGroups--;
    if (line.runningGroups == 0 && !line.waiting.isEmpty()) {
      Runnable next = takeGroup(line);
      return () -> later.execute(next);
    }
    if (line.runningGroups == 0) {
      lines.remove(line.subject);
    }
    return () -> {};
  }

  @GuardedBy("this")
  private Runnable takeGroup(Line line) {
    List<Member<?>> group = List.copyOf(line.waiting);
    line.waiting.clear();
    line.runningGroups++;
    return () -> start(group, line, () -> leave(line).run());
  }

  private static void start(List<Member<?>> members, Line line, Runnable ended) {
    Member<?> leader = members.getFirst();
    if (members.size() == 1) {
      leader.runAlone(line.starter, ended);
      return;
    }
    GroupCommit<Member<?>> group =
        new GroupCommit<>(line, leader, members.subList(1, members.size()), List.of());
    Transaction<Done> all =
        view -> {
          if (!line.follow(leader, view) || !group.runFollowers(view)) {
            throw new GroupCommit.SplitException(null);
          }
          return Done.DONE;
        };
    line.starter.run(
        Transaction.of(Transaction.Kind.ISOLATED, all).withFence(group.fence()),
        Completions.after(ended, group));
  }
}
