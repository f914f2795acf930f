package dev.rondo.server.command.streams;

import dev.rondo.server.command.Invocation;
import org.jspecify.annotations.Nullable;

/** What the removal of an entry does about the consumer groups that refer to it. */
enum References {
  /** The entry is removed and stays pending. */
  KEEPREF,
  /** The entry is removed, also from the pending entries of all groups. */
  DELREF,
  /** The entry is removed only if all groups have read and acknowledged it. */
  ACKED;

  /** The option at a position; null if it is none of these. */
  static @Nullable References at(Invocation call, int at) {
    for (References references : values()) {
      if (call.argumentIs(at, references.name())) {
        return references;
      }
    }
    return null;
  }
}
