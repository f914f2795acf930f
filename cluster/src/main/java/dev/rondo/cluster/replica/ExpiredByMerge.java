package dev.rondo.cluster.replica;

import dev.rondo.cluster.keyspace.KeyEventListener;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import org.jspecify.annotations.Nullable;

/**
 * A merge that notifies a listener if it replaces an expired entry whose expiry was not published
 * yet.
 */
final class ExpiredByMerge implements Mutation<EntryMerge.Result> {
  private final EntryMerge merge;
  private final long nowMillis;
  private @Nullable Entry ended;

  ExpiredByMerge(EntryMerge merge, long nowMillis) {
    this.merge = merge;
    this.nowMillis = nowMillis;
  }

  @Override
  public boolean needsElements() {
    return merge.needsElements();
  }

  @Override
  public Outcome<EntryMerge.Result> apply(@Nullable Entry stored) {
    Outcome<EntryMerge.Result> outcome = merge.apply(stored);
    Entry after = outcome.entry();
    boolean has = after == null || (!after.isTombstone() && after.isExpired(nowMillis));
    ended =
        stored != null && !stored.isTombstone() && stored.isExpired(nowMillis) && !has
            ? stored.unloaded()
            : null;
    return outcome;
  }

  /** Publishes the expiry, if there was one. */
  void publish(Key key, KeyEventListener listener) {
    if (ended != null) {
      listener.expired(key, ended);
    }
  }

  /** The completion to pass with this mutation. */
  Completion<EntryMerge.Result> notifying(
      Key key, KeyEventListener listener, Completion<EntryMerge.Result> done) {
    return new Completion<>() {
      @Override
      public void success(EntryMerge.Result result) {
        publish(key, listener);
        done.success(result);
      }

      @Override
      public void failure(Throwable cause) {
        done.failure(cause);
      }
    };
  }
}
