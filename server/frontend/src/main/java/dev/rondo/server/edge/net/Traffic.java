package dev.rondo.server.edge.net;

/** Counts bytes and connections; called on event loops, must be cheap. */
public interface Traffic {
  void received(int eventLoop, long bytes);

  void sent(int eventLoop, long bytes);

  void connected();

  /** Counts a client that was rejected. */
  void rejected();

  /** Counts a client that is disconnected because of {@code client-query-buffer-limit}. */
  void queryLimitExceeded();

  /** Counts a client that is disconnected because of {@code client-output-buffer-limit}. */
  void outputLimitExceeded();

  /**
   * Counts a client that is disconnected because the waiting data of all clients is at its limit.
   */
  void evicted();
}
