package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.keyspace.MarkedException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The marks on this node's keys that are about to end, with the requests that wait for that. Either
 * a live executor <i>tends</i> a mark, or it is being resolved. The limits of the connections bound
 * the requests. Thread-safe.
 */
final class OpenMarks {
  /** Ends a mark that no executor tends. */
  interface Resolving {
    /** Starts; its completion follows, whether the mark has ended or not. */
    void resolve(Key key, Mark mark, Completion<Done> done);
  }

  private record Place(Key key, Mark mark) {}

  private record Waiter(MarkedException marked, long deadlineNanos, Completion<Done> done) {}

  private final Timers timers;
  private final Deadlines deadlines;
  private final Resolving resolver;

  @GuardedBy("this")
  private final Map<Place, List<Waiter>> open = new LinkedHashMap<>();

  OpenMarks(Timers timers, Deadlines deadlines, Resolving resolver) {
    this.timers = timers;
    this.deadlines = deadlines;
    this.resolver = resolver;
  }

  synchronized void tend(Key key, Mark mark) {
    open.putIfAbsent(new Place(key, mark), new ArrayList<>(0));
  }

  /** As {@link MarkedException.Waiting#await}. */
  void await(MarkedException marked, long deadlineNanos, Completion<Done> done) {
    if (timers.nowNanos() - deadlineNanos >= 0) {
      done.failure(marked);
      return;
    }
    Place place = new Place(marked.key(), marked.mark());
    boolean isUntended;
    synchronized (this) {
      isUntended = !open.containsKey(place);
      open.computeIfAbsent(place, first -> new ArrayList<>(1))
          .add(new Waiter(marked, deadlineNanos, done));
    }
    if (isUntended) {
      abandoned(marked.key(), marked.mark());
    }
  }

  /** No executor tends a mark. After a failure, those that still wait begin anew. */
  void abandoned(Key key, Mark mark) {
    Runnable wake = () -> ended(key, mark);
    resolver.resolve(
        key, mark, Completions.of(gone -> wake.run(), cause -> deadlines.afterPause(wake)));
  }

  /** A mark has ended, or its end has failed; those that wait may run on this thread. */
  void ended(Key key, Mark mark) {
    List<Waiter> waiters;
    synchronized (this) {
      waiters = open.remove(new Place(key, mark));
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
    late.forEach(waiter -> waiter.done().failure(waiter.marked()));
  }
}
