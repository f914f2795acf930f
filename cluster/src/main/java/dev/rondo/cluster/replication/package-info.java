/**
 * The protocol between the replicas of a key. {@link dev.rondo.cluster.replication.ReplicaClient}
 * reads and writes one replica's copy, and {@link dev.rondo.cluster.replication.ReplicaService}
 * answers it. A replica that misses earlier changes gets these, the whole entry, or the ranges that
 * differ ({@link dev.rondo.cluster.replication.RangeService}).
 *
 * <p>In this module it may use {@code peer}, {@code replica} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.replication;

import org.jspecify.annotations.NullMarked;
