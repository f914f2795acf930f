package dev.rondo.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A small file that is replaced as a whole and survives a restart: the ring, or the fetched slots.
 */
public interface StateFile {
  /** The bytes that were saved last; null when there are none. */
  byte @Nullable [] load();

  /** Saves; durable when it returns. Must not be called on an event loop. */
  void save(byte[] bytes);
}
