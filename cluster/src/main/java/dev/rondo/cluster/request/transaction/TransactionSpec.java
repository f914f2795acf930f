package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * The description of a transaction.
 *
 * @param keys the keys that are known in advance
 * @param level the consistency level of its writes, or of its reads if it reads at the read level
 * @param kind OPTIMISTIC for work on a thread that may wait, such as a script
 * @param validatesReads whether read-only work must see a snapshot of its keys
 */
record TransactionSpec(
    List<Key> keys,
    Level level,
    boolean asWriter,
    boolean validatesReads,
    KeyLocks.Kind kind,
    Transaction<?> work) {
  boolean isScript() {
    return kind == KeyLocks.Kind.OPTIMISTIC;
  }

  CommitMode.Work needs(ClusterState scope, List<UsedKey> used) {
    if (kind == KeyLocks.Kind.CLONE && Lists.any(used, UsedKey::adopts)) {
      return CommitMode.Work.CLONE;
    }
    boolean isIsolated = isScript() || work.kind() == Transaction.Kind.ISOLATED;
    return isIsolated && !(level.isLocal() && scope.region() == 0)
        ? CommitMode.Work.ISOLATED
        : CommitMode.Work.COMMAND;
  }
}
