package dev.rondo.server.command.cluster;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Keyspace;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the CLUSTER commands can see and do on a member of a cluster.
 *
 * @param report returns the current state of the cluster
 * @param servesKeys whether this node can read any keys now
 * @param isCutOff whether this node has long been unable to read most slots at a level
 * @param masterFor the node that serves all slots to the client with an IP address
 * @param onOneMaster is told when a client that could use the direct port gets a single master
 * @param local this node's own copies of the keys
 */
public record ClusterControl(
    Supplier<ClusterReport> report,
    BooleanSupplier servesKeys,
    Predicate<Level> isCutOff,
    Function<String, NodeId> masterFor,
    Runnable onOneMaster,
    RingChanges changes,
    RepairControl repair,
    Keyspace local) {}
