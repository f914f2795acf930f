package dev.rondo.storage.entry;

import dev.rondo.storage.version.CausalHistory;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.Subtotal;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * The increments of one lease in a {@link Tally}. Only that lease adds to it.
 *
 * @param createdMillis when its first increment has created the hash field; otherwise 0
 * @param expireAtMillis the expiry of the hash field that the last increment has found
 * @param reset the increments that a concurrent write has reset; null for none
 * @param failover the last one after which the lease has continued the sum; null for none
 */
record Summand(
    Subtotal subtotal,
    long createdMillis,
    long expireAtMillis,
    @Nullable Subtotal reset,
    @Nullable Failover failover) {
  /**
   * Increments between a subtotal and a term have failed, and are not in the later sums.
   *
   * @param continued the subtotal to which the term's first increment was added
   */
  record Failover(Subtotal continued, long term) {}

  /** A reset that has seen failed increments must not subtract them from a sum that lacks them. */
  Summand {
    if (reset != null
        && failover != null
        && failover.continued.counter() < reset.counter()
        && reset.counter() < failover.term) {
      reset = failover.continued;
    }
  }

  long series() {
    return subtotal.series();
  }

  Dot dot() {
    return subtotal.dot();
  }

  /**
   * What it adds to a base.
   *
   * @param included the increments that the base has already; null for none
   */
  BigDecimal beyond(@Nullable Subtotal included) {
    Subtotal counted = reset == null ? included : later(reset, included);
    return counted == null
        ? subtotal.sum()
        : later(counted, subtotal).sum().subtract(counted.sum());
  }

  /** The summand after a further increment, which has found a TTL and has left a history. */
  Summand plus(
      BigDecimal amount,
      @Nullable Subtotal included,
      Dot write,
      long foundExpiry,
      CausalHistory history) {
    Subtotal from = later(later(subtotal, reset), included);
    long term = history.lastGapEnd(write.actor());
    return new Summand(
        new Subtotal(write.actor(), series(), write.counter(), from.sum().add(amount)),
        createdMillis,
        foundExpiry,
        reset,
        term > from.counter() ? new Failover(from, term) : failover);
  }

  /** The summand without the increments that a concurrent write has seen. */
  Summand resetTo(@Nullable Subtotal seen) {
    return seen == null
        ? this
        : new Summand(subtotal, createdMillis, expireAtMillis, later(seen, reset), failover);
  }

  private static Subtotal later(Subtotal one, @Nullable Subtotal other) {
    return other == null || one.counter() >= other.counter() ? one : other;
  }
}
