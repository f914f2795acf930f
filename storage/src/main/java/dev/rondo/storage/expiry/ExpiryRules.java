package dev.rondo.storage.expiry;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;

/**
 * Extensions of a store by its node.
 *
 * @param purge decides about purging expired rows
 * @param expired is notified of expired keys
 */
public record ExpiryRules(PurgePolicy purge, ExpiryListener expired) {
  /** A store without a node: purges all expired rows, keeps tombstones, and notifies nobody. */
  public static final ExpiryRules NONE =
      new ExpiryRules((_, entry) -> !entry.isTombstone(), (_, _) -> {});

  /**
   * Decides whether an expired row or a tombstone may be removed with its vector clock. Otherwise
   * an expired row becomes a tombstone of the same version, as in a cluster.
   */
  public interface PurgePolicy {
    /** Called under the key's lock, on the store's timer thread; must be quick. */
    boolean mayPurge(Key key, Entry dead);
  }

  /** Is notified once of each key that has expired and was removed. */
  public interface ExpiryListener {
    /** Called under the key's lock, when the removal has taken effect. Must be quick. */
    default void removed(Key key, Entry entry) {}

    /** Called on the store's timer thread, without locks, after the removal was committed. */
    void expired(Key key, Entry entry);

    /**
     * Something has expired that only a write can remove: some fields of a hash, or a row with a
     * write intent. Called on the same thread, and again at growing intervals until that is done.
     */
    default void needsWrite(Key key) {}

    /**
     * Whether to look for them in bodies, too. That costs a read for each session that outlives its
     * place in the expiry index.
     */
    default boolean wantsAllExpiredFields() {
      return false;
    }
  }
}
