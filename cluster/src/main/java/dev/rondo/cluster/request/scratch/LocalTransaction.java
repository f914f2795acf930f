package dev.rondo.cluster.request.scratch;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An open transaction on a single node. Its commit is one transaction of the keyspace. */
public final class LocalTransaction implements OpenTransaction {
  private final Replica replica;
  private final Keyspace keyspace;
  private final Set<Key> declared;
  private final Consistency consistency;
  private final Transaction<?> work;
  private final Host host;

  /** A snapshot of the declared keys. Each row stays here until a view takes it. */
  private final Map<Key, Held> snapshot = new HashMap<>();

  private long nowMillis;
  private @Nullable ScratchView view;
  private boolean hasReadMore;
  private int conflicts;

  /** The lock on the keys of all attempts; null until the first conflict. */
  private KeyLocks.@Nullable KeyLock lock;

  private LocalTransaction(
      Replica replica,
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<?> work,
      Host host) {
    this.replica = replica;
    this.keyspace = keyspace;
    this.declared = new LinkedHashSet<>(keys);
    this.consistency = consistency;
    this.work = work;
    this.host = host;
  }

  /** Returns the factory of the transactions on a single node. */
  public static Factory of(Replica replica) {
    return (keyspace, keys, consistency, work, host) ->
        new LocalTransaction(replica, keyspace, keys, consistency, work, host);
  }

  @Override
  public void begin(Completion<Done> done) {
    endAttempt();
    lock(declared);
    hasReadMore = false;
    Transaction<Done> read =
        locked -> {
          dropSnapshot(); // this function runs again after a row was recovered
          long bytes = 0;
          // the keys are locked, so the work can read the others later
          for (Iterator<Key> keys = declared.iterator();
              keys.hasNext() && bytes <= MapElements.MAX_PRELOADED_BYTES; ) {
            Key key = keys.next();
            Held row = locked.hold(key);
            snapshot.put(key, row);
            Entry entry = row.entry();
            bytes += entry == null || entry.isTemporary() ? 0 : entry.elements().memoryBytes();
          }
          nowMillis = locked.nowMillis();
          return Done.DONE;
        };
    keyspace.transact(declared, consistency, Transaction.of(Transaction.Kind.READS, read), done);
  }

  @Override
  public ScratchView newView() {
    closeView();
    view =
        new ScratchView(
            replica,
            replica.store().actor(),
            this::read,
            keyspace,
            Consistency.ONE,
            host,
            0,
            nowMillis);
    return view;
  }

  private Held read(Key key, boolean needsElements) {
    Held known = snapshot.remove(key);
    if (known != null) {
      return known;
    }
    hasReadMore = true;
    lock(List.of(key));
    return host.await(done -> keyspace.hold(key, consistency, done));
  }

  @Override
  public void commit(Completion<Outcome> done) {
    ScratchView scratch = Objects.requireNonNull(view);
    if (!scratch.isChanged() && !scratch.hasEvents() && !hasReadMore) {
      done.success(Outcome.ENDED);
      return;
    }
    Transaction<Boolean> changes =
        locked -> {
          host.committing();
          return scratch.apply(locked, lock != null);
        };
    Transaction<Boolean> apply = changes.withClient(work.origin(), null, null).withLock(lock);
    Completion<Boolean> applied =
        Completions.then(done, isApplied -> ended(isApplied, scratch.keys(), done));
    if (scratch.isExclusive()) {
      keyspace.transactExclusively(apply, applied);
    } else {
      keyspace.transact(scratch.keys(), consistency, apply, applied);
    }
  }

  private void ended(boolean isApplied, Set<Key> used, Completion<Outcome> done) {
    if (!isApplied && ++conflicts == MAX_CONFLICTS) {
      done.failure(OpenTransaction.tooManyConflicts());
      return;
    }
    if (!isApplied) {
      lock = lock == null ? replica.locks(0).open() : lock;
      lock(used);
    }
    done.success(isApplied ? Outcome.ENDED : Outcome.RUN_AGAIN);
  }

  /** Ends at once, because on a single node the attempt itself causes no failure of the work. */
  @Override
  public void validate(Completion<Outcome> done) {
    done.success(Outcome.ENDED);
  }

  private void lock(Collection<Key> more) {
    if (lock != null) {
      lock.add(more);
    }
  }

  private void dropSnapshot() {
    snapshot.values().forEach(Held::close);
    snapshot.clear();
  }

  private void closeView() {
    if (view != null) {
      view.close();
      view = null;
    }
  }

  private void endAttempt() {
    dropSnapshot();
    closeView();
  }

  @Override
  public void close() {
    endAttempt();
    if (lock != null) {
      lock.close();
    }
  }
}
