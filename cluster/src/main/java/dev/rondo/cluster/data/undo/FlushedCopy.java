package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import java.util.List;

/** The flushed rows that one node retains. */
interface FlushedCopy {
  /**
   * A key as it was before a flush.
   *
   * @param time of that flush
   */
  record FlushedKey(long time, Key key) {}

  /** A flushed row without its contents. */
  record Version(FlushedKey name, Entry entry) {}

  /**
   * The result of a scan.
   *
   * @param isComplete whether the node has retained all its rows of the scope, in the present ring
   * @param nextCursor as in {@link UndoProgress}
   * @param formerReplicas of the slots at the flush, if the node has retained all its rows of the
   *     scope in a former ring; otherwise empty
   */
  record Chunk(
      boolean isComplete, long nextCursor, List<Version> rows, List<NodeId> formerReplicas) {}

  /** Reads the next versions, in the order of slots and hashes. */
  void scan(UndoScope scope, long cursor, int lastSlot, Completion<Chunk> done);

  /**
   * Reads rows with their contents, which the caller must close.
   *
   * @param done receives one for each key; without an entry if that cannot be read
   */
  void read(List<FlushedKey> keys, Completion<List<Held>> done);
}
