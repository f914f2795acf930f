package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.TreeBuilder;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.Optional;

/**
 * A collection that is built on the disk, invisibly, until its key adopts it. Used by one thread,
 * which must be allowed to block.
 */
public final class NewCollection implements AutoCloseable {
  private static final long BUFFER_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final Draft draft;
  private final DataType type;
  private final RowVersion version;
  private final TreeBuilder builder;

  public NewCollection(Draft draft, DataType type, Dot dot) {
    this.draft = draft;
    this.type = type;
    this.version = RowVersion.EMPTY.advance(dot.actor(), dot.counter());
    this.builder = new TreeBuilder(type, dot, BUFFER_BYTES, draft::store);
  }

  /** Adds an element. */
  public void add(byte[] key, byte[] value) {
    builder.add(key, value);
  }

  /**
   * Fsyncs all elements, and returns the entry; empty if there are no elements, or an element's key
   * was added twice.
   */
  public Optional<Entry> finish() {
    Optional<TreeElements> tree = builder.finish();
    draft.seal();
    return tree.map(elements -> new Entry(type, version, Entry.NO_EXPIRY, 0, elements));
  }

  /** Deletes the elements, unless the key has adopted them. */
  @Override
  public void close() {
    draft.close();
  }
}
