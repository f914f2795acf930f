package dev.rondo.storage.entry;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.version.RowVersion;
import org.jspecify.annotations.Nullable;

/**
 * Two concurrent versions of a key, and what each removes of the other. Normally a version removes
 * the elements that it has seen and lacks. {@code cluster/REGIONS.md} has the three exceptions
 * between regions: write-backs, deletions and expiry. Needs only versions, not contents.
 */
final class Conflict {
  private final Entry one;
  private final Entry other;
  private final boolean isRegional;

  /** The side that is the result as a whole; null if both contribute. */
  private final @Nullable Entry winner;

  /** The writes whose elements each side removes unless it has them. */
  final RowVersion removedByOne;

  final RowVersion removedByOther;

  Conflict(Entry one, Entry other) {
    this.one = one;
    this.other = other;
    this.isRegional = one.version().isRegional() || other.version().isRegional();
    this.winner = isRegional ? winnerOf(one, other) : null;
    this.removedByOne = removedBy(one, other);
    this.removedByOther = removedBy(other, one);
  }

  private static @Nullable Entry winnerOf(Entry one, Entry other) {
    boolean covers = one.version().coversChanges(other.version());
    if (covers != other.version().coversChanges(one.version())) {
      return covers ? one : other;
    }
    return beats(one, other) ? one : beats(other, one) ? other : null;
  }

  private static boolean beats(Entry side, Entry opposite) {
    return hasDeleted(side, opposite)
        || (hasBegunAnew(side, opposite) && opposite.endMillis() < side.createdMillis());
  }

  /**
   * Whether a side has begun a generation because the one that the other side has had lapsed there.
   */
  private static boolean hasBegunAnew(Entry side, Entry opposite) {
    long lapsed = side.version().generations().lapsed();
    return !opposite.isTombstone()
        && opposite.createdMillis() <= lapsed
        && lapsed < side.createdMillis();
  }

  /** Whether a client has deleted the generation that the other side has only updated. */
  private static boolean hasDeleted(Entry side, Entry updated) {
    long deleted = side.version().generations().deleted();
    return deleted > updated.version().generations().deleted()
        && updated.createdMillis() <= deleted
        && (side.isTombstone() || side.createdMillis() > deleted)
        && side.version().clock().covers(updated.version().firmWrites());
  }

  /** Whether a side lacks the other's generation only because it expired or was evicted there. */
  private static boolean hasLetLapse(Entry side, Entry kept) {
    return side.version().generations().deleted() <= kept.version().generations().deleted()
        && (side.hasLapsed() || hasBegunAnew(side, kept));
  }

  private RowVersion removedBy(Entry side, Entry opposite) {
    if (winner != null) {
      return winner.version().equals(side.version())
          ? side.version().merge(opposite.version())
          : RowVersion.EMPTY;
    }
    return isRegional && hasLetLapse(side, opposite) ? RowVersion.EMPTY : side.version();
  }

  /** The version that has seen both sides, with contents that were merged. */
  Entry resolved(DataType shown, Elements contents) {
    Entry expiry = winner != null ? winner : laterExpiry();
    Entry merged =
        new Entry(
            shown,
            one.version().merge(other.version()),
            expiry.expireAtMillis(),
            expiry.expiryHybridTime(),
            createdMillis(contents),
            contents);
    return named(merged);
  }

  private Entry laterExpiry() {
    if (one.expiryHybridTime() != other.expiryHybridTime()) {
      return one.expiryHybridTime() > other.expiryHybridTime() ? one : other;
    }
    return one.expireAtMillis() >= other.expireAtMillis() ? one : other;
  }

  /**
   * The earlier time of the sides that have contents; an empty result has one if both have lapsed.
   */
  private long createdMillis(Elements contents) {
    if (winner != null) {
      return winner.createdMillis();
    }
    if (contents.isEmpty() && (isAbsence(one) || isAbsence(other))) {
      Entry rest = isAbsence(one) ? other : one;
      return rest.hasLapsed() ? rest.createdMillis() : 0;
    }
    if (contents.isEmpty() && !(one.hasLapsed() && other.hasLapsed())) {
      return 0;
    }
    if (one.isTombstone() != other.isTombstone()) {
      return (one.isTombstone() ? other : one).createdMillis();
    }
    return Math.min(one.createdMillis(), other.createdMillis());
  }

  /** Whether a version is the write-back of a missing row: no write has begun a generation. */
  private boolean isAbsence(Entry side) {
    return isRegional && side.isTombstone() && side.version().firmWrites().size() == 0;
  }

  /**
   * Gives the result of a merge between regions the {@linkplain RowVersion#asVariant name} of its
   * contents.
   */
  static Entry named(Entry merged) {
    if (!merged.version().isRegional()) {
      return merged;
    }
    long digest = merged.expiryHybridTime();
    for (DataType type : DataType.values()) {
      digest = SplitMix.mix(digest) + digestOf(type, merged.elementsOf(type));
    }
    return merged.with(merged.version().asVariant(digest));
  }

  /** Dots identify values. A tree has the digest in its root. */
  private static long digestOf(DataType type, Elements elements) {
    if (elements instanceof SingleElement string) {
      long digest = 0;
      for (int i = 0; i < string.siblings(); i++) {
        digest += SplitMix.mix(SplitMix.mix(string.dot(i).actor()) ^ string.dot(i).counter());
      }
      return digest;
    }
    TreeElements tree = TreeElements.asTree(type, elements);
    return tree.tree().summary(0, tree.size()).digest();
  }
}
