package dev.rondo.server.simulation;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import org.jspecify.annotations.Nullable;

/** Shows to witnesses what handlers do with a node's keyspace, and changes nothing. */
record WitnessedKeyspace(Keyspace real, NodeId node, Witnesses witnesses) implements Keyspace {
  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    Witness witness = witnesses.current();
    real.read(
        key,
        needsElements,
        consistency,
        new Completion<>() {
          @Override
          public void success(@Nullable Entry entry) {
            witness.read(node, entry);
            done.success(entry);
          }

          @Override
          public void failure(Throwable cause) {
            done.failure(cause);
          }

          @Override
          public boolean isAbandoned() {
            return done.isAbandoned();
          }
        });
  }

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    Witness witness = witnesses.current();
    Update<T> witnessed =
        Proxies.passingOn(
            Update.class,
            update,
            arguments -> {
              Entry current = (Entry) arguments[0];
              Change<T> change = update.apply(current, (Long) arguments[1]);
              witness.applying(change.effect());
              return change;
            },
            "apply");
    real.update(key, consistency, witnessed, done);
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    real.transact(keys, consistency, work, done);
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    real.transactExclusively(work, done);
  }

  @Override
  public void scan(
      int database, long cursor, int maxKeys, Consistency consistency, Completion<ScanChunk> done) {
    real.scan(database, cursor, maxKeys, consistency, done);
  }

  @Override
  public long size(int database) {
    return real.size(database);
  }

  @Override
  public @Nullable BatchLocks batchLocks(Level level) {
    return real.batchLocks(level);
  }

  @Override
  public boolean canLockAll() {
    return real.canLockAll();
  }

  @Override
  public int replicas() {
    return real.replicas();
  }
}
