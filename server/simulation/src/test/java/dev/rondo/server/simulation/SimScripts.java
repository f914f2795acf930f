package dev.rondo.server.simulation;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.request.scratch.GroupCommit;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.request.scratch.ScratchMemory;
import dev.rondo.cluster.request.scratch.ScratchView;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stands in for the script threads of one node. Scripts with the same first key take turns, and
 * those that wait are the candidates of a {@link GroupCommit}. A script passes the turn on when its
 * commit begins, and a group when its commit has ended.
 */
final class SimScripts implements TransactionRunner {
  /** More than a script gets without asking. */
  private static final int REPLY_BYTES = 32 << 10;

  /** Ends a turn that waits for a failed node, or for the lock of another script. */
  private static final long MAX_TURN_MILLIS = 100;

  private record Subject(Key first, Consistency consistency) {}

  /** Stops work where a script's thread would wait. It begins again on the same view. */
  private static final class Waits extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** The scripts of one subject. */
  private final class Line {
    final Deque<Script<?>> waiting = new ArrayDeque<>();
    Script<?> running;

    void startNext() {
      if (running == null && !waiting.isEmpty()) {
        Script<?> next = waiting.remove();
        running = next;
        var _ = scheduler.schedule(MAX_TURN_MILLIS, () -> endTurn(next));
        next.begin();
      }
    }

    void endTurn(Script<?> script) {
      if (script.equals(running)) {
        running = null;
        startNext();
      }
    }
  }

  private final OpenTransaction.Factory transactions;
  private final Scheduler scheduler;
  private final BooleanSupplier hasMemory;
  private final Map<Subject, Line> lines = new HashMap<>();

  /**
   * @param hasMemory whether a script gets the memory that it asks for after its changes
   */
  SimScripts(OpenTransaction.Factory transactions, Scheduler scheduler, BooleanSupplier hasMemory) {
    this.transactions = transactions;
    this.scheduler = scheduler;
    this.hasMemory = hasMemory;
  }

  /** Runs one script, and replies with its result. */
  <T> void run(Invocation call, Transaction<T> work, BiConsumer<T, ReplyWriter> reply) {
    if (!call.mayWait()) {
      call.transact(call.keys(), work, reply);
      return;
    }
    Subject subject = new Subject(call.keys().getFirst(), call.consistency());
    new Script<>(
            lines.computeIfAbsent(subject, _ -> new Line()),
            call.keyspace(),
            call.keys(),
            call.consistency(),
            work,
            Completions.<T>of(result -> call.reply(out -> reply.accept(result, out)), call::fail))
        .start();
  }

  /** A MULTI with scripts runs alone. */
  @Override
  public <T> void transact(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      Completion<T> done) {
    new Script<>(new Line(), keyspace, keys, consistency, work, done).start();
  }

  private final class Script<T>
      implements OpenTransaction.Host, GroupCommit.Member, GroupCommit.Runner<Script<?>> {
    private final Line line;
    private final Transaction<T> work;
    private final List<Key> keys;
    private final Supplier<OpenTransaction> opening;
    private final Completion<T> done;
    private OpenTransaction open;
    private GroupCommit<Script<?>> group;
    private CompletableFuture<?> awaited;
    private boolean isAlone;
    private ScratchView finishedOn;
    private T result;

    Script(
        Line line,
        Keyspace keyspace,
        List<Key> keys,
        Consistency consistency,
        Transaction<T> work,
        Completion<T> done) {
      this.line = line;
      this.keys = keys;
      this.work = work;
      this.opening = () -> transactions.open(keyspace, keys, consistency, work, this);
      this.done = done;
    }

    void start() {
      line.waiting.add(this);
      line.startNext();
    }

    void begin() {
      open = open == null ? opening.get() : open;
      group = new GroupCommit<>(this, this, isAlone ? List.of() : List.copyOf(line.waiting));
      open.begin(Completions.then(group, _ -> run(open.newView())));
    }

    private void run(ScratchView view) {
      try {
        runOn(view);
        if (!group.runFollowers(view)) {
          throw new GroupCommit.SplitException(null);
        }
      } catch (Waits waits) {
        resume(view);
        return;
      } catch (RuntimeException failure) {
        open.validate(unlessRepeated(() -> group.failure(failure)));
        return;
      }
      GroupCommit<Script<?>> committing = group;
      boolean hasFollowers = !group.followers().isEmpty();
      open.commit(unlessRepeated(() -> group.success(Done.DONE)));
      if (!hasFollowers && group.equals(committing)) { // otherwise its next attempt has begun
        line.endTurn(this);
      }
    }

    /** A future would hide an exception of the continuation, so the scheduler throws it. */
    private void resume(ScratchView view) {
      var _ =
          awaited
              .exceptionally(_ -> null)
              .thenRun(() -> run(view))
              .exceptionally(bug -> {
                var _ =
                    scheduler.schedule(
                        0,
                        () -> {
                          throw new AssertionError(bug);
                        });
                return null;
              });
    }

    /** A member that has reached its end does not run again when a later one has waited. */
    private void runOn(ScratchView view) {
      if (view.equals(finishedOn)) {
        return;
      }
      try (ScratchMemory memory = new ScratchMemory(this::reserve)) {
        result = view.run(work);
        memory.take(REPLY_BYTES);
      }
      finishedOn = view;
    }

    private Completion<OpenTransaction.Outcome> unlessRepeated(Runnable reply) {
      return Completions.then(
          group,
          outcome -> {
            if (outcome == OpenTransaction.Outcome.ENDED) {
              reply.run();
            } else {
              repeat(group.disband());
            }
          });
    }

    private void repeat(List<Script<?>> followers) {
      for (int i = followers.size() - 1; i >= 0; i--) {
        line.waiting.addFirst(followers.get(i));
      }
      line.waiting.addFirst(this);
      line.endTurn(this);
      line.startNext();
    }

    @Override
    public boolean claim(Script<?> candidate) {
      // one that has made an attempt may have locks
      return !candidate.isAlone && candidate.open == null && line.waiting.remove(candidate);
    }

    @Override
    public boolean follow(Script<?> follower, Transaction.View view) {
      try {
        follower.keys.forEach(view::read); // its work must not wait after its first change
        follower.runOn((ScratchView) view);
        return true;
      } catch (StoreException noMemory) {
        return false;
      }
    }

    @Override
    public void runAlone(Script<?> self, List<Script<?>> followers) {
      isAlone = true;
      followers.forEach(follower -> follower.isAlone = true);
      close();
      repeat(followers);
    }

    @Override
    public void succeed() {
      close();
      done.success(result);
      line.endTurn(this);
    }

    @Override
    public void fail(Throwable cause) {
      close();
      done.failure(cause);
      line.endTurn(this);
    }

    private void close() {
      if (open != null) {
        open.close();
        open = null;
      }
    }

    @Override
    public Fence fence() {
      return work.fence();
    }

    @Override
    public Fence fence(Fence own) {
      return group.fence();
    }

    @Override
    public <A> A await(Consumer<Completion<A>> operation) {
      CompletableFuture<A> answer = new CompletableFuture<>();
      awaited = answer;
      operation.accept(Completions.of(answer::complete, answer::completeExceptionally));
      throw new Waits();
    }

    @Override
    public boolean reserve(long bytes) {
      return bytes <= 0 || hasMemory.getAsBoolean();
    }

    @Override
    public void committing() {}
  }
}
