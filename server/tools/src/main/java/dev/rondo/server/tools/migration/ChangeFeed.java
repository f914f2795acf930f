package dev.rondo.server.tools.migration;

import dev.rondo.server.tools.client.ServerInfo;
import java.io.Closeable;

/** Adds the keys that clients change in a server to {@link DirtyKeys}, from its own thread. */
interface ChangeFeed extends Closeable {
  /** Starts the feed. Flags all keys as changed once later changes are certain to be noticed. */
  void start();

  /** Why the server refuses the feed; empty if it does not. */
  String refusal();

  /** Whether no change is ever missed. */
  boolean isComplete();

  /**
   * Whether all changes up to a given moment were added.
   *
   * @param then the server's INFO at that moment
   */
  boolean hasReached(ServerInfo then);

  @Override
  void close();
}
