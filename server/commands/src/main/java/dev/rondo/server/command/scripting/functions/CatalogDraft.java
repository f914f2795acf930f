package dev.rondo.server.command.scripting.functions;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.metadata.Stamp;
import java.util.function.Supplier;

/**
 * A private copy of the libraries with uncommitted changes; {@link Libraries#take} commits them.
 * Not thread-safe.
 */
public final class CatalogDraft {
  private final Supplier<Stamp> stamps;
  private LocalCatalog known;

  CatalogDraft(LocalCatalog known, Supplier<Stamp> stamps) {
    this.known = known;
    this.stamps = stamps;
  }

  /** The libraries as they are with the changes until now. */
  public Catalog catalog() {
    return known.catalog();
  }

  /** As {@link Libraries#requireNew}, with the changes until now. */
  public void requireNew(LibrarySource source) {
    CatalogEdit.requireNew(source.name(), source.body(), known);
  }

  /**
   * Makes a change here.
   *
   * @throws CommandException when it cannot be made
   */
  public void make(CatalogEdit edit) {
    known = edit.on(known, stamps);
  }
}
