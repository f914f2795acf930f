package dev.rondo.server.config;

import dev.rondo.storage.entry.Entry;

/** Redis's policies: which keys may be evicted, and in which order. */
public enum EvictionPolicy {
  VOLATILE_LRU(Scope.WITH_EXPIRY, Order.IDLE_TIME),
  VOLATILE_LFU(Scope.WITH_EXPIRY, Order.FREQUENCY),
  VOLATILE_RANDOM(Scope.WITH_EXPIRY, Order.RANDOM),
  VOLATILE_TTL(Scope.WITH_EXPIRY, Order.EXPIRY),
  VOLATILE_LRM(Scope.WITH_EXPIRY, Order.MODIFICATION),
  ALLKEYS_LRU(Scope.ALL, Order.IDLE_TIME),
  ALLKEYS_LFU(Scope.ALL, Order.FREQUENCY),
  ALLKEYS_RANDOM(Scope.ALL, Order.RANDOM),
  ALLKEYS_LRM(Scope.ALL, Order.MODIFICATION),
  NOEVICTION(Scope.NONE, Order.RANDOM);

  /** Which keys may be evicted. */
  private enum Scope {
    NONE,
    WITH_EXPIRY,
    ALL
  }

  /** The order in which keys are evicted. */
  public enum Order {
    /** Keys that were not used for the longest time. */
    IDLE_TIME,
    /** Keys that were not written for the longest time. */
    MODIFICATION,
    /** Keys that are used least often. */
    FREQUENCY,
    /** Keys that expire first. */
    EXPIRY,
    RANDOM
  }

  private final Scope scope;
  private final Order order;

  EvictionPolicy(Scope scope, Order order) {
    this.scope = scope;
    this.order = order;
  }

  public Order order() {
    return order;
  }

  /** Whether a live key with this entry may be evicted. */
  public boolean mayEvict(Entry entry) {
    return mayEvictAny(entry.hasExpiry());
  }

  /**
   * Whether any key of a database may be evicted.
   *
   * @param anyExpiry whether some of its keys have an expiry
   */
  public boolean mayEvictAny(boolean anyExpiry) {
    return scope == Scope.ALL || (scope == Scope.WITH_EXPIRY && anyExpiry);
  }
}
