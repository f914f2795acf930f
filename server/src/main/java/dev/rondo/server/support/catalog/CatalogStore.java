package dev.rondo.server.support.catalog;

import org.jspecify.annotations.Nullable;

/** Where a node keeps its catalog. */
public interface CatalogStore {
  /** What was saved last; null for nothing. */
  byte @Nullable [] load();

  /** Keeps it; on disk when this returns. */
  void save(byte[] catalog);
}
