package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.keyspace.WriteIntentException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.WriteIntent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The write intents on this node's keys that are about to end, with the requests that wait for
 * that. Either a live executor <i>tends</i> an intent, or it is being resolved. The limits of the
 * connections bound the requests. Thread-safe.
 */
final class OpenIntents {
  /** Ends an intent that no executor tends. */
  interface Resolving {
    /** Starts; its completion follows, whether the intent has ended or not. */
    void resolve(Key key, WriteIntent intent, Completion<Done> done);
  }

  private record Place(Key key, WriteIntent intent) {}

  private record Waiter(WriteIntentException blocked, long deadlineNanos, Completion<Done> done) {}

  private final Timers timers;
  private final Deadlines deadlines;
  private final Resolving resolver;

  @GuardedBy("this")
  private final Map<Place, List<Waiter>> open = new LinkedHashMap<>();

  OpenIntents(Timers timers, Deadlines deadlines, Resolving resolver) {
    this.timers = timers;
    this.deadlines = deadlines;
    this.resolver = resolver;
  }

  synchronized void tend(Key key, WriteIntent intent) {
    open.putIfAbsent(new Place(key, intent), new ArrayList<>(0));
  }

  /** As {@link WriteIntentException.Waiting#await}. */
  void await(WriteIntentException blocked, long deadlineNanos, Completion<Done> done) {
    if (timers.nowNanos() - deadlineNanos >= 0) {
      done.failure(blocked);
      return;
    }
    Place place = new Place(blocked.key(), blocked.intent());
    boolean isUntended;
    synchronized (this) {
      isUntended = !open.containsKey(place);
      open.computeIfAbsent(place, first -> new ArrayList<>(1))
          .add(new Waiter(blocked, deadlineNanos, done));
    }
    if (isUntended) {
      abandoned(blocked.key(), blocked.intent());
    }
  }

  /** No executor tends an intent. After a failure, those that still wait begin anew. */
  void abandoned(Key key, WriteIntent intent) {
    Runnable wake = () -> ended(key, intent);
    resolver.resolve(
        key, intent, Completions.of(gone -> wake.run(), cause -> deadlines.afterPause(wake)));
  }

  /** An intent has ended, or its end has failed; those that wait may run on this thread. */
  void ended(Key key, WriteIntent intent) {
    List<Waiter> waiters;
    synchronized (this) {
      waiters = open.remove(new Place(key, intent));
    }
    if (waiters != null) {
      waiters.forEach(waiter -> waiter.done().success(Done.DONE));
    }
  }

  /** Fails those that have waited too long. */
  void tick(long nowNanos) {
    List<Waiter> late = new ArrayList<>(0);
    synchronized (this) {
      for (List<Waiter> waiters : open.values()) {
        waiters.removeIf(waiter -> nowNanos - waiter.deadlineNanos() >= 0 && late.add(waiter));
      }
    }
    late.forEach(waiter -> waiter.done().failure(waiter.blocked()));
  }
}
