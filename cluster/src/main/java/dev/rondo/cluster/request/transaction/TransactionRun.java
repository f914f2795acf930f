package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs work that must not wait, such as a command on an event loop. If it needs a key or a page
 * that has not been fetched, it is stopped, and runs again when the data has arrived. A MULTI first
 * continues with its other commands, so that one run finds many missing pages.
 */
final class TransactionRun<T extends @Nullable Object> implements OpenTransaction.Host {
  /**
   * Stops the work. It is an Error, because EXEC would turn an exception into a reply and continue.
   */
  private static final class Suspended extends Error {
    private static final long serialVersionUID = 1L;

    final boolean mayContinue;

    Suspended(boolean mayContinue) {
      super("the work waits for another node", null, false, false);
      this.mayContinue = mayContinue;
    }
  }

  /** The most page requests in flight for one run, because each reply may have 4 MB. */
  private static final int MAX_PAGE_REQUESTS = 32;

  private final Replica local;
  private final Transaction<T> work;
  private final ClusterTransaction open;
  private final Completion<T> done;

  /** What the present run of the work waits for. */
  private final List<CompletableFuture<?>> missing = new ArrayList<>(0);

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
    open.begin(Completions.then(done, _ -> runSoon()));
  }

  private void runSoon() {
    local.runByKeys(
        open.knownKeys(), () -> local.runBySize(open.weightBytes(), this::run, done::failure));
  }

  private void run() {
    missing.clear();
    Runnable end;
    try {
      T result = open.newView().run(work);
      end = () -> open.commit(unlessRetried(() -> done.success(result)));
    } catch (Suspended suspended) {
      end = this::runSoon;
    } catch (RuntimeException failure) {
      end = () -> open.validate(unlessRetried(() -> done.failure(failure)));
    }
    if (missing.isEmpty()) {
      end.run();
    } else {
      var _ =
          CompletableFuture.allOf(missing.toArray(CompletableFuture<?>[]::new))
              .whenComplete((_, _) -> runSoon());
    }
  }

  private Completion<OpenTransaction.Outcome> unlessRetried(Runnable reply) {
    return Completions.then(
        done,
        outcome ->
            (outcome == OpenTransaction.Outcome.ENDED ? reply : (Runnable) this::start).run());
  }

  @Override
  public <A> A await(Consumer<Completion<A>> operation) {
    return await(operation, false);
  }

  @Override
  public void awaitPages(Consumer<Completion<Done>> operation) {
    var _ = await(operation, missing.size() + 1 < MAX_PAGE_REQUESTS);
  }

  @Override
  public void runPart(Runnable command) {
    try {
      command.run();
    } catch (Suspended suspended) {
      if (!suspended.mayContinue) {
        throw suspended;
      }
    }
  }

  private <A> A await(Consumer<Completion<A>> operation, boolean mayContinue) {
    CompletableFuture<A> result = new CompletableFuture<>();
    operation.accept(Completions.of(result::complete, result::completeExceptionally));
    if (result.isDone() && !result.isCompletedExceptionally()) {
      return result.join();
    }
    missing.add(result);
    throw new Suspended(mayContinue);
  }

  /**
   * Reserves nothing. A command's changes are about as large as its request, which is already
   * counted.
   */
  @Override
  public boolean reserve(long bytes) {
    return true;
  }

  @Override
  public void committing() {}
}
