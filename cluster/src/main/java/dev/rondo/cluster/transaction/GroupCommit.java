package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.keyspace.Fence;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.keyspace.WriteOrder;
import dev.rondo.cluster.scratch.ScratchView;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Lets the transactions that wait for the same keys share a commit. While one runs, those that
 * arrive form a group, which then runs as one transaction. None of them was answered before another
 * began, so any order is right. Since they have the same keys and level, none waits for anything
 * that it would not wait for alone. Thread-safe.
 */
final class GroupCommit {
  private static final int MAX_MEMBERS = 64;

  /**
   * Far below the limit of a transaction record, so that a group commits in the same mode as its
   * members.
   */
  private static final long MAX_BYTES = 1 << 20;

  /** After this time a group starts anyway, and waits for the keys under the usual deadlines. */
  private static final long MAX_WAIT_MILLIS = 50;

  /** Runs any work on certain keys at a certain level. */
  interface Runner {
    <T extends @Nullable Object> void run(Transaction<T> work, Completion<T> done);

    /** Whether another attempt of forwarded work may have run. */
    boolean mayHaveRun(Transaction<?> work);
  }

  private record Subject(List<Key> keys, Level level) {}

  /** The members of a group have to run alone. Nothing was done. */
  private static final class SplitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SplitException(@Nullable Throwable cause) {
      super(null, cause, false, false);
    }
  }

  /** A sender that does not answer must not hold up the members of other senders. */
  private record GroupFence(Fence all) implements Fence {
    @Override
    public void check() {
      all.check();
    }

    @Override
    public void await(Completion<Done> done) {
      all.await(Completions.of(done::success, cause -> done.failure(new SplitException(cause))));
    }
  }

  private static final class Member<T extends @Nullable Object> {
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

    void runAlone(Runner runner, Runnable ended) {
      runner.run(work, Completions.after(ended, done));
    }

    void succeed() {
      WriteOrder.Turn turn = work.turn();
      if (turn != null) {
        turn.end();
      }
      Objects.requireNonNull(reply).run();
    }
  }

  /** The transactions of one subject. Guarded by the lock of the enclosing object. */
  private static final class Line {
    final Subject subject;
    final Runner runner;
    final List<Member<?>> waiting = new ArrayList<>(1);
    int runningGroups;
    long dueNanos;

    Line(Subject subject, Runner runner) {
      this.subject = subject;
      this.runner = runner;
    }
  }

  private final Timers timers;
  private final Executor later;

  @GuardedBy("this")
  private final Map<Subject, Line> lines = new LinkedHashMap<>();

  /**
   * @param later starts the next group, so that groups that end at once do not nest
   */
  GroupCommit(Timers timers, Executor later) {
    this.later = later;
    this.timers = timers;
  }

  /**
   * Runs work alone or in a group.
   *
   * @param work of the kind ISOLATED and without an origin; its turn is due
   */
  <T extends @Nullable Object> void run(
      List<Key> keys, Level level, Runner runner, Transaction<T> work, Completion<T> done) {
    join(new Subject(keys, level), runner, new Member<>(work, done)).run();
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

  // What the next methods return is run without the lock.

  private synchronized Runnable join(Subject subject, Runner runner, Member<?> member) {
    Line line = lines.computeIfAbsent(subject, first -> new Line(subject, runner));
    if (line.waiting.isEmpty()) {
      line.dueNanos = timers.deadlineIn(MAX_WAIT_MILLIS);
    }
    line.waiting.add(member);
    return line.runningGroups == 0 || line.waiting.size() == MAX_MEMBERS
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
    return () -> start(group, line.runner, () -> leave(line).run());
  }

  private static void start(List<Member<?>> group, Runner runner, Runnable ended) {
    if (group.size() == 1) {
      group.get(0).runAlone(runner, ended);
      return;
    }
    Fence fences = Fence.allOf(group.stream().map(member -> member.work.fence()).toList());
    runner.run(
        Transaction.of(Transaction.Kind.ISOLATED, view -> runAll(group, runner, view))
            .behind(new GroupFence(fences)),
        Completions.after(
            ended,
            Completions.<Done>of(
                committed -> group.forEach(Member::succeed),
                cause -> {
                  for (Member<?> member : group) {
                    if (mayBeOfOneMember(cause)) {
                      member.runAlone(runner, () -> {});
                    } else {
                      member.done.failure(cause);
                    }
                  }
                })));
  }

  private static Done runAll(List<Member<?>> group, Runner runner, Transaction.View view) {
    for (Member<?> member : group) {
      if (runner.mayHaveRun(member.work)) {
        throw new SplitException(null); // its guard has to see its own changes only
      }
      try {
        member.runOn(view);
      } catch (RuntimeException failure) {
        throw new SplitException(failure); // it fails again alone, and its client gets that
      }
    }
    if (view instanceof ScratchView changes && UsedKey.bytesOf(changes.usedKeys()) > MAX_BYTES) {
      throw new SplitException(null);
    }
    return Done.DONE;
  }

  /** Whether a failure has changed nothing, and some members may succeed without the others. */
  private static boolean mayBeOfOneMember(Throwable cause) {
    return cause instanceof SplitException
        || cause instanceof Fence.ClosedException
        || (cause instanceof StoreException store && store.kind() == StoreException.Kind.DISK_FULL);
  }
}
