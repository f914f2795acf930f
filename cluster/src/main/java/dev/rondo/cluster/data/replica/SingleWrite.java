package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link RowWrite} outside a transaction. Under the key's lock the write gets its version
 * and its delta. Once it is stored, listeners are notified, and then the caller.
 *
 * <p>A change of fields is first tried with the row's head, and retried if it needs the body.
 *
 * <p>If the row is unreadable and other replicas have it, the row is recovered and the write is
 * retried.
 */
class SingleWrite<T extends @Nullable Object> implements Mutation<T>, Completion<T> {
  /** Where a write comes from and goes to. */
  enum Kind {
    /** A client's write that stays on this node. */
    LOCAL,
    /** A client's write that is sent to other replicas, and so needs a delta. */
    REPLICATED,
    /**
     * A reader's write-back, which is sent to other replicas. It changes nothing that clients see,
     * so it does not wait for key locks.
     */
    WRITE_BACK,

    /** Another replica's write; it does not wait for locks. */
    MERGED
  }

  private final Replica replica;
  private final Kind kind;
  private final WritePermit permit;
  private final Key key;
  private final RowWrite<T> write;
  private final long origin;
  private final Completion<T> done;
  private boolean isVisible;
  private boolean isBorrowed;
  private boolean recovered;

  /** The write's element in the {@link EventQueue}; null if it has no events. */
  private @Nullable Runnable publication;

  /** Whether this attempt uses only the row's head. */
  private boolean usesHead;

  /** Whether the last attempt has done nothing because it needs the row's body. */
  private boolean missesBody;

  /**
   * Prepares the write.
   *
   * @param permit names the write's scope and lease
   * @param origin the client, as in {@link PutListener#changed}
   */
  SingleWrite(
      Replica replica,
      Kind kind,
      WritePermit permit,
      Key key,
      RowWrite<T> write,
      long origin,
      Completion<T> done) {
    this.replica = replica;
    this.kind = kind;
    this.permit = permit;
    this.key = key;
    this.write = write;
    this.origin = origin;
    this.done = done;
    this.usesHead = write.mayUseHead();
  }

  void start() {
    replica.store().mutate(key, this, this);
  }

  @Override
  public boolean needsElements() {
    return !usesHead && write.needsElements();
  }

  @Override
  public boolean needsVersion() {
    return write.needsVersion();
  }

  @Override
  public boolean keepsContents() {
    return write.keepsContents();
  }

  /**
   * Only an unobserved local write may borrow the entry. Listeners and replication would use the
   * entry later, or read before the caller does.
   */
  @Override
  public boolean borrows() {
    return kind == Kind.LOCAL && !write.observed && done.borrows();
  }

  @Override
  public boolean mayPause() {
    return kind == Kind.LOCAL || kind == Kind.REPLICATED;
  }

  @Override
  @SuppressWarnings("NullAway") // the result of an attempt that misses the body is never used
  public Outcome<T> apply(@Nullable Entry stored) {
    requireUnlocked(false);
    Outcome<T> outcome =
        usesHead && stored != null && stored.mayBeTree()
            ? write.applyToHead(stored)
            : write.apply(stored);
    missesBody = outcome == null || write.missedContents();
    if (outcome == null || missesBody) {
      return Outcome.keep(null);
    }
    if (write.changes() && !write.isWriteBack()) {
      requireUnlocked(true);
      if (kind == Kind.REPLICATED) {
        replica.requireNoFlush();
      }
    }
    replica.stores(key, write);
    if (kind == Kind.REPLICATED || kind == Kind.WRITE_BACK) {
      write.follow(replica.doubts(), key, permit);
      replica.doubts().logEnds();
      write.computeDelta();
      write.loadWhole();
    }
    isVisible = write.isVisible() && !key.isHidden();
    isBorrowed = stored != null && stored.isBorrowed();
    return stored != null && isBorrowed && isWanted() ? apply(stored.owned()) : outcome;
  }

  private boolean isWanted() {
    return isVisible && replica.listener().wants(key, write.written());
  }

  private void requireUnlocked(boolean changes) {
    RuntimeException obstacle =
        kind == Kind.MERGED || kind == Kind.WRITE_BACK
            ? null
            : replica.locks(permit.region()).obstacleToWrite(key, permit.lock(), changes);
    if (obstacle != null) {
      throw obstacle;
    }
  }

  @Override
  public void applied() {
    if (!missesBody && write.hasEvents()) {
      publication = () -> write.publish(key, replica.events());
      replica.eventQueue().add(publication);
    }
  }

  @Override
  public void success(T result) {
    if (missesBody) {
      usesHead = false;
      start();
      return;
    }
    if (!isWanted()) {
      complete(result);
    } else if (isBorrowed) {
      // the listener has only just begun, and its reads would overwrite the result's bytes
      Entry written = write.written();
      Entry owned = written == null ? null : written.owned();
      complete(result);
      tellListener(owned);
    } else {
      tellListener(write.written());
      complete(result);
    }
  }

  private void tellListener(@Nullable Entry written) {
    replica.listener().written(key, written);
    replica.listener().changed(key, origin, written);
  }

  private void complete(T result) {
    if (write.expiredFields() > 0) {
      replica.events().fieldsExpired(write.expiredFields());
    }
    if (publication != null) {
      replica.eventQueue().publish();
    }
    done.success(result);
  }

  @Override
  public void enters(Stage stage) {
    done.enters(stage);
  }

  @Override
  public void failure(Throwable cause) {
    if (publication != null) {
      replica.eventQueue().remove(publication);
    }
    if (recovered || replica.recovery().lostBy(cause) == null) {
      fail(cause);
    } else {
      recovered = true;
      replica.recovery().recover(key, Completions.then(done, _ -> start()));
    }
  }

  /** Reports a failure that this class does not retry. A subclass may retry it. */
  void fail(Throwable cause) {
    done.failure(cause);
  }
}
