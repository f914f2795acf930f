package dev.rondo.server.feature.functions;

import dev.rondo.server.support.catalog.CatalogStore;
import org.jspecify.annotations.Nullable;

/** Keeps a catalog in memory; it outlives the {@link Libraries} that use it. */
public final class MemoryCatalogStore implements CatalogStore {
  private byte @Nullable [] saved;
  private int saves;

  @Override
  public byte @Nullable [] load() {
    return saved;
  }

  @Override
  public void save(byte[] catalog) {
    saved = catalog.clone();
    saves++;
  }

  /** How often something was saved. */
  int saves() {
    return saves;
  }
}
