package dev.rondo.cluster.antientropy;

import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.replica.Replica;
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
