package dev.rondo.cluster.membership.gossip;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Loop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies listeners of changes in order, one call at a time and without locks, on the thread of a
 * change. If there are too many changes, they are combined into one.
 */
final class ListenerQueue {
  private static final Logger log = LoggerFactory.getLogger(ListenerQueue.class);
  private static final int MAX_WAITING = 64;

  private record Change(MembershipView before, MembershipView after) {}

  private final List<MembershipListener> listeners = new CopyOnWriteArrayList<>();

  @GuardedBy("this")
  private final ArrayDeque<Change> waiting = new ArrayDeque<>();

  private final Loop delivery = new Loop(_ -> deliverAll());

  void add(MembershipListener listener) {
    listeners.add(listener);
  }

  synchronized void enqueue(MembershipView before, MembershipView after) {
    Change last = waiting.size() < MAX_WAITING ? null : waiting.pollLast();
    waiting.add(new Change(last == null ? before : last.before(), after));
  }

  /** Notifies the listeners of all changes, unless another thread does so already. */
  void deliver() {
    delivery.next();
  }

  private void deliverAll() {
    for (Change change = next(); change != null; change = next()) {
      for (MembershipListener listener : listeners) {
        try {
          listener.changed(change.before(), change.after());
        } catch (RuntimeException e) {
          log.error("a listener failed on a change of the membership", e);
        }
      }
    }
  }

  private synchronized @Nullable Change next() {
    return waiting.poll();
  }
}
