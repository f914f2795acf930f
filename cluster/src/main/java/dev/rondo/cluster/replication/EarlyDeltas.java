package dev.rondo.cluster.replication;

import dev.rondo.cluster.Loop;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Merges deltas of other nodes in the order in which they were made. Two deltas of a key may take
 * two connections, so the later one can arrive first. It then waits a moment for the earlier one.
 * Without that, the sender would have to send the whole entry, however large it is. Thread-safe.
 */
final class EarlyDeltas {
  /** An earlier delta that takes longer than this is probably lost. */
  private static final long WAIT_NANOS = 100_000_000;

  private static final int MAX_WAITING = 10_000;

  private final Replica local;
  private final Map<Key, Queue> byKey = new ConcurrentHashMap<>();
  private final AtomicInteger waiting = new AtomicInteger();

  EarlyDeltas(Replica local) {
    this.local = local;
  }

  /** The waiting deltas of a key, by the number of the latest write that they have seen. */
  private static final class Queue {
    final ConcurrentSkipListMap<Long, Arrival> deltas = new ConcurrentSkipListMap<>();

    /** Tries the deltas again; the later ones need the earlier ones. */
    final Loop attempts =
        new Loop(
            loop -> {
              for (Arrival next : deltas.values()) {
                next.attempt();
                if (!next.ended.get()) {
                  break;
                }
              }
            });
  }

  /**
   * Merges a delta as soon as the earlier ones have been merged.
   *
   * @param done receives false if they did not come: the whole entry is needed
   */
  void merge(Key key, EntryDelta delta, Completion<Boolean> done) {
    new Arrival(key, delta, done).attempt();
  }

  /** This node's entry has changed: the deltas that wait for that are merged. */
  void merged(Key key) {
    Queue queue = byKey.get(key);
    if (queue != null) {
      queue.attempts.next();
    }
  }

  /** Ends the waiting of deltas whose time is over; called every few milliseconds. */
  void tick(long now) {
    if (waiting.get() > 0) {
      List<Arrival> late = new ArrayList<>();
      for (Queue queue : byKey.values()) {
        queue.deltas.values().stream().filter(each -> each.isLate(now)).forEach(late::add);
      }
      late.forEach(each -> each.end(false));
    }
  }

  private final class Arrival implements Completion<Boolean> {
    final Key key;
    final EntryDelta delta;
    final Completion<Boolean> done;
    final AtomicBoolean ended = new AtomicBoolean();
    private boolean waits;

    /** The first tick that found it waiting; null before that. */
    private @Nullable Long sinceNanos;

    Arrival(Key key, EntryDelta delta, Completion<Boolean> done) {
      this.key = key;
      this.delta = delta;
      this.done = done;
    }

    void attempt() {
      local.merges().merge(key, delta, this);
    }

    @Override
    public void success(Boolean merged) {
      if (merged) {
        end(true);
        merged(key);
      } else if (beginsToWait()) {
        attempt(); // the earlier delta may have been merged before this one was in the queue
      }
    }

    @Override
    public void failure(Throwable cause) {
      if (ended.compareAndSet(false, true)) {
        leave();
        done.failure(cause);
      }
    }

    private boolean beginsToWait() {
      synchronized (this) {
        if (waits) {
          return false;
        }
        waits = true;
      }
      if (waiting.incrementAndGet() <= MAX_WAITING && enter()) {
        return true;
      }
      end(false);
      return false;
    }

    private boolean enter() {
      boolean[] entered = {false};
      byKey.compute(
          key,
          (same, present) -> {
            Queue queue = present == null ? new Queue() : present;
            entered[0] = queue.deltas.putIfAbsent(delta.clock().latest(), this) == null;
            return queue;
          });
      return entered[0];
    }

    synchronized boolean isLate(long now) {
      if (sinceNanos == null) {
        sinceNanos = now;
      }
      return now - sinceNanos >= WAIT_NANOS;
    }

    void end(boolean merged) {
      if (ended.compareAndSet(false, true)) {
        leave();
        done.success(merged);
      }
    }

    private void leave() {
      synchronized (this) {
        if (!waits) {
          return;
        }
      }
      waiting.decrementAndGet();
      byKey.computeIfPresent(
          key,
          (same, queue) -> {
            queue.deltas.remove(delta.clock().latest(), this);
            return queue.deltas.isEmpty() ? null : queue;
          });
    }
  }
}
