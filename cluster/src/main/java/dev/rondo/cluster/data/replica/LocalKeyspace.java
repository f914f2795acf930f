package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.DelegatingCompletion;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.cluster.data.keyspace.NewCollection;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's copies as a keyspace. A single node uses it for all commands, and a cluster for the
 * commands that concern only this node. Its writes are not replicated.
 */
final class LocalKeyspace implements Keyspace {

  /** A single node has only optimistic locks, for which writes wait without a deadline. */
  private static final long NO_DEADLINE = 0;

  private final Replica replica;
  private final Store store;
  private final KeyLocks locks;

  LocalKeyspace(Replica replica) {
    this.replica = replica;
    this.store = replica.store();
    this.locks = replica.locks(0);
  }

  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    if (!satisfiable(consistency.read(), "read", done)) {
      return;
    }
    store.read(
        key,
        needsElements,
        new DelegatingCompletion<>(done) {
          @Override
          @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
          public void success(@Nullable Entry stored) {
            done.success(Replica.live(stored, replica.nowMillis()));
          }
        });
  }

  @Override
  public void prefetch(List<Key> keys, boolean withContents) {
    store.prefetch(keys, withContents);
  }

  @Override
  public void preload(Key key, boolean needsElements) {
    replica.preload(key, needsElements);
  }

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    if (satisfiable(consistency.write(), "write", done)) {
      RowWrite<T> write = replica.writes().local(key, update);
      new SingleWrite<T>(
          replica,
          SingleWrite.Kind.LOCAL,
          WritePermit.WITHOUT_LEASE,
          key,
          write,
          update.origin(),
          done) {
        @Override
        void fail(Throwable cause) {
          locks
              .retrying(done, NO_DEADLINE, then -> update(key, consistency, update, then))
              .failure(cause);
        }
      }.start();
    }
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    if (satisfiable(consistency.read(), "read", done)
        && satisfiable(consistency.write(), "write", done)) {
      transactLocally(keys, work, done);
    }
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    transactLocally(null, work, done);
  }

  private <T extends @Nullable Object> void transactLocally(
      @Nullable Iterable<Key> keys, Transaction<T> work, Completion<T> done) {
    Function<RowTransaction.Attempt, T> run =
        attempt ->
            new TransactionView(
                    replica,
                    replica.writes().versioning(),
                    attempt,
                    replica.nowMillis(),
                    WritePermit.WITHOUT_LEASE,
                    null,
                    work)
                .run(work);
    Completion<T> last =
        locks.retrying(done, NO_DEADLINE, then -> transactLocally(keys, work, then));
    new RowTransaction<>(replica, keys, run, work.origin(), last)
        .restartable(work.isRestartable())
        .start();
  }

  @Override
  public void scan(
      int database, long cursor, int maxKeys, Consistency consistency, Completion<ScanChunk> done) {
    store.scan(
        database,
        cursor,
        maxKeys,
        Completions.map(done, chunk -> liveRows(chunk, replica.nowMillis())));
  }

  @Override
  public long size(int database) {
    return store.size(database);
  }

  @Override
  public LargeValues largeValues(Consistency consistency) {
    return replica.isSingle() ? LargeValues.ONE_NODE : LargeValues.NEVER;
  }

  @Override
  public KeyLocks.KeyLock openLock() {
    return locks.open();
  }

  @Override
  public NewCollection newCollection(Key key, DataType type) {
    return new NewCollection(
        store.draft(key), type, new Dot(store.actor(), 1, replica.nextHybridTime()));
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    if (replica.events().isListening()) {
      replica.events().happened(key, event);
    }
  }

  @Override
  public <T> void execute(Supplier<T> work, Completion<T> done) {
    store.execute(work, done);
  }

  @Override
  public boolean isLocal() {
    return true;
  }

  @Override
  public int replicas() {
    return 1;
  }

  private boolean satisfiable(Level level, String verb, Completion<?> done) {
    int required = level.required(replicas());
    if (required <= replicas()) {
      return true;
    }
    done.failure(
        new ClusterException(
            ClusterException.Kind.TOO_FEW_REPLICAS,
            "consistency %s=%s needs %d replicas, but keys have %d"
                .formatted(verb, level, required, replicas())));
    return false;
  }

  static ScanChunk liveRows(ScanChunk chunk, long nowMillis) {
    List<ScanChunk.Row> live = new ArrayList<>(chunk.rows().size());
    for (ScanChunk.Row row : chunk.rows()) {
      if (row.entry().isLive(nowMillis)) {
        live.add(row);
      }
    }
    return new ScanChunk(chunk.nextCursor(), live);
  }
}
