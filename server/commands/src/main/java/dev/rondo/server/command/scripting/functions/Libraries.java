package dev.rondo.server.command.scripting.functions;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.metadata.Items;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Stamp;
import java.util.List;
import java.util.Set;

/**
 * This node's libraries of functions. A change returns when it is on disk, so it must not be made
 * on an event loop. Reading is allowed on any thread.
 */
public final class Libraries {
  private final Metadata metadata;
  private volatile LocalCatalog known;

  @GuardedBy("this")
  private long lastTime = Long.MIN_VALUE;

  public Libraries(Metadata metadata) {
    this.metadata = metadata;
    this.known =
        new LocalCatalog(Catalog.EMPTY.updatedTo(metadata.items()), metadata.node(), Set.of());
    metadata.afterMerge(this::follow);
  }

  /** All libraries, by name in ascending order. */
  public List<Library> all() {
    return catalog().libraries();
  }

  /** The current catalog. */
  public Catalog catalog() {
    return known.catalog();
  }

  /**
   * Checks whether a library can be loaded without REPLACE, before its code is run.
   *
   * @throws CommandException when there is one of that name
   */
  public void requireNew(LibrarySource source) {
    CatalogEdit.requireNew(source.name(), source.body(), known);
  }

  /**
   * Makes a change.
   *
   * @return all libraries, for other nodes
   * @throws CommandException when it cannot be made
   */
  public synchronized Items make(CatalogEdit edit) {
    return commit(edit.on(known, this::nextStamp).catalog());
  }

  /** Begins changes that are invisible to other clients until they are {@linkplain #take taken}. */
  public CatalogDraft draft() {
    return new CatalogDraft(known, this::nextStamp);
  }

  /**
   * Commits a draft. Changes made since it began are merged with it, like concurrent changes of
   * another node.
   *
   * @return all libraries, for other nodes
   */
  public synchronized Items take(CatalogDraft draft) {
    return commit(draft.catalog());
  }

  /** A unique stamp that is later than all stamps known to this node. */
  private synchronized Stamp nextStamp() {
    long latest = Math.max(catalog().latest().time(), lastTime);
    lastTime = Math.max(metadata.nextTime(), latest + 1);
    return new Stamp(lastTime, metadata.node());
  }

  private Items commit(Catalog changed) {
    metadata.commit(changed.items());
    known = known.with(changed.updatedTo(metadata.items()));
    return catalog().items();
  }

  private synchronized void follow() {
    known = known.with(catalog().updatedTo(metadata.items()));
  }
}
