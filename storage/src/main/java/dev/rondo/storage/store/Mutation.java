package dev.rondo.storage.store;

import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/**
 * A change of one row, applied under the key's lock: it receives the stored entry and returns the
 * new one. It must have no side effects, because it may be applied again after a failed attempt.
 *
 * @param <T> the type of the result
 */
public interface Mutation<T extends @Nullable Object> {
  /** What to do with the row, and what to answer. */
  record Outcome<T extends @Nullable Object>(T result, Action action, @Nullable Entry entry) {
    public static <T extends @Nullable Object> Outcome<T> keep(T result) {
      return new Outcome<>(result, Action.KEEP, null);
    }

    public static <T extends @Nullable Object> Outcome<T> put(T result, Entry entry) {
      return new Outcome<>(result, Action.PUT, entry);
    }

    public static <T extends @Nullable Object> Outcome<T> purge(T result) {
      return new Outcome<>(result, Action.PURGE, null);
    }
  }

  /** What happens to the row. */
  enum Action {
    /** The row stays as it is. */
    KEEP,
    /** The row becomes the entry given. */
    PUT,
    /** The row is removed with its vector clock. */
    PURGE
  }

  /**
   * Computes the outcome from the stored entry.
   *
   * @param stored the stored entry, also an expired one or a tombstone; null when there is none
   */
  Outcome<T> apply(@Nullable Entry stored);

  /**
   * Called once by {@link Store#mutate}, still under the key's lock, when the last outcome has
   * taken effect. Must be quick.
   */
  default void applied() {}

  /**
   * Whether {@link #apply} uses the contents; if not, the entry may be unloaded. The new entry may
   * keep unloaded contents, as a touch does.
   */
  default boolean needsElements() {
    return true;
  }

  /**
   * Whether only the result uses the contents: the new entry keeps them, as a touch does, or has
   * none. If the completion {@linkplain dev.rondo.storage.Completion#borrows borrows}, the stored
   * entry may be {@linkplain Entry#isBorrowed borrowed} then.
   */
  default boolean keepsContents() {
    return false;
  }

  /**
   * Whether {@link #apply} uses the stored version. If not, it may receive an entry that
   * {@linkplain Entry#isUnreadable stands for an unreadable row}. Otherwise the change of such a
   * row fails with {@link dev.rondo.storage.StoreException.Kind#UNREADABLE}.
   */
  default boolean needsVersion() {
    return true;
  }

  /** Whether the mutation may be delayed by {@link Store#pauseMillis}, and so be overtaken. */
  default boolean mayPause() {
    return false;
  }
}
