/**
 * CLUSTER, READONLY, READWRITE, ASKING and REBALANCE.
 *
 * <p>To show the cluster, a handler takes one {@link
 * dev.rondo.server.command.cluster.ClusterReport}, an immutable picture of members and ring, and
 * writes it in Redis's formats. {@link dev.rondo.server.command.cluster.ServedRange} presents
 * Rondo's equal replicas as Redis's masters and replicas.
 *
 * <p>CLUSTER FORGET, LEAVE, REPLACE, WEIGH and CANCEL change the ring through {@link
 * dev.rondo.server.command.cluster.RingChanges}, and CLUSTER REPAIR starts a comparison of replicas
 * through {@link dev.rondo.server.command.cluster.RepairControl}. COUNTKEYSINSLOT and GETKEYSINSLOT
 * read keys through the keyspace, which may ask another node.
 */
@NullMarked
package dev.rondo.server.command.cluster;

import org.jspecify.annotations.NullMarked;
