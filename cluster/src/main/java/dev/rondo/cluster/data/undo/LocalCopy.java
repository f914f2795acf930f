package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Retention;
import dev.rondo.storage.store.Retention.Flushed;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreTransaction.Held;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The flushed rows of this node.
 *
 * @param databases how many there are
 * @param epoch of the ring in use
 * @param formerRings see {@link FlushRings}
 */
record LocalCopy(Store store, int databases, LongSupplier epoch, Supplier<List<Ring>> formerRings)
    implements FlushedCopy {
  private static final Logger LOG = LoggerFactory.getLogger(LocalCopy.class);

  private static final int CHUNK_ROWS = 512;

  /** The time of the last flush of a database. A single node knows only the retained ones. */
  static long latestFlush(Store store, Retention retention, int database) {
    return retention.flushed().stream()
        .filter(each -> each.database() == database)
        .mapToLong(Flushed::time)
        .reduce(store.flushedUpTo(database), Math::max);
  }

  /** The time of the last flush of any database of a scope. */
  long latestFlush(UndoScope scope) {
    Retention retention = store.flushedRows().retention();
    return databasesOf(scope)
        .mapToLong(each -> latestFlush(store, retention, each))
        .max()
        .orElse(0);
  }

  IntStream databasesOf(UndoScope scope) {
    return IntStream.range(0, databases).filter(scope::has);
  }

  @Override
  public void scan(UndoScope scope, long cursor, int lastSlot, Completion<Chunk> done) {
    store.execute(() -> scan(scope, cursor, lastSlot), done);
  }

  /** Whether all flushes of a scope are retained, and had the ring of an epoch. */
  boolean covers(UndoScope scope, long ring) {
    Retention retention = store.flushedRows().retention();
    return databasesOf(scope).allMatch(each -> retention.covers(each, scope.since(), ring));
  }

  /** A chunk ends where the replicas of the flush's ring change. */
  private Chunk scan(UndoScope scope, long cursor, int lastSlot) {
    int slot = ScanChunk.slotOf(cursor);
    return formerRings.get().stream()
        .filter(ring -> covers(scope, ring.epoch()))
        .flatMap(ring -> ring.ranges().stream())
        .filter(range -> slot <= range.last())
        .findFirst()
        .map(range -> scan(scope, cursor, Math.min(lastSlot, range.last()), range.replicas()))
        .orElseGet(() -> scan(scope, cursor, lastSlot, List.of()));
  }

  private Chunk scan(UndoScope scope, long cursor, int lastSlot, List<NodeId> formerReplicas) {
    Retention retention = store.flushedRows().retention();
    Map<Integer, Flushed> byId = new HashMap<>();
    for (Flushed each : retention.flushed()) {
      if (scope.has(each.database()) && each.time() >= scope.since()) {
        byId.put(each.id(), each);
      }
    }
    ScanChunk chunk =
        store.flushedRows().scan(List.copyOf(byId.values()), cursor, lastSlot, CHUNK_ROWS);
    List<Version> rows = new ArrayList<>(chunk.rows().size());
    for (ScanChunk.Row row : chunk.rows()) {
      Flushed origin = Objects.requireNonNull(byId.get(row.key().database()));
      Key key = row.key().inDatabase(origin.database());
      rows.add(new Version(new FlushedKey(origin.time(), key), row.entry()));
    }
    boolean isWhole =
        latestFlush(scope) == scope.until() && store.isWhole(ScanChunk.slotOf(cursor), lastSlot);
    long end = ScanChunk.cursorAt(lastSlot + 1, 0);
    return new Chunk(
        isWhole && covers(scope, epoch.getAsLong()),
        chunk.nextCursor() == ScanChunk.END ? end : chunk.nextCursor(),
        rows,
        isWhole ? formerReplicas : List.of());
  }

  @Override
  public void read(List<FlushedKey> keys, Completion<List<Held>> done) {
    store.execute(() -> read(keys), done);
  }

  /** Waits for the disk. */
  List<Held> read(List<FlushedKey> keys) {
    List<Held> rows = new ArrayList<>(keys.size());
    try {
      keys.forEach(name -> rows.add(read(name)));
    } catch (RuntimeException e) {
      rows.forEach(Held::close);
      throw e;
    }
    return rows;
  }

  private Held read(FlushedKey name) {
    for (Flushed each : store.flushedRows().retention().flushed()) {
      if (each.time() == name.time() && each.database() == name.key().database()) {
        return read(each, name.key());
      }
    }
    throw ClusterException.unavailable("the flushed data was discarded meanwhile");
  }

  private Held read(Flushed rows, Key key) {
    try {
      return store.flushedRows().read(rows, key);
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.UNREADABLE) {
        throw e;
      }
      LOG.warn("this node's flushed copy of {} cannot be read", key);
      return Held.of(null);
    }
  }
}
