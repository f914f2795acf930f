package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.entry.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of one key as a pure function. It may be applied more than once, and on another node
 * than the one that created it. An exception changes nothing and is passed to the caller.
 *
 * <p>Immutable entries make short-lived objects, about 1 KB for a touch. That costs little: an
 * event loop is no faster with a young generation that fits the CPU cache, nor without G1's
 * barriers.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
public interface Update<T extends @Nullable Object> {
  /**
   * Decides what happens to the key.
   *
   * @param current the entry; null when there is none, or it was deleted or has expired
   * @param nowMillis the time of the request, in milliseconds since 1970
   */
  Change<T> apply(@Nullable Entry current, long nowMillis);

  /**
   * Decides what happens to the key, for an update that also uses a deleted or expired row. By
   * default it calls {@link #apply}.
   *
   * @param stored the row; null when there is none
   */
  default Change<T> applyToRow(@Nullable Entry stored, @Nullable Entry current, long nowMillis) {
    return apply(current, nowMillis);
  }

  /** Whether the contents are used; if not, the entry may be passed unloaded. */
  default boolean needsElements() {
    return true;
  }

  /**
   * Whether the contents are needed only for the result, because the update leaves them unchanged
   * or deletes the key.
   */
  default boolean keepsContents() {
    return false;
  }

  /** Whether the update needs to know more than that the entry exists. */
  default boolean needsVersion() {
    return true;
  }

  /**
   * The only fields of a hash that are used, unless the list is empty. The entry may then be passed
   * without others.
   */
  default List<byte[]> fields() {
    return List.of();
  }

  /** The id of this node's client that requested the update; 0 when that does not matter. */
  default long origin() {
    return 0;
  }

  /** The guard against another attempt of this update that may have been applied; null for none. */
  default @Nullable RetryGuard retryGuard() {
    return null;
  }

  /** The update's place in the order of its client's writes; null if it waits for none of them. */
  default WriteOrder.@Nullable Turn turn() {
    return null;
  }

  /**
   * Returns a copy of an update with its client's {@link #origin}, retry guard and turn.
   *
   * @param retryGuard see {@link #retryGuard()}
   */
  static <T extends @Nullable Object> Update<T> withClient(
      long client,
      @Nullable RetryGuard retryGuard,
      WriteOrder.@Nullable Turn turn,
      Update<T> update) {
    return update instanceof Described<T> known
        ? new Described<>(known.update, known.use, known.fields, client, retryGuard, turn)
        : new Described<>(update, Use.CONTENTS, List.of(), client, retryGuard, turn);
  }

  /** Returns a copy of an update that fails unless the fence is open when it is applied. */
  static <T extends @Nullable Object> Update<T> withFence(Fence fence, Update<T> update) {
    if (fence.equals(Fence.NONE)) {
      return update;
    }
    return describedAs(
        update,
        (current, nowMillis) -> {
          fence.check();
          return update.apply(current, nowMillis);
        });
  }

  /** Returns {@code wrapper} with the attributes of the update that it applies. */
  static <T extends @Nullable Object> Update<T> describedAs(Update<T> update, Update<T> wrapper) {
    return update instanceof Described<T> known
        ? new Described<>(
            wrapper, known.use, known.fields, known.origin, known.retryGuard, known.turn)
        : wrapper;
  }

  /** An update that uses only existence, type, version and expiry of the entry. */
  static <T extends @Nullable Object> Update<T> ofVersion(Update<T> update) {
    return new Described<>(update, Use.VERSION, List.of());
  }

  /**
   * An update that uses only the entry's existence, to replace or delete it. It works on an
   * unreadable row if no other replica has the key.
   */
  static <T extends @Nullable Object> Update<T> ofExistence(Update<T> update) {
    return new Described<>(update, Use.EXISTENCE, List.of());
  }

  /** An update that {@link #keepsContents}. Its result may refer to a borrowed entry. */
  static <T extends @Nullable Object> Update<T> keepingContents(Update<T> update) {
    return new Described<>(update, Use.CONTENTS_FOR_RESULT, List.of());
  }

  /** An update that uses only some {@link #fields} of a hash. */
  static <T extends @Nullable Object> Update<T> ofFields(List<byte[]> fields, Update<T> update) {
    return new Described<>(update, Use.CONTENTS, fields);
  }

  /** How much of the entry an update uses. Each constant includes the earlier ones. */
  enum Use {
    EXISTENCE,
    VERSION,
    CONTENTS_FOR_RESULT,
    CONTENTS
  }

  /**
   * An update that carries its attributes as fields. The static methods of {@link Update} create
   * it.
   */
  record Described<T extends @Nullable Object>(
      Update<T> update,
      Use use,
      List<byte[]> fields,
      long origin,
      @Nullable RetryGuard retryGuard,
      WriteOrder.@Nullable Turn turn)
      implements Update<T> {
    Described(Update<T> update, Use use, List<byte[]> fields) {
      this(update, use, fields, 0, null, null);
    }

    @Override
    public Change<T> apply(@Nullable Entry current, long nowMillis) {
      return update.apply(current, nowMillis);
    }

    @Override
    public boolean needsVersion() {
      return use != Use.EXISTENCE;
    }

    @Override
    public boolean needsElements() {
      return use != Use.EXISTENCE && use != Use.VERSION;
    }

    @Override
    public boolean keepsContents() {
      return use == Use.CONTENTS_FOR_RESULT;
    }
  }
}
