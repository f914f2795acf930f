package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Set;

/**
 * Keeps the order of a client's commands on keys of several leaseholders. All keys are locked
 * first, so no other client can tell in which order the commands then run: {@code
 * cluster/TRANSACTIONS.md}, "Batch locks". Thread-safe.
 */
public interface BatchLocks {
  /** Names a lock on all nodes. */
  record Id(long executor, long attempt) {}

  /** Where a key is locked, and under which name. */
  record Place(NodeId leaseholder, Id lock) {}

  /** The keys of one batch. It must be closed when the commands are answered. */
  interface Lock extends AutoCloseable {
    Place placeOf(Key key);

    /** A hybrid time that precedes every write under the lock, on the clock of each leaseholder. */
    long since();

    /** Whether a command that starts now ends before the lock may cease to hold back readers. */
    boolean mayStart();

    /**
     * Gives up the keys at the nodes of some failed ones, and locks them again at their present
     * leaseholders. It fails unless all other keys are still locked by then. To be called at most
     * once, while no command runs.
     *
     * @param changed receives those of the keys locked again that were written {@link #since}
     */
    void restore(List<Key> failed, Completion<Set<Key>> changed);

    @Override
    void close();
  }

  /** Whether a key can be locked for commands at a level. */
  boolean covers(Key key, Level level);

  /** Locks distinct keys. A failure has no effect. */
  void lock(List<Key> keys, Level level, Completion<Lock> done);

  /**
   * The keys of this node under a lock, for commands on one key. They fail without effect if the
   * lock has been lost.
   */
  Keyspace under(Id lock);
}
