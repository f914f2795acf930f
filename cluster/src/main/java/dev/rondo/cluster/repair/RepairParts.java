package dev.rondo.cluster.repair;

import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.store.Store;

/** What a comparison uses. */
record RepairParts(
    Store store,
    Replica local,
    LeafPages pages,
    RepairClient client,
    Scheduler scheduler,
    RepairSettings settings) {}
