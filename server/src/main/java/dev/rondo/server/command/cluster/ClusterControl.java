package dev.rondo.server.command.cluster;

import java.util.function.Supplier;

/**
 * What the CLUSTER commands can see and do on a member of a cluster.
 *
 * @param report returns the current state of the cluster
 */
public record ClusterControl(
    Supplier<ClusterReport> report, RingChanges changes, RepairControl repair) {}
