package dev.rondo.cluster.claim;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.quorum.WaitPolicy;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Work that only reads, on a node that does not coordinate all its keys. Each key is read on its
 * own, so the work may see them at different moments.
 */
public final class MajorityRead<T extends @Nullable Object> {
  private final Replica local;
  private final Reads reads;
  private final WaitPolicy waitPolicy;
  private final Level level;
  private final Transaction<T> work;
  private final Inputs inputs;
  private final Completion<T> done;

  /** Keys expire as of this moment, because each may be renewed as soon as it was read. */
  private final long startMillis;

  /**
   * @param level a majority at least
   */
  public MajorityRead(
      Replica local,
      Reads reads,
      WaitPolicy waitPolicy,
      Level level,
      Transaction<T> work,
      Completion<T> done) {
    this.local = local;
    this.reads = reads;
    this.waitPolicy = waitPolicy;
    this.level = level;
    this.work = work;
    this.startMillis = reads.monotonicMillis();
    this.inputs = new Inputs(local, reads, level);
    this.done = Completions.after(inputs::close, done);
  }

  /**
   * Reads the keys, and runs the work.
   *
   * @param obstacle asked when they are read: why the work must not use them; null if it may
   */
  public void start(List<Key> keys, Supplier<@Nullable ClusterException> obstacle) {
    long deadline = waitPolicy.deadline();
    AllOf<Boolean> all =
        new AllOf<>(
            keys.size(),
            true,
            Completions.then(
                done,
                read -> {
                  ClusterException failure = obstacle.get();
                  if (failure == null) {
                    runSoon();
                  } else {
                    done.failure(failure);
                  }
                }));
    for (Key key : keys) {
      Completion<@Nullable Entry> keep =
          Completions.<@Nullable Entry>then(
              all,
              stored -> {
                inputs.put(key, stored);
                all.success(true);
              });
      reads.read(Reads.Request.withoutLarge(key, level, deadline), keep);
    }
  }

  private void runSoon() {
    local.runBySize(inputs.weightBytes(), this::run, done::failure);
  }

  private void run() {
    DetachedView view =
        new DetachedView(local, local.writes().actors().own(), inputs, reads.timeAt(startMillis));
    T result;
    try {
      result = work.run(view);
    } catch (DetachedView.Missing missing) {
      if (inputs.has(missing.key())) {
        inputs.load(
            missing.key(), waitPolicy.deadline(), Completions.then(done, isSame -> runSoon()));
      } else {
        done.failure(
            new IllegalArgumentException("not a key of this transaction: " + missing.key()));
      }
      return;
    } catch (RuntimeException e) {
      done.failure(e);
      return;
    }
    if (!view.effects().isEmpty()) {
      done.failure(new IllegalStateException("work that only reads has changed a key"));
      return;
    }
    view.held().forEach(inputs::giveAway);
    view.publish();
    done.success(result);
  }
}
