package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/** An attempt has to end because of another transaction or write. It has changed nothing. */
final class ConflictException extends ClusterException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Key awaited;

  /**
   * Creates the exception.
   *
   * @param awaited the key whose older lock made the attempt abort; null if a key has changed
   */
  ConflictException(@Nullable Key awaited) {
    super(Kind.OVERLOADED, "other commands have claimed the keys");
    this.awaited = awaited;
  }

  @Nullable Key awaited() {
    return awaited;
  }
}
