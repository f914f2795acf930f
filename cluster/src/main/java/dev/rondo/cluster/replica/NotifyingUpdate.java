package dev.rondo.cluster.replica;

import dev.rondo.cluster.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * A change of one key that notifies a listener before it completes. If the row cannot be read and
 * other replicas have it, the row is recovered first, and then the change is made.
 */
final class NotifyingUpdate<T extends @Nullable Object> implements Mutation<T>, Completion<T> {
  private final Store store;
  private final RowRecovery lost;
  private final PutListener listener;
  private final Key key;
  private final Mutation<T> mutation;
  private final Completion<T> done;
  private final long origin;
  private @Nullable Entry put;
  private boolean changed;
  private boolean removed;
  private boolean repeated;

  NotifyingUpdate(
      Store store,
      RowRecovery lost,
      PutListener listener,
      Key key,
      Mutation<T> mutation,
      Completion<T> done,
      long origin) {
    this.store = store;
    this.lost = lost;
    this.origin = origin;
    this.listener = listener;
    this.key = key;
    this.mutation = mutation;
    this.done = done;
  }

  /** Makes the change. */
  void run() {
    store.mutate(key, this, this);
  }

  @Override
  public boolean needsElements() {
    return mutation.needsElements();
  }

  @Override
  public boolean needsVersion() {
    return mutation.needsVersion();
  }

  @Override
  public Outcome<T> apply(@Nullable Entry stored) {
    Outcome<T> outcome = mutation.apply(stored);
    changed = outcome.action() != Action.KEEP && listener.isListening();
    put = changed ? outcome.entry() : null;
    removed = changed && outcome.action() == Action.PURGE;
    return outcome;
  }

  @Override
  public void success(T value) {
    Entry entry = put;
    if (entry != null) {
      listener.put(key, entry);
    }
    if (removed) {
      listener.removed(key);
    }
    if (changed) {
      listener.changed(key, origin);
    }
    done.success(value);
  }

  @Override
  public void failure(Throwable cause) {
    if (repeated || lost.lostBy(cause) == null) {
      done.failure(cause);
    } else {
      repeated = true;
      lost.recover(key, Completions.then(done, replaced -> run()));
    }
  }
}
