package dev.rondo.server.session;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client's open transaction and the keys that it watches. Queued commands count against {@code
 * node-memory}.
 */
public final class Multi {
  private final ClientConnection connection;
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
    TransactionState before = transaction;
    if (before != null) {
      boolean _ = connection.holdQueued(-before.heldBytes());
    }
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

  /** The watched keys, to which more can be added. */
  public WatchedKeys watching() {
    if (watched == WatchedKeys.NONE) {
      watched = WatchedKeys.of(Map.of());
    }
    return watched;
  }

  /** Forgets the watched keys, and leaves it to the caller to release them. */
  public void handOverWatched() {
    watched = WatchedKeys.NONE;
  }

  /** Forgets the watched keys. */
  public void unwatch() {
    watched.release();
    watched = WatchedKeys.NONE;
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
