package dev.rondo.server.session;

import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A client's open transaction and the keys that it watches. */
public final class Multi {
  /** A watched key with its state, and its entries in the {@link WatchTable}. */
  private static final long WATCHED_KEY_BYTES = 448;

  private final ClientConnection connection;
  private final AtomicLong watchedBytes = new AtomicLong();
  private @Nullable TransactionState transaction;
  private volatile WatchedKeys watched = WatchedKeys.NONE;
  private volatile int queuedCommands = -1;
  private volatile long queuedBytes;

  Multi(ClientConnection connection) {
    this.connection = connection;
  }

  /** The MULTI that is open, or null. */
  public @Nullable TransactionState transaction() {
    return transaction;
  }

  /** Opens a transaction, or ends the open one. */
  public void transaction(@Nullable TransactionState state) {

    transaction = state;
    transactionChanged();
  }

  /** To be called when a command was queued, so that CLIENT LIST sees it. */
  public void transactionChanged() {
    TransactionState open = transaction; // the thread of an earlier EXEC may call this
    queuedCommands = open == null ? -1 : open.size();
    queuedBytes = open == null ? 0 : open.queuedBytes();
  }

  /**
   * To be called when EXEC begins to run a transaction that is no longer open, so that CLIENT LIST
   * shows it until {@link #transactionChanged}. On the thread that runs it.
   */
  public void executing(int commands, long bytes) {
    queuedCommands = commands;
    queuedBytes = bytes;
  }

  /** How many commands are queued or run in EXEC, -1 outside MULTI. */
  public int queuedCommands() {
    return queuedCommands;
  }

  /** The length of the queued commands' arguments, 0 outside MULTI. */
  public long queuedBytes() {
    return queuedBytes;
  }

  public WatchedKeys watched() {
    return watched;
  }

  /** Charges keys, and returns the watched keys to add them to; null if there is no room. */
  public @Nullable WatchedKeys watching(List<Key> keys) {
    long bytes = 0;
    for (Key key : keys) {
      bytes += watched.contains(key) ? 0 : WATCHED_KEY_BYTES + key.bytes().length;
    }
    if (!connection.keep(bytes)) {
      return null;
    }
    watchedBytes.addAndGet(bytes);
    if (watched == WatchedKeys.NONE) {
      watched = WatchedKeys.of(Map.of());
    }
    return watched;
  }

  /** Forgets the watched keys, and leaves it to the caller to release them. */
  public void handOverWatched() {
    if (watched != WatchedKeys.NONE) {
      watched = WatchedKeys.NONE;
      boolean _ = connection.keep(-watchedBytes.getAndSet(0));
    }
  }

  /** Forgets the watched keys. */
  public void unwatch() {
    watched.release();
    handOverWatched();
  }

  /** How many keys are watched. */
  public int watchedKeyCount() {
    return watched.size();
  }

  void reset() {
    transaction(null);
    unwatch();
  }
}
