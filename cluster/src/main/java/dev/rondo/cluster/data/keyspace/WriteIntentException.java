package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.ClusterException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.WriteIntent;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A request was abandoned, and did nothing, because a transaction has a write intent on a key. */
public final class WriteIntentException extends ClusterException {
  private static final long serialVersionUID = 1L;

  /** Waits for the end of a write intent. */
  public interface Waiting {
    /**
     * Starts to wait.
     *
     * @param done succeeds when the request should try again
     */
    void await(WriteIntentException blocked, long deadlineNanos, Completion<Done> done);
  }

  private final transient Key key;
  private final transient WriteIntent intent;

  public WriteIntentException(Key key, WriteIntent intent) {
    super(Kind.UNAVAILABLE, "a transaction has the key, and its outcome is not known");
    this.key = key;
    this.intent = intent;
  }

  /**
   * The failure of a request that meets a version; null if the version has no write intent from the
   * given regions.
   */
  public static @Nullable WriteIntentException at(
      Key key, RowVersion version, IntPredicate regions) {
    WriteIntent intent = version.intent(regions);
    return intent == null ? null : new WriteIntentException(key, intent);
  }

  public Key key() {
    return key;
  }

  public WriteIntent intent() {
    return intent;
  }
}
