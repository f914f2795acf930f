package dev.rondo.server.admin.logbook;

import dev.rondo.server.support.catalog.CatalogStore;

/** A catalog's file, for tests. */
public final class MemoryFile implements CatalogStore {
  private byte[] saved;

  @Override
  public byte[] load() {
    return saved;
  }

  @Override
  public void save(byte[] catalog) {
    saved = catalog;
  }
}
