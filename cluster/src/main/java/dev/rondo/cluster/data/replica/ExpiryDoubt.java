package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How far this node's time may be ahead while the nodes have not agreed on the time. A key that has
 * expired only by the latest clock must be neither hidden nor deleted, so its requests are refused.
 *
 * @param millis the difference between this node's time and the earliest known clock
 * @param unconfirmedMillis with regions, the difference between this node's time and the one that
 *     has certainly passed: all known clocks may be ahead by that much. Otherwise 0
 * @param startedAt the hybrid time of this node's start
 */
public record ExpiryDoubt(long millis, long unconfirmedMillis, long startedAt) {
  /** The nodes agree on the time. */
  public static final ExpiryDoubt NONE = new ExpiryDoubt(0, 0, 0);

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

  /** Returns the doubt that covers more. */
  public ExpiryDoubt orWider(ExpiryDoubt other) {
    return millis >= other.millis ? this : other;
  }

  /** Whether this node may be in a region that serves by its own clocks. */
  boolean isUnconfirmed() {
    return unconfirmedMillis > 0;
  }

  /** Whether a row has expired in all regions, so that its contents may be freed. */
  boolean hasCertainlyExpired(Entry row, long nowMillis) {
    return row.isExpired(nowMillis - unconfirmedMillis);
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
   * Throws if a change deletes its key by the latest clock but not by the earliest possible time,
   * as EXPIREAT may; or if it removes fields that may be live in another region.
   */
  void check(Update<?> update, @Nullable Entry current, Change<?> change, long nowMillis) {
    long earliest = nowMillis - Math.max(millis, unconfirmedMillis);
    if (earliest < nowMillis
        && (deletes(change.effect(), nowMillis)
            ? !deletes(update.apply(current, earliest).effect(), earliest)
            : change.effect() instanceof Change.Edit && hasDisputedField(current, nowMillis))) {
      throw new DisputedException();
    }
  }

  /** A field that was written since the start has its TTL from the same clock that ends it. */
  private boolean hasDisputedField(@Nullable Entry current, long nowMillis) {
    return isUnconfirmed()
        && current != null
        && current.expiredFields(nowMillis) > 0
        && current.shownElements() instanceof MapElements fields
        && Arrays.stream(fields.expiredFields(nowMillis))
            .anyMatch(i ->
                fields.element(i).latestHybridTime() < startedAt
                    && HashFields.expireAtMillis(fields.value(i)) >= nowMillis - unconfirmedMillis);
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
