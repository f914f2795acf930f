package dev.rondo.server.edge.net;

/** Counts bytes and connections; called on event loops, must be cheap. */
public interface Traffic {
  void received(int eventLoop, long bytes);

  void sent(int eventLoop, long bytes);

  void connected();

  /** A client was rejected. */
  void rejected();

  /** A client is disconnected because of {@code client-query-buffer-limit}. */
  void queryLimitExceeded();

  /** A client is disconnected because of {@code client-output-buffer-limit}. */
  void outputLimitExceeded();

  /** A client is disconnected because too much waits for all clients together. */
  void evicted();
}
