/**
 * The protocol between the replicas of a key. A coordinator sends the {@link
 * dev.rondo.cluster.data.replication.WriteRecord}s of its writes in batches, on {@link
 * dev.rondo.cluster.data.replication.ReplicaQueues}; {@link
 * dev.rondo.cluster.data.replication.ReplicaClient} reads and writes one copy. {@link
 * dev.rondo.cluster.data.replication.WriteService} and {@link
 * dev.rondo.cluster.data.replication.ReadService} answer them. A replica that lacks earlier changes
 * gets these, the whole entry, or the ranges that differ ({@link
 * dev.rondo.cluster.data.replication.RangeService}).
 *
 * <p>In this module it may use {@code peer}, {@code replica} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.data.replication;

import org.jspecify.annotations.NullMarked;
