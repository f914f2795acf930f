package dev.rondo.cluster.transaction;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.scratch.OpenTransaction;
import dev.rondo.storage.Completion;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs work that must not wait, such as a command on an event loop. If it needs a key or a page
 * that is not there, it is stopped, and runs again when that has come.
 */
final class TransactionRun<T extends @Nullable Object> implements OpenTransaction.Host {
  /** Stops the work. It is no exception, because EXEC would make that a reply and continue. */
  private static final class Suspended extends Error {
    private static final long serialVersionUID = 1L;

    Suspended() {
      super("the work waits for another node", null, false, false);
    }
  }

  private final Replica local;
  private final Transaction<T> work;
  private final ClusterTransaction open;
  private final Completion<T> done;

  /** What the work waits for; null for nothing. */
  private @Nullable CompletableFuture<?> missing;

  /**
   * @param opening opens the transaction for a host
   */
  TransactionRun(
      Replica local,
      Function<OpenTransaction.Host, ClusterTransaction> opening,
      Transaction<T> work,
      Completion<T> done) {
    this.local = local;
    this.work = work;
    this.open = opening.apply(this);
    this.done = Completions.after(open::close, done);
  }

  void start() {
    open.begin(Completions.then(done, read -> runSoon()));
  }

  private void runSoon() {
    local.runBySize(open.weightBytes(), this::run, done::failure);
  }

  private void run() {
    T result;
    try {
      result = open.newView().run(work);
    } catch (Suspended suspended) {
      var unused = Objects.requireNonNull(missing).whenComplete((value, cause) -> runSoon());
      return;
    } catch (RuntimeException failure) {
      open.validate(unlessRepeated(() -> done.failure(failure)));
      return;
    }
    open.commit(unlessRepeated(() -> done.success(result)));
  }

  private Completion<OpenTransaction.Outcome> unlessRepeated(Runnable reply) {
    return Completions.then(
        done,
        outcome ->
            (outcome == OpenTransaction.Outcome.ENDED ? reply : (Runnable) this::start).run());
  }

  @Override
  public <A> A await(Consumer<Completion<A>> operation) {
    CompletableFuture<A> result = new CompletableFuture<>();
    operation.accept(Completions.of(result::complete, result::completeExceptionally));
    if (result.isDone() && !result.isCompletedExceptionally()) {
      return result.join();
    }
    missing = result;
    throw new Suspended();
  }

  /** Its changes are about as large as its request, which is counted. */
  @Override
  public boolean reserve(long bytes) {
    return true;
  }

  @Override
  public void committing() {}
}
