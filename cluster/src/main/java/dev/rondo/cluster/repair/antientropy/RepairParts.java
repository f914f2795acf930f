package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.storage.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * What a comparison uses.
 *
 * @param sync null for anti-entropy, which repairs both nodes
 */
record RepairParts(
    Store store,
    Replica local,
    LeafChunks chunks,
    RepairClient client,
    Scheduler scheduler,
    RepairSettings settings,
    @Nullable SyncRule sync) {}
