package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.ClusterException;
import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * Work on several keys cannot be an atomic record now, and did nothing. It needs a write-back, or
 * the two-phase commit.
 */
public final class NotOneRecordException extends ClusterException {
  private static final long serialVersionUID = 1L;

  private final transient List<Key> withoutBase;

  public NotOneRecordException() {
    this(List.of());
  }

  public NotOneRecordException(List<Key> withoutBase) {
    super(Kind.UNAVAILABLE, "the keys cannot be changed in one record");
    this.withoutBase = withoutBase;
  }

  /** The keys whose write-back would remove the obstacle (rule A6); empty if it is another one. */
  public List<Key> withoutBase() {
    return withoutBase;
  }

  /**
   * Whether a record has failed without effect, for a reason that the two-phase commit overcomes.
   */
  public static boolean isObstacle(Throwable cause) {
    return cause instanceof NotOneRecordException
        || cause instanceof WriteIntentException
        || (cause instanceof ClusterException e && e.kind() == Kind.OVERLOADED);
  }
}
