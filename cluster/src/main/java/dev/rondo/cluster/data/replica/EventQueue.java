package dev.rondo.cluster.data.replica;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps keyspace events in the order of their changes. A change adds its events under the key's
 * lock, and publishes the queue after releasing it, so a thread that overtakes another publishes
 * the earlier events first. The queue has at most one element for each change in flight.
 * Thread-safe.
 */
public final class EventQueue {
  private static final Logger LOG = LoggerFactory.getLogger(EventQueue.class);

  private final Queue<Runnable> publications = new ConcurrentLinkedQueue<>();

  EventQueue() {}

  /** Adds the events of a change. The caller holds the locks of its keys. */
  public void add(Runnable publication) {
    publications.add(publication);
  }

  /** Drops the events of a change whose commit has failed, unless they are already published. */
  void remove(Runnable publication) {
    publications.remove(publication);
  }

  /** Returns when all earlier events are published. The caller must not hold a key's lock. */
  public synchronized void publish() {
    for (Runnable next = publications.poll(); next != null; next = publications.poll()) {
      try {
        next.run();
      } catch (RuntimeException e) {
        // the events may be another client's, and the caller's write has succeeded
        LOG.error("keyspace events could not be published", e);
      }
    }
  }
}
