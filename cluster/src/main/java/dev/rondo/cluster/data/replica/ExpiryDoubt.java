package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/**
 * How far this node's time may be ahead while the nodes have not agreed on the time. A key that has
 * expired only by the latest clock must be neither hidden nor deleted, so its requests are refused.
 *
 * @param millis the difference between this node's time and the earliest known clock
 */
public record ExpiryDoubt(long millis) {
  /** The nodes agree on the time, or their clocks do not differ. */
  public static final ExpiryDoubt NONE = new ExpiryDoubt(0);

  /** The result of a request would depend on which clock is right. Nothing was done. */
  public static final class DisputedException extends ClusterException {
    private static final long serialVersionUID = 1L;

    public DisputedException() {
      super(Kind.UNAVAILABLE, "the clocks of the nodes disagree on whether the key has expired");
    }
  }

  public boolean exists() {
    return millis > 0;
  }

  /** Whether the clocks disagree on the expiry of a row, or of one of its fields. */
  public boolean concerns(@Nullable Entry stored, long nowMillis) {
    return exists()
        && stored != null
        && stored.isLive(nowMillis - millis)
        && (stored.isExpired(nowMillis)
            || stored.expiredFields(nowMillis) != stored.expiredFields(nowMillis - millis));
  }

  /** Throws if the clocks disagree on the expiry of a row; see {@link #concerns}. */
  public void check(@Nullable Entry stored, long nowMillis) {
    if (concerns(stored, nowMillis)) {
      throw new DisputedException();
    }
  }

  /**
   * Throws if a change deletes its key by the latest clock but not by the earliest, as EXPIREAT
   * may.
   */
  void check(Update<?> update, @Nullable Entry current, Change<?> change, long nowMillis) {
    long earliest = nowMillis - millis;
    if (exists()
        && deletes(change.effect(), nowMillis)
        && !deletes(update.apply(current, earliest).effect(), earliest)) {
      throw new DisputedException();
    }
  }

  private static boolean deletes(Change.Effect effect, long nowMillis) {
    return switch (effect) {
      case Change.Delete _ -> true;
      case Change.Expire(long atMillis) -> atMillis < nowMillis;
      case Change.PutString put -> put.expireAtMillis() < nowMillis;
      case Change.PutCollection put -> put.expireAtMillis() < nowMillis;
      default -> false;
    };
  }
}
