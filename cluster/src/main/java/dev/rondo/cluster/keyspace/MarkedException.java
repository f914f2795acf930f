package dev.rondo.cluster.keyspace;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.ring.Plan.Kind;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import dev.rondo.storage.version.VectorClock;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A request was abandoned, and did nothing, because a transaction has marked a key. */
public final class MarkedException extends ClusterException {
  private static final long serialVersionUID = 1L;

  /** Waits for the end of a mark. */
  public interface Waiting {
    /**
     * Starts.
     *
     * @param done succeeds when the request should try again
     */
    void await(MarkedException marked, long deadlineNanos, Completion<Done> done);
  }

  private final transient Key key;
  private final transient Mark mark;

  public MarkedException(Key key, Mark mark) {
    super(Kind.UNAVAILABLE, "a transaction has the key, and its outcome is not known");
    this.key = key;
    this.mark = mark;
  }

  /** The failure of a request that meets a version; null if that has no mark of some regions. */
  public static @Nullable MarkedException at(Key key, VectorClock clock, IntPredicate regions) {
    Mark mark = clock.version().intent(regions);
    return mark == null ? null : new MarkedException(key, mark);
  }

  public Key key() {
    return key;
  }

  public Mark mark() {
    return mark;
  }
}
