package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.WriteIntentException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.WriteIntent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The write intents on this node's keys that are about to end, with the requests that wait for
 * their end. Either a live executor <i>tends</i> an intent, or it is being resolved. The limits of
 * the connections bound the requests. Thread-safe.
 */
final class OpenIntents {
  /** Ends an intent that no executor tends. */
  interface Resolving {
    /**
     * Starts to resolve an intent. {@code done} completes when this try is over, whether or not the
     * intent has ended.
     */
    void resolve(Key key, WriteIntent intent, Completion<Done> done);

    /** Ends the intents of many keys in the background, with one decision. */
    void resolveAll(WriteIntent intent, List<Key> keys);
  }

  private record Place(Key key, WriteIntent intent) {}

  private record Waiter(WriteIntentException blocked, long deadlineNanos, Completion<Done> done) {
    void fail(boolean isLarge) {
      done.failure(isLarge ? new LargeCommandException() : blocked);
    }
  }

  private final Timers timers;
  private final Deadlines deadlines;
  private final Resolving resolver;

  @GuardedBy("this")
  private final Set<Place> open = new HashSet<>();

  /**
   * The intents that requests wait for. They are kept apart from {@link #open}, so that a tick does
   * not visit every key of a large transaction.
   */
  @GuardedBy("this")
  private final Map<Place, List<Waiter>> awaited = new LinkedHashMap<>();

  OpenIntents(Timers timers, Deadlines deadlines, Resolving resolver) {
    this.timers = timers;
    this.deadlines = deadlines;
    this.resolver = resolver;
  }

  synchronized void tend(Key key, WriteIntent intent) {
    open.add(new Place(key, intent));
  }

  /**
   * Waits for the end of a write intent, and starts to resolve it if no executor tends it; see
   * {@link WriteIntentException.Waiting#await}.
   */
  void await(WriteIntentException blocked, long deadlineNanos, Completion<Done> done) {
    if (timers.nowNanos() - deadlineNanos >= 0) {
      done.failure(blocked);
      return;
    }
    Place place = new Place(blocked.key(), blocked.intent());
    boolean isUntended;
    synchronized (this) {
      isUntended = open.add(place);
      awaited
          .computeIfAbsent(place, _ -> new ArrayList<>(1))
          .add(new Waiter(blocked, deadlineNanos, done));
    }
    if (isUntended) {
      abandoned(blocked.key(), blocked.intent());
    }
  }

  /** Resolves the intents of some keys, because no executor tends them any more. */
  void abandoned(WriteIntent intent, List<Key> keys) {
    if (keys.size() <= KeyLocks.MANY_KEYS) {
      keys.forEach(key -> abandoned(key, intent));
    } else {
      resolver.resolveAll(intent, keys);
      // wake the waiting requests, because each resolves its own key sooner
      keys.forEach(key -> ended(key, intent));
    }
  }

  /**
   * Resolves the intent of one key. After a failure and a pause, the waiting requests start again.
   */
  private void abandoned(Key key, WriteIntent intent) {
    Runnable wake = () -> ended(key, intent);
    resolver.resolve(key, intent, Completions.of(_ -> wake.run(), _ -> deadlines.afterPause(wake)));
  }

  /**
   * Wakes the requests that wait for an intent, after it has ended or ending it has failed. They
   * may run on this thread.
   */
  void ended(Key key, WriteIntent intent) {
    List<Waiter> waiters;
    synchronized (this) {
      Place place = new Place(key, intent);
      open.remove(place);
      waiters = awaited.remove(place);
    }
    if (waiters != null) {
      waiters.forEach(waiter -> waiter.done().success(Done.DONE));
    }
  }

  /**
   * Fails the requests that have waited too long.
   *
   * @param earlyNanos see {@link KeyLocks#tick}
   */
  void tick(long nowNanos, long earlyNanos, KeyLocks locks) {
    List<Runnable> late = new ArrayList<>(0);
    synchronized (this) {
      awaited.forEach((place, waiters) -> {
        boolean isLarge = locks.hasLargeLock(place.key());
        long dueNanos = isLarge ? nowNanos + earlyNanos : nowNanos;
        waiters.removeIf(waiter ->
            dueNanos - waiter.deadlineNanos() >= 0 && late.add(() -> waiter.fail(isLarge)));
      });
    }
    late.forEach(Runnable::run);
  }
}
