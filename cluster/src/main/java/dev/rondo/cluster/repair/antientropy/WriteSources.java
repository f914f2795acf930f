package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.store.HintStore;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Where a write may still come from that the replicas lack. Nothing is settled until that is ruled
 * out.
 *
 * @param members all members of the ring
 * @param isMoving whether slots move, or this node hands its rows over to another cluster. Nothing
 *     is compared or promised meanwhile
 * @param offersClone whether replicas may still fetch a large collection that this node wrote up to
 *     an event. No replica has its row meanwhile, and its requests may be younger than it
 */
public record WriteSources(
    Supplier<List<NodeId>> members,
    HintStore hints,
    BooleanSupplier isMoving,
    LongPredicate offersClone) {}
