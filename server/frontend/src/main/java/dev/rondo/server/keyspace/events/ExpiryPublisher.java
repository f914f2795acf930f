package dev.rondo.server.keyspace.events;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;

/** Decides whether this node publishes an expiry. Thread-safe. */
@FunctionalInterface
public interface ExpiryPublisher {
  /** For a single node. */
  ExpiryPublisher ALONE = (_, _) -> true;

  /**
   * Whether to publish the expiry of an entry; asked once for each expiry that this node notices.
   */
  boolean publishesHere(Key key, Entry ended);
}
