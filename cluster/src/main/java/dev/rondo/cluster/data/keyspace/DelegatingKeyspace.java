package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes the basic operations on to another keyspace. The others keep their defaults, so that
 * {@link #hold}, for example, uses the {@link #read} of a subclass.
 */
public abstract class DelegatingKeyspace implements Keyspace {
  private final Keyspace delegate;

  protected DelegatingKeyspace(Keyspace delegate) {
    this.delegate = delegate;
  }

  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    delegate.read(key, needsElements, consistency, done);
  }

  @Override
  public void prefetch(List<Key> keys, boolean withContents) {
    delegate.prefetch(keys, withContents);
  }

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    delegate.update(key, consistency, update, done);
  }

  @Override
  public <T extends @Nullable Object> void updateUnderLease(
      Key key, Update<T> update, Completion<T> done) {
    delegate.updateUnderLease(key, update, done);
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    delegate.transact(keys, consistency, work, done);
  }

  @Override
  public <T extends @Nullable Object> void transactInSteps(
      List<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    delegate.transactInSteps(keys, consistency, work, done);
  }

  @Override
  public int replicas() {
    return delegate.replicas();
  }

  @Override
  public LargeValues largeValues(Consistency consistency) {
    return delegate.largeValues(consistency);
  }

  @Override
  public NewCollection newCollection(Key key, DataType type) {
    return delegate.newCollection(key, type);
  }

  @Override
  public @Nullable BatchLocks batchLocks(Level level) {
    return delegate.batchLocks(level);
  }

  @Override
  public boolean canLockAll() {
    return delegate.canLockAll();
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    delegate.transactExclusively(work, done);
  }

  @Override
  public void copies(
      Key key,
      Level writeCopies,
      @Nullable RowVersion version,
      int wanted,
      long timeoutMillis,
      Completion<Copies> done) {
    delegate.copies(key, writeCopies, version, wanted, timeoutMillis, done);
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    delegate.happened(key, event);
  }

  @Override
  public void scan(
      int database, long cursor, int maxKeys, Consistency consistency, Completion<ScanChunk> done) {
    delegate.scan(database, cursor, maxKeys, consistency, done);
  }

  @Override
  public long size(int database) {
    return delegate.size(database);
  }
}
