package dev.rondo.server.command.waiting;

import org.jspecify.annotations.Nullable;

/**
 * The result of one attempt of a blocking command.
 *
 * @param found the result; null if there was no data
 * @param again the arguments of the next attempt if there was no data; null for the same
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record AttemptResult<T>(@Nullable T found, byte @Nullable [][] again) {
  public static <T> AttemptResult<T> found(T what) {
    return new AttemptResult<>(what, null);
  }

  public static <T> AttemptResult<T> nothing() {
    return new AttemptResult<>(null, null);
  }

  /** No data was found, and the next attempt uses other arguments. */
  public static <T> AttemptResult<T> nothing(byte[][] again) {
    return new AttemptResult<>(null, again);
  }
}
