package dev.rondo.server.command.keys;

import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.FlushedRows;
import dev.rondo.storage.store.Retention;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction;
import java.util.List;

/** For a store that retains nothing after a flush. */
enum NoFlushedRows implements FlushedRows {
  INSTANCE;

  @Override
  public Retention retention() {
    return Retention.NONE;
  }

  @Override
  public void retainFor(long millis) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean hasExpired(long flushTime) {
    return true;
  }

  @Override
  public void flushing(long flushTime) {}

  @Override
  public long expiresMillis(long flushTime) {
    return 0;
  }

  @Override
  public boolean acceptsMore() {
    return false;
  }

  @Override
  public long keys(Retention.Flushed rows) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long bytes(Retention.Flushed rows) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ScanChunk scan(List<Retention.Flushed> rows, long cursor, int lastSlot, int maxRows) {
    throw new UnsupportedOperationException();
  }

  @Override
  public StoreTransaction.Held read(Retention.Flushed rows, Key key) {
    throw new UnsupportedOperationException();
  }
}
