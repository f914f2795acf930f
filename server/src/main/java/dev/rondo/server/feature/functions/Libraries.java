package dev.rondo.server.feature.functions;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.support.catalog.CatalogStore;
import dev.rondo.server.support.catalog.SharedCatalog;
import dev.rondo.server.support.catalog.Stamp;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * This node's libraries of functions. A change returns when it is on disk, so it must not be made
 * on an event loop. Reading is allowed on any thread.
 */
public final class Libraries implements SharedCatalog {
  private final CatalogStore store;
  private final LongSupplier nextTime;
  private final long node;
  private volatile Saved saved;
  private long lastTime = Long.MIN_VALUE;

  /** The local catalog, its encoding, and the SHA-1 of the encoding in hexadecimal digits. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Saved(LocalCatalog known, byte[] bytes, String digest) {
    static Saved of(LocalCatalog known) {
      byte[] bytes = CatalogCodec.encode(known.catalog());
      return new Saved(known, bytes, LuaState.sha1(bytes));
    }
  }

  /**
   * Reads what was saved.
   *
   * @param nextTime gives a hybrid time after everything that this node knows of
   * @param node this node's number
   * @throws IllegalArgumentException when what was saved cannot be read
   */
  public Libraries(CatalogStore store, LongSupplier nextTime, long node) {
    this.store = store;
    this.nextTime = nextTime;
    this.node = node;
    byte[] bytes = store.load();
    Catalog catalog = bytes == null ? Catalog.EMPTY : CatalogCodec.decode(bytes);
    this.saved = Saved.of(new LocalCatalog(catalog, node, Set.of()));
  }

  /** All libraries, by name in ascending order. */
  public List<Library> all() {
    return catalog().libraries();
  }

  /** The current catalog. */
  public Catalog catalog() {
    return saved.known().catalog();
  }

  /**
   * Checks whether a library can be loaded without REPLACE, before its code is run.
   *
   * @throws CommandException when there is one of that name
   */
  public void requireNew(LibrarySource source) {
    CatalogEdit.requireNew(source.name(), source.body(), saved.known());
  }

  /**
   * Makes a change.
   *
   * @return all libraries encoded for other nodes
   * @throws CommandException when it cannot be made
   */
  public synchronized byte[] make(CatalogEdit edit) {
    keep(edit.on(saved.known(), this::nextStamp));
    return saved.bytes();
  }

  /** Begins changes that are invisible to other clients until they are {@linkplain #take taken}. */
  public CatalogDraft draft() {
    return new CatalogDraft(saved.known(), this::nextStamp);
  }

  /**
   * Commits a draft. Changes made since it began are merged with it, like concurrent changes of
   * another node.
   *
   * @return all libraries, encoded for other nodes
   */
  public synchronized byte[] take(CatalogDraft draft) {
    keep(merged(draft.catalog()));
    return saved.bytes();
  }

  /** A unique stamp that is later than all stamps known to this node. */
  private synchronized Stamp nextStamp() {
    long latest = Math.max(catalog().latest().time(), lastTime);
    lastTime = Math.max(nextTime.getAsLong(), latest + 1);
    return new Stamp(lastTime, node);
  }

  private LocalCatalog merged(Catalog other) {
    return saved.known().with(catalog().merge(other));
  }

  private void keep(LocalCatalog known) {
    Saved next = Saved.of(known);
    store.save(next.bytes());
    saved = next;
  }

  @Override
  public String digest() {
    return saved.digest();
  }

  @Override
  public byte[] bytes() {
    return saved.bytes();
  }

  @Override
  public synchronized void merge(byte[] theirs) {
    LocalCatalog merged = merged(CatalogCodec.decode(theirs));
    if (!Saved.of(merged).digest().equals(saved.digest())) {
      keep(merged);
    }
  }
}
