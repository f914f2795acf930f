package dev.rondo.server.keyspace.events;

/** Sends notifications to the subscribers of other nodes. Thread-safe. */
@FunctionalInterface
public interface RemoteSubscribers {
  /** For a single node. */
  RemoteSubscribers NONE = _ -> {};

  /** Sends a notification to the nodes that may have a subscriber; does not wait. */
  void send(KeyNotification notification);
}
