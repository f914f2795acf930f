package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lets transactions with a common key run one after another, without blocking a thread. A
 * transaction joins the queues of all its keys at once, so there is no deadlock. Thread-safe.
 */
final class KeyQueue {
  static final int MAX_TURNS = 10_000;

  // Guarded by this.
  private final Map<Key, Turn> lastByKey = new HashMap<>();
  private final Queue<Turn> ready = new ArrayDeque<>();
  private boolean isStarting;
  private int turns;

  private final AtomicLong ended = new AtomicLong();

  /** The place of one transaction; closing it lets the next ones run. */
  final class Turn implements AutoCloseable {
    private final List<Key> keys;
    private final Completion<Turn> granted;
    private final List<Turn> successors = new ArrayList<>();
    private int predecessors;

    private Turn(List<Key> keys, Completion<Turn> granted) {
      this.keys = keys;
      this.granted = granted;
    }

    @Override
    public void close() {
      if (leave(this)) {
        startReady();
      }
    }
  }

  /** How many turns have ended. While this stays the same, no other turn has finished a write. */
  long ended() {
    return ended.get();
  }

  /** Whether a new turn would have to wait. */
  synchronized boolean isBusy(List<Key> keys) {
    return keys.stream().anyMatch(lastByKey::containsKey);
  }

  /**
   * Waits for all earlier turns of some keys.
   *
   * @param keys each once
   * @param granted fails with OVERLOADED if too many wait
   */
  void join(List<Key> keys, Completion<Turn> granted) {
    Turn turn = new Turn(keys, granted);
    boolean isFull;
    boolean isFirst;
    synchronized (this) {
      isFull = turns == MAX_TURNS;
      isFirst = !isFull && enter(turn);
    }
    if (isFull) {
      granted.failure(
          new ClusterException(
              ClusterException.Kind.OVERLOADED, "too many commands over several slots wait"));
    } else if (isFirst) {
      granted.success(turn);
    }
  }

  private boolean enter(Turn turn) {
    turns++;
    for (Key key : turn.keys) {
      Turn last = lastByKey.put(key, turn);
      if (last != null) {
        last.successors.add(turn);
        turn.predecessors++;
      }
    }
    return turn.predecessors == 0;
  }

  /** Returns whether the caller has to start the next turns. */
  private synchronized boolean leave(Turn turn) {
    turns--;
    ended.incrementAndGet();
    turn.keys.forEach(key -> lastByKey.remove(key, turn));
    for (Turn next : turn.successors) {
      if (--next.predecessors == 0) {
        ready.add(next);
      }
    }
    boolean wasStarting = isStarting;
    isStarting = true;
    return !wasStarting;
  }

  /** A loop, because a long queue of turns that fail at once would overflow the stack. */
  private void startReady() {
    for (Turn next = nextReady(); next != null; next = nextReady()) {
      try {
        next.granted.success(next);
      } catch (RuntimeException e) {
        next.granted.failure(e);
      }
    }
  }

  private synchronized @Nullable Turn nextReady() {
    isStarting = !ready.isEmpty();
    return ready.poll();
  }
}
