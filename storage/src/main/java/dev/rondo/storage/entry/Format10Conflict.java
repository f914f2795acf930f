package dev.rondo.storage.entry;

/**
 * The deletions and expiries that a row of on-disk format 10 shows. Its notes name generations by
 * their time of creation, so they can only be compared with another row.
 */
final class Format10Conflict {
  private Format10Conflict() {}

  /** Whether a side has ended the generation of the opposite side, and so stays whole. */
  static boolean beats(Entry side, Entry opposite) {
    return hasDeleted(side, opposite)
        || (hasBegunAnew(side, opposite) && opposite.endMillis() < side.createdMillis());
  }

  /** Whether a side lacks the other's generation only because it expired or was evicted there. */
  static boolean hasLetLapse(Entry side, Entry kept) {
    return !hasSeenLaterDeletion(side, kept) && hasBegunAnew(side, kept);
  }

  static boolean hasSeenLaterDeletion(Entry side, Entry opposite) {
    return side.version().generations().deleted() > opposite.version().generations().deleted();
  }

  private static boolean hasBegunAnew(Entry side, Entry opposite) {
    long lapsed = side.version().generations().lapsed();
    return !opposite.isTombstone()
        && opposite.createdMillis() <= lapsed
        && lapsed < side.createdMillis();
  }

  /** Whether a client has deleted the generation that the other side has only updated. */
  private static boolean hasDeleted(Entry side, Entry updated) {
    long deleted = side.version().generations().deleted();
    return hasSeenLaterDeletion(side, updated)
        && updated.createdMillis() <= deleted
        && (side.isTombstone() || side.createdMillis() > deleted)
        && side.version().clock().covers(updated.version().history().firm());
  }
}
