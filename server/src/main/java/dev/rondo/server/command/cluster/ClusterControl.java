package dev.rondo.server.command.cluster;

import dev.rondo.cluster.data.keyspace.Keyspace;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the CLUSTER commands can see and do on a member of a cluster.
 *
 * @param report returns the current state of the cluster
 * @param servesKeys whether this node can read any keys now
 * @param local this node's own copies of the keys
 */
public record ClusterControl(
    Supplier<ClusterReport> report,
    BooleanSupplier servesKeys,
    RingChanges changes,
    RepairControl repair,
    Keyspace local) {}
