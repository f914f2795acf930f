package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.keyspace.LeaseEndedException;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.replica.ChangeGuard;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Keeps a transaction from seeing a part of a former holder's transaction. If that one failed, its
 * rows reach this node key by key: by hints, and by the reads of a {@link CoordinatorTakeover}. So
 * the transaction starts again if one of its keys received such a row that no comparison of all its
 * keys has followed.
 */
final class InheritedKeys implements ChangeGuard {
  private final List<Key> keys;
  private final SlotLeases leases;
  private final Predicate<Key> isDoubtful;

  /** The versions of this node's copies before they were compared with the other replicas. */
  private final Map<Key, VectorClock> compared = new ConcurrentHashMap<>();

  InheritedKeys(List<Key> keys, SlotLeases leases, Predicate<Key> isDoubtful) {
    this.keys = keys;
    this.leases = leases;
    this.isDoubtful = isDoubtful;
  }

  /** Whether the keys have to be compared although their slots are settled. */
  boolean areDoubtful() {
    return keys.stream().anyMatch(isDoubtful);
  }

  /** A key is about to be compared. */
  void comparing(Key key, VectorClock own) {
    compared.put(key, own);
  }

  @Override
  public void beforeWork(StoreTransaction.Rows rows) {
    for (Key key : keys) {
      VectorClock before = compared.get(key);
      if (before != null || isDoubtful.test(key)) {
        VectorClock version = Entry.clockOf(rows.read(key));
        if (!Objects.equals(version, before) && version.latest() < leases.heldSince()) {
          throw new LeaseEndedException("writes of the former coordinator are still arriving");
        }
      }
    }
  }
}
