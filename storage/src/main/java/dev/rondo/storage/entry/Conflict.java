package dev.rondo.storage.entry;

/**
 * Two concurrent versions of a key: what each removes of the other, and the version and the TTL of
 * their merge. Needs only versions, not contents.
 */
sealed interface Conflict permits Conflict.InOneRegion, RegionConflict {
  static Conflict of(Entry one, Entry other) {
    return one.version().isRegional() || other.version().isRegional()
        ? new RegionConflict(one, other)
        : new InOneRegion(one, other);
  }

  CausalContext ofOne();

  CausalContext ofOther();

  /** Whether elements that both sides have may be removed. */
  default boolean removesCommon() {
    return false;
  }

  /** The entry that has seen both sides, with contents that were merged. */
  Entry resolved(DataType shown, Elements contents);

  /** The side whose TTL a command has set or cleared last. */
  static Entry laterExpiry(Entry one, Entry other) {
    if (one.expiryHybridTime() != other.expiryHybridTime()) {
      return one.expiryHybridTime() > other.expiryHybridTime() ? one : other;
    }
    return one.expireAtMillis() >= other.expireAtMillis() ? one : other;
  }

  /** Weak writes: each side removes the elements that it has seen and lacks. */
  record InOneRegion(Entry one, Entry other) implements Conflict {
    @Override
    public CausalContext ofOne() {
      return CausalContext.of(one.version());
    }

    @Override
    public CausalContext ofOther() {
      return CausalContext.of(other.version());
    }

    @Override
    public Entry resolved(DataType shown, Elements contents) {
      Entry expiry = laterExpiry(one, other);
      long created =
          one.isTombstone() || other.isTombstone()
              ? Math.max(one.createdMillis(), other.createdMillis())
              : Math.min(one.createdMillis(), other.createdMillis());
      return new Entry(
          shown,
          one.version().merge(other.version()),
          expiry.expireAtMillis(),
          expiry.expiryHybridTime(),
          created,
          contents);
    }
  }
}
