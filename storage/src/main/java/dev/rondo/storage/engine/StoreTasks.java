package dev.rondo.storage.engine;

import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.commit.Backpressure;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rows.RowOperations;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.threads.StoreThreads;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Wraps operations as tasks for the store's threads. */
record StoreTasks(
    RowOperations rows, CommitQueue commits, Backpressure backpressure, StoreThreads threads) {
  /** Work that may wait for the disk. */
  interface Work<T extends @Nullable Object> {
    T run();
  }

  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  StoreThreads.Task read(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    AtomicReference<StoreTransaction.@Nullable Held> opened = new AtomicReference<>();
    Completion<StoreTransaction.Held> closing =
        new Completion<>() {
          @Override
          public void success(StoreTransaction.Held held) {
            try (held) {
              done.success(held.entry());
            }
          }

          @Override
          public void failure(Throwable cause) {
            // the result must not be returned if the commit after it fails
            StoreTransaction.Held held = opened.get();
            if (held != null) {
              held.close();
            }
            done.failure(cause);
          }
        };
    return of(
        closing,
        () -> {
          if (done.isAbandoned()) {
            throw StoreException.overloaded("the read has waited too long for the disk");
          }
          StoreTransaction.Held held = rows.readAnywhere(key, needsElements);
          opened.set(held);
          return held;
        });
  }

  /** A change that may have to be delayed again when its turn comes. */
  <T extends @Nullable Object> StoreThreads.Task change(Completion<T> done, Work<T> work) {
    done.enters(Stage.DISK);
    StoreThreads.Task task = of(done, work);
    return new StoreThreads.Task() {
      @Override
      public void run() {
        if (backpressure.park(this)) {
          commits.commitSoon();
        } else {
          task.run();
        }
      }

      @Override
      public void fail(StoreException reason) {
        done.failure(reason);
      }
    };
  }

  /** Work for a thread of the store: it commits before it completes. */
  <T extends @Nullable Object> StoreThreads.Task of(Completion<T> done, Work<T> work) {
    return new StoreThreads.Task() {
      @Override
      public void run() {
        T result;
        Commit commit;
        try {
          commits.skipEarlierFailures();
          result = work.run();
          commit =
              commits.commit(failure -> {
                if (failure == null) {
                  threads.execute(completing(done, result));
                } else {
                  done.failure(failure);
                }
              });
        } catch (RuntimeException | Error e) {
          done.failure(e);
          return;
        }
        if (commit == Commit.DONE) {
          done.success(result);
        }
      }

      @Override
      public void fail(StoreException reason) {
        done.failure(reason);
      }
    };
  }

  /** A completion may read pages from the disk, for which the commit thread must not wait. */
  private static <T extends @Nullable Object> StoreThreads.Task completing(
      Completion<T> done, T result) {
    return new StoreThreads.Task() {
      @Override
      public void run() {
        done.success(result);
      }

      @Override
      public void fail(StoreException noThread) {
        done.success(result); // the work is committed
      }
    };
  }
}
